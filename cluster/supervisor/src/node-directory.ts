import { lstatSync, mkdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

/**
 * Creates a directory of a node from outside of it, with its parents. On the host, a symlink that
 * was made on the node would lead somewhere else, so none is followed.
 * @param root the node's "/". It is "" or "/" if the node is the host
 * @param directory a path in `root`
 * @throws Error if something other than a directory is in the way
 */
export function makeNodeDirectory(root: string, directory: string): void {
  if (root === "" || root === "/") return void mkdirSync(directory, { recursive: true });

  mkdirSync(root, { recursive: true });
  let path = root;
  for (const name of relative(root, directory).split("/")) {
    path = join(path, name);
    const found = lstatSync(path, { throwIfNoEntry: false });
    if (!found) {
      mkdirSync(path, { recursive: true });
    } else if (!found.isDirectory()) {
      throw new Error(
        `/${relative(root, path)} of the node must be a directory, not a symlink or a file: remove ${path}`,
      );
    }
  }
}

const MAX_FILE_BYTES = 64 * 1024;

/**
 * Reads a small file of a node from outside of it, without following symlinks or opening a FIFO.
 * @param path as the node sees it
 * @returns undefined if there is no such file
 */
export function readNodeFile(root: string, path: string): string | undefined {
  let onHost = root;
  for (const name of path.split("/").slice(1)) {
    if (!lstatSync(onHost, { throwIfNoEntry: false })?.isDirectory()) return undefined;
    onHost = join(onHost, name);
  }

  const found = lstatSync(onHost, { throwIfNoEntry: false });
  return found?.isFile() && found.size <= MAX_FILE_BYTES ? readFileSync(onHost, "utf8") : undefined;
}
