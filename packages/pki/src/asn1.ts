import { type KeyObject, sign } from "node:crypto";
import { AsnConvert, AsnParser, OctetString } from "@peculiar/asn1-schema";
import { AlgorithmIdentifier, Extension, SubjectPublicKeyInfo } from "@peculiar/asn1-x509";
import { fromBER } from "asn1js";

/** CSRs are untrusted input. These limits allow about 500 SANs. */
const BER_LIMITS = { maxDepth: 16, maxNodes: 600 };
const SHA256_WITH_RSA = "1.2.840.113549.1.1.11";
const ECDSA_WITH_SHA256 = "1.2.840.10045.4.3.2";

export const toDer = (value: unknown): Buffer => Buffer.from(AsnConvert.serialize(value));

/** Copies bytes into an ArrayBuffer of exactly their length, as the library requires. */
export const toArrayBuffer = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer;

/**
 * Decodes DER bytes into an ASN.1 object of this type.
 * @throws Error if the bytes are not exactly one value of this type, or exceed the limits
 */
export function fromDer<T>(der: Uint8Array | ArrayBuffer, type: new () => T): T {
  const { result, offset } = fromBER(der, BER_LIMITS);
  if (result.error) throw new Error(`asn1: ${result.error}`);
  if (offset !== der.byteLength) throw new Error("asn1: trailing data");
  return AsnParser.fromASN(result, type, { berOptions: BER_LIMITS });
}

export const publicKeyInfo = (spki: Uint8Array): SubjectPublicKeyInfo =>
  fromDer(spki, SubjectPublicKeyInfo);

/**
 * Builds an X.509 extension with this object identifier.
 * @param value an ASN.1 object of the type that belongs to `id`
 */
export const extension = (
  id: string,
  value: unknown,
  { critical = false }: { critical?: boolean } = {},
): Extension =>
  new Extension({ extnID: id, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });

/** Returns the algorithm that `signDer` uses with this key: ECDSA or RSA, with SHA-256. */
export function signatureAlgorithm(key: KeyObject): AlgorithmIdentifier {
  return key.asymmetricKeyType === "rsa"
    ? new AlgorithmIdentifier({ algorithm: SHA256_WITH_RSA, parameters: null })
    : new AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA256 });
}

/** Signs the DER encoding of an ASN.1 object. */
export const signDer = (key: KeyObject, value: unknown): ArrayBuffer =>
  toArrayBuffer(sign("sha256", toDer(value), key));
