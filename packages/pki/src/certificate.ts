import { createHash, type KeyObject, X509Certificate } from "node:crypto";
import type { Random } from "@flotilla/base";
import {
  AuthorityKeyIdentifier,
  BasicConstraints,
  Certificate,
  ExtendedKeyUsage,
  type Extension,
  Extensions,
  id_ce_authorityKeyIdentifier,
  id_ce_basicConstraints,
  id_ce_extKeyUsage,
  id_ce_keyUsage,
  id_ce_subjectAltName,
  id_ce_subjectKeyIdentifier,
  id_kp_clientAuth,
  id_kp_serverAuth,
  KeyIdentifier,
  KeyUsage as KeyUsageBits,
  KeyUsageFlags,
  type Name,
  TBSCertificate,
  Validity,
  Version,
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
import { generateKey, loadPrivateKey, pem, privateKeyPem, publicKeyDer } from "./keys.ts";
import { type AltNames, encodeAltNames, encodeName, type Subject } from "./name.ts";

/** A certificate with its private key, both PEM. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

export type Usage = "server" | "client";
export type KeyUsage = "digital signature" | "key encipherment";

export interface IssueOptions extends Partial<AltNames> {
  subject: Subject;
  /** The subject of the CSR, from which further attributes are copied. */
  requestedName?: Name;
  /**
   * DNS names and IP addresses that the certificate is valid for. They are told apart by their
   * syntax.
   */
  altNames?: readonly string[];
  usages: readonly Usage[];
  /** The key usages. Defaults to both. An empty list sets no restriction. */
  keyUsages?: readonly KeyUsage[];
  validityMs?: number;
}

/**
 * The current time, from which a certificate's validity follows, and randomness for its serial
 * number.
 */
export interface IssueEnv {
  nowMs: number;
  random: Random;
}

const DAY_MS = 86_400_000;
const CA_VALIDITY_MS = 3650 * DAY_MS;
const LEAF_VALIDITY_MS = 365 * DAY_MS;
/** Certificates are backdated to tolerate clock skew between nodes. */
const BACKDATE_MS = 5 * 60_000;

const EXTENDED_USAGE: Record<Usage, string> = {
  server: id_kp_serverAuth,
  client: id_kp_clientAuth,
};
const KEY_USAGE_FLAG: Record<KeyUsage, KeyUsageFlags> = {
  "digital signature": KeyUsageFlags.digitalSignature,
  "key encipherment": KeyUsageFlags.keyEncipherment,
};
const CA_KEY_USAGE =
  KeyUsageFlags.digitalSignature | KeyUsageFlags.keyEncipherment | KeyUsageFlags.keyCertSign;

/** Creates a self-signed CA, valid for ten years like kubeadm's. */
export function createCa(commonName: string, env: IssueEnv): KeyPair {
  const key = generateKey();
  const name = encodeName({ commonName });
  const spki = publicKeyDer(key);
  const cert = signCertificate({
    issuer: name,
    subject: name,
    spki,
    signingKey: key,
    validityMs: CA_VALIDITY_MS,
    env,
    extensions: [
      extension(id_ce_keyUsage, new KeyUsageBits(CA_KEY_USAGE), { critical: true }),
      extension(id_ce_basicConstraints, new BasicConstraints({ cA: true }), { critical: true }),
      extension(id_ce_subjectKeyIdentifier, keyId(spki)),
    ],
  });
  return { cert, key: privateKeyPem(key) };
}

/** Creates a key, and a certificate for it that is signed by `signer`. */
export function issue(signer: KeyPair, options: IssueOptions, env: IssueEnv): KeyPair {
  const key = generateKey();
  return { cert: certify(signer, publicKeyDer(key), options, env), key: privateKeyPem(key) };
}

/**
 * Creates a certificate for a given public key.
 * @param spki the key as Subject Public Key Info in DER
 */
