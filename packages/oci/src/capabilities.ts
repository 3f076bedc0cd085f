import { execFileSync } from "node:child_process";

/**
 * Size of struct vfs_cap_data (linux/capability.h). It has a word with revision and flags, then the
 * permitted and inheritable capabilities, first their low words and then their high words.
 */
const BYTES = 20;
const EFFECTIVE = 1;

/**
 * Translates the extended attribute security.capability to the notation of setcap(8). Returns
 * undefined if its format is unknown.
 */
export function capabilityText(attribute: Buffer): string | undefined {
  if (attribute.length < BYTES) return undefined;
  // The 32-bit words are: magic, permitted and inheritable (low halves), permitted and inheritable
  // (high halves).
  const word = (index: number) => attribute.readUInt32LE(4 * index);
  const numbers = (low: number, high: number) =>
    Array.from({ length: 64 }, (_, bit) => bit).filter(
      (bit) => ((bit < 32 ? low : high) >>> (bit % 32)) & 1,
    );
  const effective = word(0) & EFFECTIVE ? "e" : "";
  const clause = (list: number[], flags: string) =>
    list.length > 0 ? [`${list.join(",")}+${flags}`] : [];
  return (
    [
      ...clause(numbers(word(1), word(3)), `${effective}p`),
      ...clause(numbers(word(2), word(4)), `${effective}i`),
    ].join(" ") || undefined
  );
}

/**
 * Sets file capabilities with setcap(8). Without setcap or without root, the files get none, which
 * makes no difference to containers that run as root.
 */
export function setCapabilities(pairs: readonly string[][]): void {
  if (pairs.length === 0) return;
  try {
    execFileSync("setcap", pairs.flat(), { stdio: "ignore" });
  } catch {
    // The files stay without capabilities, as described above.
  }
}
