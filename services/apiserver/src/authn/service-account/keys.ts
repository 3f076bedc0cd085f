import { createHash, createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";

/** A key that checks the signatures of service account tokens, or that signs them. */
export interface TokenKey {
  /** Tokens name their key by this ID. It is a hash of the public key, as upstream's. */
  id: string;
  key: KeyObject;
  algorithm: string;
}

/**
 * Loads a key that verifies tokens.
 * @param pem a public key, a private key or a certificate
 */
export const verifyingKey = (pem: string): TokenKey => tokenKey(createPublicKey(pem));

export const signingKey = (pem: string): TokenKey => ({
  ...verifyingKey(pem),
  key: createPrivateKey(pem),
});

function tokenKey(key: KeyObject): TokenKey {
  const der = key.export({ type: "spki", format: "der" });
  return {
    id: createHash("sha256").update(der).digest("base64url"),
    key,
    algorithm: chooseAlgorithm(key),
  };
}

function chooseAlgorithm(key: KeyObject): string {
  if (key.asymmetricKeyType === "rsa") return "RS256";
  const curve = key.asymmetricKeyDetails?.namedCurve;
  if (key.asymmetricKeyType === "ec" && curve === "prime256v1") return "ES256";
  if (key.asymmetricKeyType === "ec" && curve === "secp384r1") return "ES384";
  if (key.asymmetricKeyType === "ec" && curve === "secp521r1") return "ES512";
  throw new Error(`service account key: unsupported type ${key.asymmetricKeyType} ${curve ?? ""}`);
}
