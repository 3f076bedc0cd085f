// Changes files that belong to the user rather than to Flotilla. Only the content of such a file
// changes, and it changes atomically: its mode, its owner and the symbolic links to it stay.
import { isUtf8 } from "node:buffer";
import { createHash } from "node:crypto";
import {
  accessSync,
  constants,
  existsSync,
  lchownSync,
  mkdirSync,
  readFileSync,
  type Stats,
  statSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { hasErrorCode } from "@flotilla/base";
import { inUserNamespace } from "./proc.ts";
import { realPath } from "./real-path.ts";
import { type FileOwner, replaceFile } from "./replace-file.ts";

/** The ID with which chown(2) leaves the user or the group as it is. */
const UNCHANGED = -1;
const MAX_FILE_BYTES = 32 * 1024 * 1024;

/**
 * Reads a text file so that writing the result gives the same bytes, including a byte order mark.
 * Returns undefined if the file doesn't exist.
 * @throws Error if it isn't a regular file in UTF-8
 */
export function readUserFile(path: string): string | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats) return undefined;
  if (!stats.isFile()) throw new Error("it is not a regular file");
  if (stats.size > MAX_FILE_BYTES) throw new Error("it is larger than 32 MiB");

  const bytes = readFileSync(path);
  if (!isUtf8(bytes)) throw new Error("it is not encoded in UTF-8");
  return bytes.toString("utf8");
}

/**
 * Replaces the content of a file, or creates a file that only its owner can read.
 * @param backup the path at which the previous content is saved first
 * @throws Error if the file is read-only, or if replacing it would change more than its content
 */
export function replaceUserFile(path: string, content: string | Uint8Array, backup?: string): void {
  const target = realPath(path);
  const stats = statSync(target, { throwIfNoEntry: false });
  if (!stats) {
    makeUserDirectory(dirname(target));
    replaceFile(target, content, 0o600, inheritOwner(dirname(target)));
    return;
  }

  accessSync(target, constants.W_OK);
  if (stats.nlink > 1) throw new Error("it has other hard links, which would keep the old content");
  const owner = keepOwner(stats);

  if (backup) replaceUserFile(backup, readFileSync(target));
  try {
    replaceFile(target, content, stats.mode & 0o777, owner);
  } catch (error) {
    if (!hasErrorCode(error, "EBUSY")) throw error;
    throw new Error("it is a mount point, which can't be replaced atomically", { cause: error });
  }
}

/**
 * Returns a path in `directory` for copies of a file. Copies aren't kept next to the file, where
 * version control or a wildcard would pick them up, with any credentials in them.
 */
export function getBackupPath(directory: string, path: string): string {
  const target = realPath(path);
  const hash = createHash("sha256").update(target).digest("hex").slice(0, 8);
  return join(directory, `${basename(target)}-${hash}`);
}

/**
 * Creates a directory and its parents. Under `sudo -E`, they belong to the user and not to root.
 */
export function makeUserDirectory(path: string): void {
  if (existsSync(path)) return;
  makeUserDirectory(dirname(path));
  mkdirSync(path, { recursive: true });
  const owner = inheritOwner(dirname(path));
  if (owner) lchownSync(path, owner.uid, owner.gid);
}

const isRealRoot = (): boolean => process.getuid?.() === 0 && !inUserNamespace();

/** Returns the owner of a new entry in a directory. Only root can give files to another user. */
const inheritOwner = (directory: string): FileOwner | undefined =>
  isRealRoot() ? statSync(directory) : undefined;

function keepOwner({ uid, gid }: Stats): FileOwner {
  if (isRealRoot()) return { uid, gid };
  if (uid !== process.getuid?.()) throw new Error("it belongs to another user");

  // After `sudo cp` and `sudo chown USER`, a file has a group that its user can't assign.
  const canAssignGroup = !inUserNamespace() && process.getgroups?.().includes(gid);
  return { uid: UNCHANGED, gid: canAssignGroup ? gid : UNCHANGED };
}
