import { readFile, realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import { parseEnvFile } from "./parse-file.ts";

const MAX_FILE_BYTES = 64 * 1024;

/**
 * Returns a variable from a file in a volume, or undefined if the file doesn't have it. Links to
 * files outside of the volume are rejected, because a container may have created them.
 * @throws Error if the file is missing, malformed or too large
 */
export async function variableInFile(
  volume: string,
  path: string,
  key: string,
): Promise<string | undefined> {
  const root = await realpath(volume);
  const file = await realpath(join(root, path));
  if (!file.startsWith(`${root}/`)) {
    throw new Error(`environment variable file ${path} is outside of its volume`);
  }
  const found = await stat(file);
  if (!found.isFile()) throw new Error(`environment variable file ${path} is not a regular file`);
  if (found.size > MAX_FILE_BYTES) {
    throw new Error(`environment variable file ${path} is larger than ${MAX_FILE_BYTES} bytes`);
  }
  return parseEnvFile(await readFile(file, "utf8"), key).get(key);
}
