import { createHash } from "node:crypto";

const LETTERS = "bcdfghjklmnpqrstvwxz2456789";
const LENGTH = 5;

/** A deterministic five-character suffix, like that of generated names. */
export function shortHash(text: string): string {
  const bytes = createHash("sha256").update(text).digest();
  return Array.from(
    { length: LENGTH },
    (_, i) => LETTERS[bytes.readUInt8(i) % LETTERS.length],
  ).join("");
}
