import { concatBytes } from "../concat-bytes.ts";
import type { Files } from "../environment.ts";
import { CommandError } from "../errors.ts";
import { readTar } from "./tar.ts";

export interface UnpackOptions {
  /** The path in the container from which the archive was made. */
  readonly from: string;
  readonly to: string;
  /** The alternative command to suggest, which also copies symlinks. */
  readonly instead: string;
  printErr(text: string): void;
}

/**
 * Extracts an archive. Nothing is written outside `to`, whatever names a malicious container uses.
 * @throws CommandError
 */
export async function unpack(
  files: Files,
  chunks: readonly Uint8Array[],
  { from, to, instead, printErr }: UnpackOptions,
): Promise<void> {
  const prefix = splitPath(from).join("/");
  let hasLink = false;
  for (const { name, type, content, target } of await readTar(concatBytes(chunks))) {
    if (!name.startsWith(prefix)) throw new CommandError("tar contents corrupted");
    const inner = name.slice(prefix.length).split("/");
    const path = [to, ...inner.filter((part) => part !== "" && part !== ".")].join("/");
    if (inner.includes("..")) {
      printErr(`warning: file ${JSON.stringify(path)} is outside target destination, skipping\n`);
      continue;
    }
    const slash = path.lastIndexOf("/");
    if (slash > 0) await files.mkdirAll(path.slice(0, slash));
    if (type === "directory") {
      await files.mkdirAll(path);
    } else if (type === "symlink") {
      const hint = hasLink ? "" : ` (consider using "${instead}")`;
      hasLink = true;
      printErr(
        `warning: skipping symlink: ${JSON.stringify(path)} -> ${JSON.stringify(target)}${hint}\n`,
      );
    } else if (await files.list(path)) {
      throw new CommandError(`open ${path}: is a directory`);
    } else {
      await files.write(path, content);
    }
  }
}

/** Returns a path's segments as tar writes them: without a leading slash or leading "..". */
function splitPath(path: string): string[] {
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") {
      parts.pop();
    } else if (part !== "" && part !== ".") {
      parts.push(part);
    }
  }
  return parts;
}
