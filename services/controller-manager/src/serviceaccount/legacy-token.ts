import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign } from "node:crypto";

/**
 * Contents of a token that is stored in a Secret. It never expires and is bound to the account's
 * uid.
 */
export interface LegacyTokenSubject {
  namespace: string;
  account: string;
  accountUid: string;
  secret: string;
}

/**
 * Creates a legacy service account token, a JWT that is signed with RS256 or ES256 depending on the
 * key.
 */
export function signLegacyToken(keyPem: string, subject: LegacyTokenSubject): string {
  const key = createPrivateKey(keyPem);
  const elliptic = key.asymmetricKeyType === "ec";
  const claims = {
    iss: "kubernetes/serviceaccount",
    "kubernetes.io/serviceaccount/namespace": subject.namespace,
    "kubernetes.io/serviceaccount/secret.name": subject.secret,
    "kubernetes.io/serviceaccount/service-account.name": subject.account,
    "kubernetes.io/serviceaccount/service-account.uid": subject.accountUid,
    sub: `system:serviceaccount:${subject.namespace}:${subject.account}`,
  };
  const part = (value: object) => Buffer.from(JSON.stringify(value)).toString("base64url");
  const text = `${part({ alg: elliptic ? "ES256" : "RS256", kid: keyId(key) })}.${part(claims)}`;
  // JWS requires r and s one after the other instead of DER (RFC 7518 section 3.4).
  const signature = sign(
    "sha256",
    Buffer.from(text),
    elliptic ? { key, dsaEncoding: "ieee-p1363" } : key,
  );
  return `${text}.${signature.toString("base64url")}`;
}

/** Returns the key ID under which the API server publishes the public key (`/openid/v1/jwks`). */
function keyId(key: KeyObject): string {
  const publicKey = createPublicKey(key).export({ type: "spki", format: "der" });
  return createHash("sha256").update(publicKey).digest("base64url");
}
