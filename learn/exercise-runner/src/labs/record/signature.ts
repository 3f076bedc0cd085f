import { createHash, createPublicKey, verify } from "node:crypto";

/** Signs journals (Ed25519). */
export interface Signer {
  /** The public key: its SubjectPublicKeyInfo in base64. */
  readonly public: string;
  /** Returns the signature in base64. */
  sign(text: string): string;
}

export function isSigned(text: string, signature: string, publicKey: string): boolean {
  try {
    const key = createPublicKey({
      key: Buffer.from(publicKey, "base64"),
      type: "spki",
      format: "der",
    });
    return verify(null, Buffer.from(text), key, Buffer.from(signature, "base64"));
  } catch {
    return false; // `publicKey` is malformed
  }
}

export const digest = (text: string): string =>
  createHash("sha256").update(text).digest("hex").slice(0, 32);
