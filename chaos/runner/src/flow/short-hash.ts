import { createHash } from "node:crypto";

const LETTERS = "bcdfghjklmnpqrstvwxz2456789";
const LENGTH = 5;

/** Five letters and digits as at the end of generated names, but always the same for the same text. */
export function shortHash(text: string): string {
  const bytes = createHash("sha256").update(text).digest();
  return Array.from({ length: LENGTH }, (_, i) => LETTERS[bytes.readUInt8(i) % LETTERS.length]).join("");
}
