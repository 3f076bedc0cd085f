import { lstatSync, readlinkSync, type Stats } from "node:fs";
import { dirname, join } from "node:path";

const MAX_LINKS = 40; // the same limit as the kernel's MAXSYMLINKS

/**
 * Resolves the symlinks in a path as if chrooted into the image: a link to /run leads to the
 * image's /run, not the node's.
 * @throws Error if there are too many links
 * @param readLink returns the target of a symlink, or undefined if the path isn't one
 */
export function resolveInside(
  path: string,
  readLink: (path: string) => string | undefined,
): string {
  let pending = path.split("/").filter((segment) => segment !== "");
  const done: string[] = [];
  let links = 0;
  for (let segment = pending.shift(); segment !== undefined; segment = pending.shift()) {
    if (segment === ".") continue;
    if (segment === "..") {
      done.pop();
      continue;
    }
    const target = readLink(`/${[...done, segment].join("/")}`);
    if (target === undefined) {
      done.push(segment);
      continue;
    }
    if (++links > MAX_LINKS) throw new Error(`too many symbolic links in ${path}`);
    if (target.startsWith("/")) done.length = 0;
    pending = [...target.split("/").filter((p) => p !== ""), ...pending];
  }
  return `/${done.join("/")}`;
}

/** Returns undefined on ENOENT or ENOTDIR. */
export function lstatIfExists(path: string | Buffer): Stats | undefined {
  try {
    return lstatSync(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return undefined;
    throw error;
  }
}

/** Returns a `readLink` for `resolveInside` that reads the symlinks under `root`. */
export function createLinkReader(root: string): (path: string) => string | undefined {
  return (path) => {
    const full = join(root, path);
    return lstatIfExists(full)?.isSymbolicLink() ? readlinkSync(full) : undefined;
  };
}

/**
 * Returns a predicate for whether a path under `root` is a directory with no symlink components, so
 * that its entries can safely be modified by path. Results are cached, so no directory may be
 * replaced while it is in use.
 */
export function realDirChecker(root: string): (path: string) => boolean {
  const known = new Map([["/", true]]);
  const isReal = (path: string): boolean => {
    let result = known.get(path);
    if (result === undefined) {
      result = isReal(dirname(path)) && (lstatIfExists(join(root, path))?.isDirectory() ?? false);
      known.set(path, result);
    }
    return result;
  };
  return isReal;
}
