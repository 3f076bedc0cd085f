import { closeSync, mkdirSync, openSync, readdirSync, rmdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { hasErrorCode, unlessErrorCode } from "@flotilla/base";
import { removeTree } from "./remove-tree.ts";
import { syncDirectory } from "./replace-file.ts";

/** A kind of directory that Flotilla creates and later deletes recursively. */
export interface DirectoryKind {
  /** How messages describe the directory, such as "the state directory of a Flotilla cluster". */
  description: string;
  /**
   * The name of the file that proves ownership. The file is empty, so a power failure can't damage
   * it.
   */
  marker: string;
}

/**
 * Whose directory is at a path. "unused" means that nothing exists at the path, or an empty
 * directory.
 */
export type Ownership = "unused" | "owned" | "foreign";

export class ForeignDirectoryError extends Error {
  override name = "ForeignDirectoryError";

  constructor(path: string, kind: DirectoryKind) {
    super(
      `${path} is not ${kind.description} (it has no file ${kind.marker}), so it was left untouched`,
    );
  }
}

/**
 * The root directory of a freshly formatted volume has this entry. It belongs to the file system.
 */
const LOST_AND_FOUND = "lost+found";

const listEntries = (path: string): string[] =>
  readdirSync(path).filter((name) => name !== LOST_AND_FOUND);

/**
 * Returns whether a directory is unused (missing or empty), owned (it has the marker file of
 * `kind`) or foreign.
 * @throws Node's system error if the directory can't be read
 */
export function readOwnership(path: string, kind: DirectoryKind): Ownership {
  let names: string[];
  try {
    names = listEntries(path);
  } catch (error) {
    if (hasErrorCode(error, "ENOENT")) return "unused";
    if (hasErrorCode(error, "ENOTDIR")) return "foreign";
    throw error;
  }
  if (names.length === 0) return "unused";
  return names.includes(kind.marker) ? "owned" : "foreign";
}

/**
 * Creates and marks a directory, or marks an empty one. Call it before anything is written there.
 * @throws ForeignDirectoryError
 */
export function claimDirectory(path: string, kind: DirectoryKind): void {
  if (readOwnership(path, kind) === "foreign") throw new ForeignDirectoryError(path, kind);
  mkdirSync(path, { recursive: true });
  const fd = unlessErrorCode(["EEXIST"], () => openSync(join(path, kind.marker), "wx"));
  if (fd === undefined) return;
  closeSync(fd);
  syncDirectory(path);
}

/**
 * Deletes an owned directory. The marker goes last, so an interrupted call can be repeated.
 * @throws ForeignDirectoryError
 */
export async function removeOwnedDirectory(path: string, kind: DirectoryKind): Promise<void> {
  const ownership = readOwnership(path, kind);
  if (ownership === "unused") return;
  if (ownership === "foreign") throw new ForeignDirectoryError(path, kind);

  for (const name of listEntries(path)) {
    if (name !== kind.marker) await removeTree(join(path, name));
  }
  rmSync(join(path, kind.marker), { force: true });
  // The directory itself stays if it is a mount point, or if this user can't change its parent.
  unlessErrorCode(["ENOENT", "EBUSY", "ENOTEMPTY", "EACCES", "EPERM", "EROFS"], () =>
    rmdirSync(path),
  );
}
