import { readFileSync, statSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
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
