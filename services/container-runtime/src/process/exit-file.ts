import { readFileSync, statSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";

/**
 * Reads the file that a container's wrapper writes just before it exits. Returns undefined if it is
 * incomplete.
 */
export function readExit(path: string): { code: number; atMs: number } | undefined {
  return unlessErrorCode(["ENOENT"], () => {
    const text = readFileSync(path, "utf8");
    return text.endsWith("\n") ? { code: Number(text), atMs: statSync(path).mtimeMs } : undefined;
  });
}

export function exitReason(code: number): string {
  return code === 0 ? "Completed" : "Error";
}
