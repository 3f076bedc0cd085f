import type { Entry } from "@flotilla/exercises/labs";
import { digest, isSigned, type Signer } from "./signature.ts";

// A journal is a hash chain: each line has an entry, a digest of all lines that its writer had
// read, and a signature over both. Changing or removing a line invalidates later digests. Several
// processes may append concurrently, so a line's parent need not be the previous line.

interface Line {
  after: string;
  entry: unknown;
  signature: string;
}

const START = "";
const next = (before: string, line: string): string => digest(`${before}\n${line}`);
const signedText = (after: string, entry: unknown): string => `${after}\n${JSON.stringify(entry)}`;

/** Returns the digest after all these lines. */
export const computeDigest = (lines: readonly string[]): string => lines.reduce(next, START);

export function writeLine(entry: unknown, after: string, key: Signer): string {
  const line: Line = { after, entry, signature: key.sign(signedText(after, entry)) };
  return JSON.stringify(line);
}

/**
 * Parses a journal line and returns its entry.
 * @typeParam E the entries of this kind of journal
 */
export const entryIn = <E = Entry>(line: string): E => (JSON.parse(line) as Line).entry as E;

/** Verifies the hash chain and all signatures. */
export function isIntact(lines: readonly string[], publicKey: string): boolean {
  const known = new Set([START]);
  let before = START;
  for (const text of lines) {
    try {
      const { after, entry, signature } = JSON.parse(text) as Line;
      if (!known.has(after) || !isSigned(signedText(after, entry), signature, publicKey)) {
        return false;
      }
    } catch {
      return false; // a malformed line is an edited one
    }
    before = next(before, text);
    known.add(before);
  }
  return true;
}
