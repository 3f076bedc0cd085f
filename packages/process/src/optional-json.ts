import { readFileSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";

/**
 * Reads a JSON object or array that the cluster can do without. Returns undefined if the file is
 * missing or damaged.
 */
export function readOptionalJson<T extends object>(file: string): T | undefined {
  const text = unlessErrorCode(["ENOENT"], () => readFileSync(file, "utf8"));
  if (text === undefined) return undefined;
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value !== null ? (value as T) : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
