import { lstatSync, mkdirSync } from "node:fs";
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
    if (!found) mkdirSync(path, { recursive: true });
    else if (!found.isDirectory()) {
      throw new Error(
        `/${relative(root, path)} of the node must be a directory, not a symlink or a file: remove ${path}`,
      );
    }
  }
}