export function certify(
  signer: KeyPair,
  spki: Uint8Array,
  options: IssueOptions,
  env: IssueEnv,
): string {
  const ca = parseCa(signer);
  if (ca.notAfterMs <= env.nowMs) {
    throw new Error(`the signer has expired: NotAfter=${new Date(ca.notAfterMs).toISOString()}`);
  }
  const subject = encodeName(options.subject, options.requestedName);
  const altNames = encodeAltNames(options.altNames ?? [], options);

  return signCertificate({
    issuer: ca.name,
    subject,
    spki,
    signingKey: ca.key,
    validityMs: Math.min(options.validityMs ?? LEAF_VALIDITY_MS, ca.notAfterMs - env.nowMs),
    env,
    extensions: [
      ...keyUsageExtensions(options.keyUsages ?? ["digital signature", "key encipherment"]),
      extension(
        id_ce_extKeyUsage,
        new ExtendedKeyUsage(options.usages.map((usage) => EXTENDED_USAGE[usage])),
      ),
      extension(id_ce_basicConstraints, new BasicConstraints(), { critical: true }),
      extension(
        id_ce_authorityKeyIdentifier,
        new AuthorityKeyIdentifier({ keyIdentifier: ca.keyId }),
      ),
      // If the subject is empty, this extension must be critical (RFC 5280, section 4.2.1.6).
      ...(altNames
        ? [extension(id_ce_subjectAltName, altNames, { critical: subject.length === 0 })]
        : []),
    ],
  });
}

interface ParsedCa {
  name: Name;
  key: KeyObject;
  keyId: KeyIdentifier;
  notAfterMs: number;
}

/**
 * Parsing a CA costs as much as issuing a certificate, and a new cluster needs dozens of
 * certificates from the same CA.
 */
const parsedCas = new WeakMap<KeyPair, ParsedCa>();

function parseCa(signer: KeyPair): ParsedCa {
  const cached = parsedCas.get(signer);
  if (cached) return cached;
  const { raw, publicKey, validTo } = new X509Certificate(signer.cert);
  const parsed = {
    name: fromDer(raw, Certificate).tbsCertificate.subject,
    key: loadPrivateKey(signer.key),
    keyId: keyId(publicKeyDer(publicKey)),
    notAfterMs: new Date(validTo).getTime(),
  };
  parsedCas.set(signer, parsed);
  return parsed;
}

/**
 * Returns the key usage extension. It must have at least one bit set, so it is left out if there
 * are no usages (RFC 5280, section 4.2.1.3).
 */
function keyUsageExtensions(usages: readonly KeyUsage[]): Extension[] {
  const flags = usages.reduce((all, usage) => all | KEY_USAGE_FLAG[usage], 0);
  return flags === 0
    ? []
    : [extension(id_ce_keyUsage, new KeyUsageBits(flags), { critical: true })];
}

interface Template {
  issuer: Name;
  subject: Name;
  spki: Uint8Array;
  signingKey: KeyObject;
  validityMs: number;
  env: IssueEnv;
  extensions: Extension[];
}

/** Encodes and signs a certificate of version 3 (RFC 5280, section 4.1). */
function signCertificate({
  issuer,
  subject,
  spki,
  signingKey,
  validityMs,
  env,
  extensions,
}: Template): string {
  const serial = Buffer.from(env.random.bytes(16));
  // The serial number must be positive and have no leading zero.
  serial[0] = (serial.readUInt8(0) & 0x7f) | 0x40;

  const tbsCertificate = new TBSCertificate({
    version: Version.v3,
    serialNumber: toArrayBuffer(serial),
    signature: signatureAlgorithm(signingKey),
    issuer,
    validity: new Validity({
      notBefore: new Date(env.nowMs - BACKDATE_MS),
      notAfter: new Date(env.nowMs + validityMs),
    }),
    subject,
    subjectPublicKeyInfo: publicKeyInfo(spki),
    extensions: new Extensions(extensions),
  });

  const signatureValue = signDer(signingKey, tbsCertificate);
  return pem(
    "CERTIFICATE",
    toDer(
      new Certificate({
        tbsCertificate,
        signatureAlgorithm: tbsCertificate.signature,
        signatureValue,
      }),
    ),
  );
}

const keyId = (spki: Uint8Array): KeyIdentifier =>
  new KeyIdentifier(createHash("sha1").update(spki).digest());
