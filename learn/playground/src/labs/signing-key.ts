import type { Signer } from "@flotilla/exercise-runner/labs/core";
import { getPublicKey, hashes, sign } from "@noble/ed25519";
import { sha512 } from "@noble/hashes/sha2.js";

hashes.sha512 = sha512;

/** The DER prefix of an Ed25519 key's SubjectPublicKeyInfo (RFC 8410). */
const HEAD = Buffer.from("302a300506032b6570032100", "hex");

/**
 * Signs as `flotilla lab` does on a real host, so that `flotilla lab verify` accepts the results of
 * both.
 * @param secret 32 random bytes
 */
export function createSigner(secret: Uint8Array): Signer {
  return {
    public: Buffer.concat([HEAD, getPublicKey(secret)]).toString("base64"),
    sign: (text) => Buffer.from(sign(Buffer.from(text), secret)).toString("base64"),
  };
}
