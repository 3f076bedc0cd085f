import { createCipheriv, createDecipheriv } from "node:crypto";
import type { Random } from "@flotilla/base";

/**
 * Encrypts and decrypts stored values. `context` is the value's key in etcd, so that a value that
 * was copied to another key can't be decrypted.
 */
export interface Provider {
  /**
   * The text before each value that this provider has encrypted, such as "k8s:enc:aesgcm:v1:key1:".
   * It is "" for plain values.
   */
  readonly prefix: string;
  seal(value: Buffer, context: Buffer): Buffer;
  /**
   * Decrypts a value without its prefix.
   * @throws Error if the value was modified or encrypted with another key
   */
  open(sealed: Buffer, context: Buffer): Buffer;
}

const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const BLOCK_BYTES = 16;
/** The prefixes of all providers that encrypt begin with this. */
export const SEALED = Buffer.from("k8s:enc:");

/**
 * Creates a provider that uses AES-GCM with keys of 16, 24 or 32 bytes. Values consist of nonce,
 * ciphertext and tag, as in upstream (value/encrypt/aes).
 */
export function aesGcm(name: string, key: Buffer, random: Random): Provider {
  const algorithm = `aes-${key.length * 8}-gcm` as "aes-256-gcm";
  return {
    prefix: `k8s:enc:aesgcm:v1:${name}:`,
    seal(value, context) {
      const nonce = random.bytes(NONCE_BYTES);
      const cipher = createCipheriv(algorithm, key, nonce).setAAD(context);
      const head = cipher.update(value);
      const tail = cipher.final();
      return Buffer.concat([nonce, head, tail, cipher.getAuthTag()]);
    },
    open(sealed, context) {
      if (sealed.length < NONCE_BYTES + TAG_BYTES) {
        throw new Error("the stored data was shorter than the required size");
      }
      const end = sealed.length - TAG_BYTES;
      const decipher = createDecipheriv(algorithm, key, sealed.subarray(0, NONCE_BYTES), {
        authTagLength: TAG_BYTES,
      });
      decipher.setAAD(context).setAuthTag(sealed.subarray(end));
      return Buffer.concat([decipher.update(sealed.subarray(NONCE_BYTES, end)), decipher.final()]);
    },
  };
}

/**
 * Creates a provider that uses AES-CBC with PKCS#7 padding, for data of older clusters. Unlike
 * AES-GCM, it doesn't detect modified values.
 */
export function aesCbc(name: string, key: Buffer, random: Random): Provider {
  const algorithm = `aes-${key.length * 8}-cbc`;
  return {
    prefix: `k8s:enc:aescbc:v1:${name}:`,
    seal(value) {
      const iv = random.bytes(BLOCK_BYTES);
      const cipher = createCipheriv(algorithm, key, iv);
      return Buffer.concat([iv, cipher.update(value), cipher.final()]);
    },
    open(sealed) {
      const decipher = createDecipheriv(algorithm, key, sealed.subarray(0, BLOCK_BYTES));
      return Buffer.concat([decipher.update(sealed.subarray(BLOCK_BYTES)), decipher.final()]);
    },
  };
}

/**
 * Stores plaintext. If it is the only provider, reading an encrypted value fails, since it would
 * return the ciphertext.
 */
export const IDENTITY: Provider = {
  prefix: "",
  seal: (value) => value,
  open(value) {
    if (value.subarray(0, SEALED.length).equals(SEALED)) {
      throw new Error("identity transformer tried to read encrypted data");
    }
    return value;
  },
};
