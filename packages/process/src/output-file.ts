import { readFileSync, statSync, writeFileSync } from "node:fs";
import { replaceUserFile } from "./user-file.ts";

/**
 * Writes a command's output to a path that the user has chosen. An existing file is replaced only
 * if it is empty or matches `earlierOutput`, so that a mistyped path destroys nothing. Devices and
 * pipes, such as /dev/stdout, are always written.
 * @throws Error if the file contains something else
 */
export function writeOutputFile(path: string, text: string, earlierOutput: RegExp): void {
  const existing = statSync(path, { throwIfNoEntry: false });
  if (existing?.isFile() && existing.size > 0 && !earlierOutput.test(readFileSync(path, "utf8"))) {
    throw new Error(
      `${path} already exists and was not written by this command; choose another name or delete the file`,
    );
  }

  // /dev/stdout also looks like a regular file if the shell has redirected it to one.
  if (existing?.isFile() && !/^\/(dev|proc)\//.test(path)) {
    replaceUserFile(path, text);
  } else {
    writeFileSync(path, text);
  }
}
