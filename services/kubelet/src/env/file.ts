import { readFile, realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import { parseEnvFile } from "./parse-file.ts";

const FILE_BYTES_MAX = 64 * 1024;

/**
 * Returns a variable from a file in a volume, or undefined if the file or the variable doesn't exist. Links to files outside of
 * the volume are ignored, because a container may have created them. @throws Error if the file is malformed or too large
 */
export async function variableInFile(volume: string, path: string, key: string): Promise<string | undefined> {
  const root = await realpath(volume);
  const file = await realpath(join(root, path)).catch(() => undefined);
  if (!file?.startsWith(`${root}/`)) return undefined;
  const found = await stat(file);
  if (!found.isFile()) return undefined;
  if (found.size > FILE_BYTES_MAX) throw new Error(`environment variable file ${path} is larger than ${FILE_BYTES_MAX} bytes`);
  return parseEnvFile(await readFile(file, "utf8"), key).get(key);
}
