import { constants, createPublicKey, verify } from "node:crypto";
import { Attributes, CertificationRequest, CertificationRequestInfo } from "@peculiar/asn1-csr";
import { RsaSaPssParams } from "@peculiar/asn1-rsa";
import {
  Attribute,
  Extensions,
  id_ce_subjectAltName,
  type Name,
  SubjectAlternativeName,
} from "@peculiar/asn1-x509";
import {
  extension,
  fromDer,
  publicKeyInfo,
  signatureAlgorithm,
  signDer,
  toArrayBuffer,
  toDer,
} from "./asn1.ts";
import { certify, type IssueEnv, type IssueOptions, type KeyPair } from "./certificate.ts";
import { generateKey, pem, pemBody, privateKeyPem, publicKeyDer } from "./keys.ts";
import {
  type AltNames,
  decodeAltNames,
  decodeName,
  encodeAltNames,
  encodeName,
  type Subject,
} from "./name.ts";

const LABEL = "CERTIFICATE REQUEST";
/** The usual request has less than 1 KiB. */
const MAX_REQUEST_BYTES = 16 << 10;
const OID_EXTENSION_REQUEST = "1.2.840.113549.1.9.14";
const OID_RSA_PSS = "1.2.840.113549.1.1.10";
/**
 * The hash function of each signature algorithm (RFC 4055, RFC 5758 and RFC 8410). Ed25519 has its
 * own.
 */
const HASHES = new Map([
  ["1.2.840.113549.1.1.11", "sha256"], // RSA
  ["1.2.840.113549.1.1.12", "sha384"],
  ["1.2.840.113549.1.1.13", "sha512"],
  ["1.2.840.10045.4.3.2", "sha256"], // ECDSA
  ["1.2.840.10045.4.3.3", "sha384"],
  ["1.2.840.10045.4.3.4", "sha512"],
  ["1.3.101.112", null], // Ed25519
]);
/** RSA-PSS names its hash function in the algorithm's parameters. */
const PSS_HASHES = new Map([
  ["2.16.840.1.101.3.4.2.1", "sha256"],
  ["2.16.840.1.101.3.4.2.2", "sha384"],
  ["2.16.840.1.101.3.4.2.3", "sha512"],
]);

export interface ParsedCsr extends AltNames {
  subject: Required<Subject>;
  /** The whole subject, as the request has it. */
  requestedName: Name;
  /** The public key as Subject Public Key Info in DER. */
  spki: Buffer;
}

/**
 * Creates a key and a certificate request for it (PKCS #10, RFC 2986).
 * @param hosts DNS names and IP addresses, which are told apart by their syntax
 */
export function createCsr(
  subject: Subject,
  hosts: readonly string[] = [],
  typed: Partial<AltNames> = {},
): { csr: string; key: string } {
  const key = generateKey();
  const altNames = encodeAltNames(hosts, typed);
  const extensions =
    altNames && toArrayBuffer(toDer(new Extensions([extension(id_ce_subjectAltName, altNames)])));
  const info = new CertificationRequestInfo({
    subject: encodeName(subject),
    subjectPKInfo: publicKeyInfo(publicKeyDer(key)),
    attributes: new Attributes(
      extensions ? [new Attribute({ type: OID_EXTENSION_REQUEST, values: [extensions] })] : [],
    ),
  });
  const request = new CertificationRequest({
    certificationRequestInfo: info,
    signatureAlgorithm: signatureAlgorithm(key),
    signature: signDer(key, info),
  });
  return { csr: pem(LABEL, toDer(request)), key: privateKeyPem(key) };
}

/**
 * Parses a certificate signing request in PEM format, and verifies its signature.
 * @throws Error if the request is malformed, too large, or not signed by its own key
 */
export function parseCsr(csrPem: string): ParsedCsr {
  const der = pemBody(csrPem, LABEL);
  if (der.length > MAX_REQUEST_BYTES) {
    throw new Error(`the certificate request is larger than ${MAX_REQUEST_BYTES} bytes`);
  }
  const request = fromDer(der, CertificationRequest);
  const { subject, subjectPKInfo, attributes } = request.certificationRequestInfo;
  const spki = toDer(subjectPKInfo);
  checkSignature(request, spki);
  return {
    subject: decodeName(subject),
    ...requestedAltNames(attributes),
    requestedName: subject,
    spki,
  };
}

function checkSignature(
  { certificationRequestInfoRaw: signed, signatureAlgorithm, signature }: CertificationRequest,
  spki: Buffer,
): void {
  const { algorithm, parameters } = signatureAlgorithm;
  const pss =
    algorithm === OID_RSA_PSS && parameters ? fromDer(parameters, RsaSaPssParams) : undefined;
  const hash = pss ? PSS_HASHES.get(pss.hashAlgorithm.algorithm) : HASHES.get(algorithm);
  if (hash === undefined) throw new Error(`the signature algorithm ${algorithm} is not supported`);
  const key = createPublicKey({ key: spki, format: "der", type: "spki" });
  const options = pss
    ? { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: pss.saltLength }
    : key;
  if (!signed || !verify(hash, Buffer.from(signed), options, Buffer.from(signature))) {
    throw new Error("bad signature");
  }
}

function requestedAltNames(attributes: Attributes): AltNames {
  const [requested] = attributes.find(({ type }) => type === OID_EXTENSION_REQUEST)?.values ?? [];
  const altNames =
    requested &&
    fromDer(requested, Extensions).find(({ extnID }) => extnID === id_ce_subjectAltName);
  return decodeAltNames(altNames ? fromDer(altNames.extnValue.buffer, SubjectAlternativeName) : []);
}

/** Issues a certificate for a CSR. The caller must have approved the request. */
export function signCsr(
  ca: KeyPair,
  csrPem: string,
  options: Pick<IssueOptions, "usages" | "keyUsages" | "validityMs">,
  env: IssueEnv,
): string {
  const { spki, ...names } = parseCsr(csrPem);
  return certify(ca, spki, { ...options, ...names }, env);
}
