import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  sign,
} from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Signer } from "../record/signature.ts";

/**
 * The key that signs journals. It is stored on the learner's host, so a signature detects later
 * edits but can't prevent forgery by someone who extracts the key.
 */
export class SigningKey implements Signer {
  private readonly key: KeyObject;
  readonly public: string;

  private constructor(key: KeyObject) {
    this.key = key;
    this.public = createPublicKey(key).export({ type: "spki", format: "der" }).toString("base64");
  }

  /** Loads the key, generating it on first use. */
  static open(path: string): SigningKey {
    if (existsSync(path)) return new SigningKey(createPrivateKey(readFileSync(path)));
    const { privateKey } = generateKeyPairSync("ed25519");
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, privateKey.export({ type: "pkcs8", format: "pem" }), {
      mode: 0o600,
      flag: "wx",
    });
    return new SigningKey(privateKey);
  }

  sign(text: string): string {
    return sign(null, Buffer.from(text), this.key).toString("base64");
  }
}
