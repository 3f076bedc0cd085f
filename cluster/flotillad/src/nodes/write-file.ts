import { mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";

/** Writes a file, unless it already has this text. A full disk then doesn't matter. */
export function writeIfChanged(file: string, text: string, mode = 0o644): void {
  if (unlessErrorCode(["ENOENT"], () => readFileSync(file, "utf8")) === text) return;
  mkdirSync(dirname(file), { recursive: true });
  replaceFile(file, text, mode);
}
