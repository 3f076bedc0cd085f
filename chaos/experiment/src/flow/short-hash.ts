import { createHash } from "node:crypto";

const LETTERS = "bcdfghjklmnpqrstvwxz2456789";
const LENGTH = 5;

/** Returns a deterministic five-character suffix, like the suffix of generated names. */
export function shortHash(text: string): string {
  const bytes = createHash("sha256").update(text).digest();
  return Array.from(
    { length: LENGTH },
    (_, i) => LETTERS[bytes.readUInt8(i) % LETTERS.length],
  ).join("");
}
