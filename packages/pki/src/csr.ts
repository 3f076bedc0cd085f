import { createPublicKey, type KeyObject, verify } from "node:crypto";
import { certify, type IssueEnv, type IssueOptions, type KeyPair } from "./certificate.ts";
import { bits, context, DerError, type DerNode, decode, decodeOid, integer, oid, sequence, set } from "./der.ts";
import { generateKey, pem, pemBody, privateKeyPem, publicKeyDer, signatureOid, signDer } from "./keys.ts";
import { decodeAltNames, decodeName, encodeAltNames, encodeName, extension, type OtherAltNames, type Subject } from "./name.ts";

const LABEL = "CERTIFICATE REQUEST";
const OID_EXTENSION_REQUEST = "1.2.840.113549.1.9.14";
const OID_ALT_NAMES = "2.5.29.17";
/** The hash function of each signature algorithm (RFC 4055, RFC 5758 and RFC 8410). Ed25519 has its own. */
const HASHES = new Map([
  ["1.2.840.113549.1.1.11", "sha256"], // RSA
  ["1.2.840.113549.1.1.12", "sha384"],
  ["1.2.840.113549.1.1.13", "sha512"],
  ["1.2.840.10045.4.3.2", "sha256"], // ECDSA
  ["1.2.840.10045.4.3.3", "sha384"],
  ["1.2.840.10045.4.3.4", "sha512"],
  ["1.3.101.112", null], // Ed25519
]);

export interface ParsedCsr {
  subject: Required<Subject>;
  /** DNS names and IP addresses that the certificate is to be valid for. */
  altNames: string[];
  emails: string[];
  uris: string[];
  /** The whole subject, as the request has it. */
  requestedName: DerNode;
  /** The public key as Subject Public Key Info in DER. */
  spki: Buffer;
}

/** Creates a key and a certificate request for it (PKCS #10, RFC 2986). */
export function createCsr(subject: Subject, altNames: readonly string[] = [], others: OtherAltNames = {}): { csr: string; key: string } {
  const key = generateKey();
  return { csr: csrFor(key, subject, encodeAltNames(altNames, others)), key: privateKeyPem(key) };
}

function csrFor(key: KeyObject, subject: Subject, altNames: Buffer | undefined): string {
  const requested = altNames ? [sequence(extension(OID_ALT_NAMES, altNames))] : [];
  const attributes = requested.length ? sequence(oid(OID_EXTENSION_REQUEST), set(...requested)) : Buffer.alloc(0);
  const body = sequence(integer(Buffer.from([0])), encodeName(subject), publicKeyDer(key), context(0, attributes));
  return pem(LABEL, sequence(body, sequence(oid(signatureOid(key))), bits(signDer(key, body))));
}

/** @throws DerError if the request is malformed or isn't signed by its own key */
export function parseCsr(csrPem: string): ParsedCsr {
  const root = decode(pemBody(csrPem, LABEL));
  const [body, algorithm, signature] = root.children;
  if (!body || !algorithm?.children[0] || !signature || body.children.length < 4) throw new DerError("not a certificate request");
  const [, name, spki, attributes] = body.children;
  const publicKey = createPublicKey({ key: spki!.raw, format: "der", type: "spki" });
  const signedWith = decodeOid(algorithm.children[0].content);
  const hash = HASHES.get(signedWith);
  if (hash === undefined) throw new DerError(`the signature algorithm ${signedWith} is not supported`);
  if (!verify(hash, body.raw, publicKey, signature.content.subarray(1))) throw new DerError("bad signature");
  const { commonName, organizations = [] } = decodeName(name!);
  const names = decodeAltNames(requestedAltNames(attributes!));
  return { subject: { commonName, organizations }, ...names, requestedName: name!, spki: Buffer.from(spki!.raw) };
}

function requestedAltNames(attributes: DerNode): DerNode | undefined {
  for (const attribute of attributes.children) {
    const [type, values] = attribute.children;
    if (!type || decodeOid(type.content) !== OID_EXTENSION_REQUEST) continue;
    for (const ext of values?.children[0]?.children ?? []) {
      if (decodeOid(ext.children[0]!.content) === OID_ALT_NAMES) return decode(ext.children.at(-1)!.content);
    }
  }
  return undefined;
}

/** Issues the certificate that a request asks for. The caller must have decided that the requester may have it. */
export function signCsr(
  authority: KeyPair,
  csrPem: string,
  options: Pick<IssueOptions, "usages" | "keyUsages" | "validity_ms">,
  env: IssueEnv,
): string {
  const { spki, ...names } = parseCsr(csrPem);
  return certify(authority, spki, { ...options, ...names }, env);
}
