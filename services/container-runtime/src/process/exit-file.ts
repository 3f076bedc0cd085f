import { readFileSync, statSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";

/** Reads the file that a container's wrapper process writes just before it ends. Returns undefined if it isn't complete. */
export function readExit(path: string): { code: number; at_ms: number } | undefined {
  return unlessErrorCode(["ENOENT"], () => {
    const text = readFileSync(path, "utf8");
    return text.endsWith("\n") ? { code: Number(text), at_ms: statSync(path).mtimeMs } : undefined;
  });
}

export function exitReason(code: number): string {
  return code === 0 ? "Completed" : "Error";
}
