import { createHash, type KeyObject, X509Certificate } from "node:crypto";
import type { Random } from "@flotilla/base";
import { bits, boolean, context, type DerNode, decode, integer, octets, oid, sequence, time } from "./der.ts";
import { generateKey, loadPrivateKey, pem, pemBody, privateKeyPem, publicKeyDer, signatureOid, signDer } from "./keys.ts";
import { encodeAltNames, encodeName, extension, type OtherAltNames, type Subject } from "./name.ts";

/** A certificate with its private key, both PEM. */
export interface KeyPair {
  cert: string;
  key: string;
}

export type Usage = "server" | "client";
export type KeyUsage = "digital signature" | "key encipherment";

export interface IssueOptions extends OtherAltNames {
  subject: Subject;
  /** The name in the request that the certificate answers, from which further parts of the subject are taken. */
  requestedName?: DerNode;
  /** DNS names and IP addresses that the certificate is valid for. */
  altNames?: readonly string[];
  usages: readonly Usage[];
  /** What the key may do. By default it may do both. An empty list sets no restriction. */
  keyUsages?: readonly KeyUsage[];
  validity_ms?: number;
}

/** The current time, from which a certificate's validity follows, and randomness for its serial number. */
export interface IssueEnv {
  now_ms: number;
  random: Random;
}

const DAY_MS = 86_400_000;
const CA_VALIDITY_MS = 3650 * DAY_MS;
const LEAF_VALIDITY_MS = 365 * DAY_MS;
/** Certificates are valid from this long ago, because another machine's clock may be slow. */
const BACKDATE_MS = 5 * 60_000;

const EXTENDED_USAGE: Record<Usage, string> = { server: "1.3.6.1.5.5.7.3.1", client: "1.3.6.1.5.5.7.3.2" };
const KEY_USAGE_BIT: Record<KeyUsage, number> = { "digital signature": 0b10000000, "key encipherment": 0b00100000 };
const OID = {
  subjectKeyId: "2.5.29.14",
  keyUsage: "2.5.29.15",
  altNames: "2.5.29.17",
  basicConstraints: "2.5.29.19",
  authorityKeyId: "2.5.29.35",
  extendedKeyUsage: "2.5.29.37",
};

/** A self-signed certificate authority, valid for ten years as kubeadm's. */
export function createAuthority(commonName: string, env: IssueEnv): KeyPair {
  const key = generateKey();
  const name = encodeName({ commonName });
  const spki = publicKeyDer(key);
  const cert = signCertificate({
    issuer: name,
    subject: name,
    spki,
    signingKey: key,
    validity_ms: CA_VALIDITY_MS,
    env,
    extensions: [
      // digitalSignature, keyEncipherment, keyCertSign
      extension(OID.keyUsage, bits(Buffer.from([0b10100100]), 2), true),
      extension(OID.basicConstraints, sequence(boolean(true)), true),
      extension(OID.subjectKeyId, octets(keyId(spki))),
    ],
  });
  return { cert, key: privateKeyPem(key) };
}

/** Creates a key, and a certificate for it that is signed by `authority`. */
export function issue(authority: KeyPair, options: IssueOptions, env: IssueEnv): KeyPair {
  const key = generateKey();
  return { cert: certify(authority, publicKeyDer(key), options, env), key: privateKeyPem(key) };
}

/** Creates a certificate for a given public key. @param spki the key as Subject Public Key Info in DER */
export function certify(authority: KeyPair, spki: Uint8Array, options: IssueOptions, env: IssueEnv): string {
  const ca = new X509Certificate(authority.cert);
  const caSpki = ca.publicKey.export({ type: "spki", format: "der" }) as Buffer;
  const subject = encodeName(options.subject, options.requestedName);
  const altNames = encodeAltNames(options.altNames ?? [], options);
  return signCertificate({
    issuer: subjectDer(authority.cert),
    subject,
    spki,
    signingKey: loadPrivateKey(authority.key),
    validity_ms: Math.min(options.validity_ms ?? LEAF_VALIDITY_MS, new Date(ca.validTo).getTime() - env.now_ms),
    env,
    extensions: [
      ...keyUsageExtensions(options.keyUsages ?? ["digital signature", "key encipherment"]),
      extension(OID.extendedKeyUsage, sequence(...options.usages.map((usage) => oid(EXTENDED_USAGE[usage])))),
      extension(OID.basicConstraints, sequence(), true),
      extension(OID.authorityKeyId, sequence(context(0, keyId(caSpki), false))),
      // If the subject is empty, this extension must be critical (RFC 5280, section 4.2.1.6).
      ...(altNames ? [extension(OID.altNames, altNames, subject.equals(sequence()))] : []),
    ],
  });
}

/** The extension must have at least one bit set, so it is left out if there is none (RFC 5280, section 4.2.1.3). */
function keyUsageExtensions(usages: readonly KeyUsage[]): Uint8Array[] {
  if (usages.length === 0) return [];
  const byte = usages.reduce((all, usage) => all | KEY_USAGE_BIT[usage], 0);
  // DER counts the zeros after the last set bit as unused.
  return [extension(OID.keyUsage, bits(Buffer.from([byte]), 31 - Math.clz32(byte & -byte)), true)];
}

interface Unsigned {
  issuer: Uint8Array;
  subject: Uint8Array;
  spki: Uint8Array;
  signingKey: KeyObject;
  validity_ms: number;
  env: IssueEnv;
  extensions: Uint8Array[];
}

/** Encodes and signs a certificate of version 3 (RFC 5280, section 4.1). */
function signCertificate(unsigned: Unsigned): string {
  const { env } = unsigned;
  const algorithm = sequence(oid(signatureOid(unsigned.signingKey)));
  const serial = Buffer.from(env.random.bytes(16));
  serial[0] = (serial[0]! & 0x7f) | 0x40;
  const body = sequence(
    context(0, integer(Buffer.from([2]))),
    integer(serial),
    algorithm,
    unsigned.issuer,
    sequence(time(env.now_ms - BACKDATE_MS), time(env.now_ms + unsigned.validity_ms)),
    unsigned.subject,
    unsigned.spki,
    context(3, sequence(...unsigned.extensions)),
  );
  return pem("CERTIFICATE", sequence(body, algorithm, bits(signDer(unsigned.signingKey, body))));
}

function keyId(spki: Uint8Array): Buffer {
  return createHash("sha1").update(spki).digest();
}

/** Returns the bytes of a certificate's subject. The issuer field of certificates signed by it must have exactly the same bytes. */
function subjectDer(certPem: string): Buffer {
  const body = decode(pemBody(certPem, "CERTIFICATE")).children[0]!;
  return body.children[5]!.raw;
}
