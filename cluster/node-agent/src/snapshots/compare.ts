import { closeSync, constants, lstatSync, openSync, readSync, type Stats } from "node:fs";
import { join } from "node:path";
import { encodePath, readLink, readNames } from "@flotilla/process/raw-paths.ts";
import type { FileSelection } from "@flotilla/rpc/node";
import { selectPaths } from "./selection.ts";

/**
 * The maximum number of files to compare. The comparison blocks the agent, while its node is
 * frozen. A new node has about 100 files.
 */
const MAX_FILES = 10_000;
const MAX_READ_BYTES = 32 * 2 ** 20;

/**
 * Returns the relative path of a selected file that differs between two trees, by its type, mode,
 * owner or contents. A file counts as changed if there is too much to compare before it.
 */
export function findChangedFile(
  root: string,
  copy: string,
  selection: FileSelection,
): string | undefined {
  const paths = new Set([root, copy].flatMap((tree) => selectPaths(tree, selection)));
  let readBytes = 0;

  // The loop also visits the paths that it adds.
  for (const path of paths) {
    const [file, other] = [join(root, path), join(copy, path)];
    const [stats, otherStats] = [file, other].map((each) =>
      lstatSync(encodePath(each), { throwIfNoEntry: false }),
    );
    if (!stats || !otherStats || summarize(stats) !== summarize(otherStats)) return path;

    if (stats.isFile()) readBytes += stats.size;
    if (paths.size > MAX_FILES || readBytes > MAX_READ_BYTES) return path;

    if (stats.isSymbolicLink() && readLink(file) !== readLink(other)) return path;
    if (stats.isFile() && !readStart(file, stats.size).equals(readStart(other, stats.size))) {
      return path;
    }
    if (stats.isDirectory()) {
      for (const name of [file, other].flatMap(readNames)) paths.add(join(path, name));
    }
  }
  return undefined;
}

const summarize = (stats: Stats): string =>
  [stats.mode, stats.uid, stats.gid, stats.rdev, stats.isFile() && stats.size].join();

/**
 * Reads the first bytes of a file. It neither follows a symlink nor blocks on a FIFO, with which a
 * running node may have replaced the file.
 */
function readStart(path: string, sizeBytes: number): Buffer {
  const fd = openSync(encodePath(path), constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const data = Buffer.alloc(sizeBytes);
    return data.subarray(0, readSync(fd, data));
  } finally {
    closeSync(fd);
  }
}
