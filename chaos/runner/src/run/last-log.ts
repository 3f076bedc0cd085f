import { mkdirSync, openSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";

/**
 * Matches control characters, and those that are invisible or reverse the text. With them, a file
 * could hide what is said about it.
 */
const UNPRINTABLE = /[^\P{Cc}\n\t]|[\p{Cf}\p{Zl}\p{Zp}]/gu;

export const escapeUnprintable = (text: string): string =>
  text.replace(
    UNPRINTABLE,
    (character) => `\\u${character.codePointAt(0)?.toString(16).padStart(4, "0")}`,
  );

/**
 * Returns a function that escapes unprintable characters, and also writes to `last.log`, which the
 * dashboard reads. An older run keeps writing to its unlinked file.
 */
export function lastLog(dir: string, print: (text: string) => void): (text: string) => void {
  const file = join(dir, "last.log");
  mkdirSync(dir, { recursive: true });
  for (const old of [file, join(dir, "last.view")]) rmSync(old, { force: true });
  const log = openSync(file, "w");
  return (raw) => {
    const text = escapeUnprintable(raw);
    print(text);
    try {
      writeSync(log, text);
    } catch {
      // A write error must not fail the experiment, and the text has been printed. Some experiments
      // fill the disk on purpose.
    }
  };
}
