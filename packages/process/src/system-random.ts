import { randomBytes, randomFillSync } from "node:crypto";
import type { Random } from "@flotilla/base";

/**
 * A syscall for random bytes costs the same regardless of size. Small requests are served from this
 * pool, each byte only once.
 */
const pool = Buffer.alloc(4096);
const MAX_POOLED_BYTES = 64;
let used = pool.length;

function takeFromPool(size: number): Buffer {
  if (used + size > pool.length) {
    randomFillSync(pool);
    used = 0;
  }
  used += size;
  const bytes = Buffer.from(pool.subarray(used - size, used));
  // Bytes that were handed out may become a secret key, so no copy stays in the pool.
  pool.fill(0, used - size, used);
  return bytes;
}

export const systemRandom: Random = {
  next: () => takeFromPool(6).readUIntBE(0, 6) / 2 ** 48,
  bytes: (size) => (size <= MAX_POOLED_BYTES ? takeFromPool(size) : randomBytes(size)),
};
