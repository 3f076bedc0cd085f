/** Tells whether a private key belongs to a certificate. It only compares what both contain, so it needs no cryptography. */
import { DerError, type DerNode, decode, decodeOid, TAG } from "./der.ts";

const RSA = "1.2.840.113549.1.1.1";
const ELLIPTIC = "1.2.840.10045.2.1";
/** The tags [0] and [1] of optional members. */
const FIRST_OPTION = 0xa0;
const SECOND_OPTION = 0xa1;
/** The first byte of a point that is given by both of its coordinates. */
const UNCOMPRESSED = 4;

interface Key {
  algorithm: string;
  /** The modulus of an RSA key or the point of an elliptic one. It is undefined if it would have to be computed. */
  publicPart: Buffer | undefined;
}

/** Returns what is wrong with a certificate and its private key, both in DER, in the words of Go's TLS library. */
export function keyPairProblem(certificate: Uint8Array, privateKey: Uint8Array): string | undefined {
  const wanted = read(certificate, keyOfCertificate);
  if (!wanted) return "x509: malformed certificate";
  const given = read(privateKey, keyOfPrivateKey);
  if (!given) return "tls: failed to parse private key";
  if (wanted.algorithm !== given.algorithm) return "tls: private key type does not match public key type";
  const differs = wanted.publicPart && given.publicPart && !wanted.publicPart.equals(given.publicPart);
  return differs ? "tls: private key does not match public key" : undefined;
}

function read(der: Uint8Array, keyOf: (node: DerNode) => Key): Key | undefined {
  try {
    return keyOf(decode(der));
  } catch (error) {
    if (error instanceof DerError) return undefined;
    throw error;
  }
}

/** @throws DerError if there is no member with this tag at this place */
function member({ children }: DerNode, index: number, tag: number): DerNode {
  const found = children[index];
  if (found?.tag !== tag) throw new DerError("unexpected structure");
  return found;
}

/** A bit string begins with the number of its unused bits. */
const bitsOf = ({ content }: DerNode): Buffer => content.subarray(1);
const algorithmOf = (identifier: DerNode): string => decodeOid(member(identifier, 0, TAG.oid).content);
const pointOf = (bits: DerNode | undefined): Buffer | undefined => (bits && bitsOf(bits)[0] === UNCOMPRESSED ? bitsOf(bits) : undefined);

/** Reads the subject's key (RFC 5280, section 4.1). It is the sixth member after the version, which may be missing. */
function keyOfCertificate(certificate: DerNode): Key {
  const signed = member(certificate, 0, TAG.sequence);
  const info = member(signed, signed.children[0]?.tag === FIRST_OPTION ? 6 : 5, TAG.sequence);
  const algorithm = algorithmOf(member(info, 0, TAG.sequence));
  const bits = member(info, 1, TAG.bitString);
  if (algorithm === RSA) return { algorithm, publicPart: member(decode(bitsOf(bits)), 0, TAG.integer).content };
  return { algorithm, publicPart: algorithm === ELLIPTIC ? pointOf(bits) : undefined };
}

/** Reads PKCS #1, SEC 1 or PKCS #8. The member after the version tells them apart. */
function keyOfPrivateKey(key: DerNode): Key {
  const tag = key.children[1]?.tag;
  if (tag === TAG.integer) return rsaKey(key);
  if (tag === TAG.octetString) return ellipticKey(key);
  const algorithm = algorithmOf(member(key, 1, TAG.sequence));
  const { content } = member(key, 2, TAG.octetString);
  if (algorithm === RSA) return rsaKey(decode(content));
  return algorithm === ELLIPTIC ? ellipticKey(decode(content)) : { algorithm, publicPart: undefined };
}

const rsaKey = (key: DerNode): Key => ({ algorithm: RSA, publicPart: member(key, 1, TAG.integer).content });

const ellipticKey = ({ children }: DerNode): Key => ({
  algorithm: ELLIPTIC,
  publicPart: pointOf(children.find(({ tag }) => tag === SECOND_OPTION)?.children[0]),
});
