import { createHash, createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";

/** A key that checks the signatures of service account tokens, or that signs them. */
export interface TokenKey {
  /** Tokens name their key by this ID. It is a hash of the public key, as upstream's. */
  id: string;
  key: KeyObject;
  algorithm: string;
}

const PEM_BLOCK = /-----BEGIN ([A-Z ]*(?:KEY|CERTIFICATE))-----[\s\S]*?-----END \1-----/g;

/**
 * Loads the keys that verify tokens. During a rotation, a file has both the old and the new one.
 * @param pem public keys, private keys or certificates
 * @throws Error if there is none, or one is invalid
 */
export function verifyingKeys(pem: string): TokenKey[] {
  const blocks = pem.match(PEM_BLOCK);
  if (!blocks) throw new Error("data does not contain any valid RSA or ECDSA public keys");
  return blocks.map((block) => tokenKey(createPublicKey(block)));
}

export const signingKey = (pem: string): TokenKey => ({
  ...tokenKey(createPublicKey(pem)),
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
