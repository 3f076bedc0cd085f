// The subset of node:crypto that the components use in a browser. WebCrypto can't be used because
// it is asynchronous.
import { hmac } from "@noble/hashes/hmac.js";
import { md5, sha1 } from "@noble/hashes/legacy.js";
import { sha256 } from "@noble/hashes/sha2.js";

const HASHES = { md5, sha1, sha256 };
type Name = keyof typeof HASHES;

interface Digest {
  update(data: Uint8Array): unknown;
  digest(): Uint8Array;
}

class Hash {
  private readonly state: Digest;

  constructor(state: Digest) {
    this.state = state;
  }

  update(data: string | Uint8Array): this {
    this.state.update(typeof data === "string" ? Buffer.from(data) : data);
    return this;
  }

  digest(encoding?: BufferEncoding): Buffer | string {
    const bytes = Buffer.from(this.state.digest());
    return encoding ? bytes.toString(encoding) : bytes;
  }
}

export const createHash = (name: Name): Hash => new Hash(HASHES[name].create());

export const createHmac = (name: Name, key: string | Uint8Array): Hash =>
  new Hash(hmac.create(HASHES[name], typeof key === "string" ? Buffer.from(key) : key));

/**
 * Compares two buffers. It isn't constant-time, since no attacker inside the tab could measure it.
 */
export const timingSafeEqual = (one: Uint8Array, other: Uint8Array): boolean =>
  Buffer.compare(one, other) === 0;

/** Maximum number of random bytes that the browser generates in one call. */
const MAX_RANDOM_BYTES = 65_536;

export function randomFillSync<T extends Uint8Array<ArrayBuffer>>(bytes: T): T {
  for (let at = 0; at < bytes.length; at += MAX_RANDOM_BYTES) {
    crypto.getRandomValues(bytes.subarray(at, at + MAX_RANDOM_BYTES));
  }
  return bytes;
}

export const randomBytes = (length: number): Buffer => randomFillSync(Buffer.alloc(length));
