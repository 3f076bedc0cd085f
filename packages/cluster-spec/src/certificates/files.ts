import { readFileSync, statSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
import type { KeyPair } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";

export interface CertificateFiles {
  /** Returns undefined if the file doesn't exist. */
  readFile: (path: string) => string | undefined;
  /** Writes a file atomically. It keeps its mode, and a new one is only readable by its owner. */
  replaceFile: (path: string, text: string) => void;
}

export const systemFiles: CertificateFiles = {
  readFile: (path) => unlessErrorCode(["ENOENT"], () => readFileSync(path, "utf8")),
  replaceFile: (path, text) =>
    replaceFile(path, text, (statSync(path, { throwIfNoEntry: false })?.mode ?? 0o600) & 0o777),
};

/** Writes `<base>.crt`, and `<base>.key`, which only its owner can read. */
export function writeKeyPair(base: string, { cert, key }: KeyPair): void {
  replaceFile(`${base}.crt`, cert);
  replaceFile(`${base}.key`, key, 0o600);
}
