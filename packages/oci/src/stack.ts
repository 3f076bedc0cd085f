import { lstatSync, mkdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { encodePath, readNames } from "@flotilla/process/raw-paths.ts";
import { isWhiteout } from "./layer.ts";
import { lstatIfExists, resolveInside } from "./symlinks.ts";

/**
 * Finds the file that overlayfs would show at `path` for a layer stack (topmost first), without
 * mounting it. Returns undefined if there is none. Layers may contain whiteouts, but no opaque
 * directories: `store.ts` emulates those with an extra layer of whiteouts.
 */
export function locate(layers: readonly string[], path: string): string | undefined {
  const parts = path.split("/").filter((part) => part !== "");
  for (const layer of layers) {
    const found = lookUp(layer, parts);
    if (found === "hidden") return undefined;
    if (found) return found;
  }
  return undefined;
}

/** Returns the path in one layer. "hidden" means that the layers below don't show it either. */
function lookUp(layer: string, parts: readonly string[]): string | "hidden" | undefined {
  let at = layer;
  for (const [i, part] of parts.entries()) {
    at = join(at, part);
    const stats = lstatIfExists(encodePath(at));
    if (!stats) return undefined;
    if (isWhiteout(stats)) return "hidden";
    if (i < parts.length - 1 && !stats.isDirectory()) return "hidden";
  }
  return at;
}

/**
 * Resolves the symlinks in a path within the image.
 * @param isHidden whether a path is covered by a mount, so that the image's symlinks there are
 *   ignored
 */
export function resolveIn(
  layers: readonly string[],
  path: string,
  isHidden: (path: string) => boolean = () => false,
): string {
  return resolveInside(path, (link) => {
    if (isHidden(link)) return undefined;
    const at = locate(layers, link);
    return at !== undefined && lstatIfExists(at)?.isSymbolicLink() ? readlinkSync(at) : undefined;
  });
}

/**
 * Reads a short text file of an image, such as /etc/passwd. Returns undefined unless it is a
 * regular file, since reading a FIFO would block forever.
 * @throws Error if the file has more than `maxBytes` bytes
 */
export function readTextIn(
  layers: readonly string[],
  path: string,
  maxBytes: number,
): string | undefined {
  const file = locate(layers, resolveIn(layers, path));
  if (file === undefined) return undefined;
  const stats = lstatIfExists(file);
  if (!stats?.isFile()) return undefined;
  if (stats.size > maxBytes) {
    throw new Error(`${path} of the image has ${stats.size} bytes, more than ${maxBytes}`);
  }
  return readFileSync(file, "utf8");
}

/** Lists a directory in the merged view of the stack. */
export function namesIn(layers: readonly string[], dir: string): string[] {
  const parts = dir.split("/").filter((part) => part !== "");
  const shown = new Map<string, boolean>();
  for (const layer of layers) {
    const at = lookUp(layer, parts);
    if (at === undefined) continue;
    if (at === "hidden" || !lstatIfExists(encodePath(at))?.isDirectory()) break;
    for (const name of readNames(at)) {
      if (!shown.has(name)) shown.set(name, !isWhiteout(lstatSync(encodePath(join(at, name)))));
    }
  }
  return [...shown].filter(([, visible]) => visible).map(([name]) => name);
}

/**
 * Fills `target` with a layer of whiteouts that hides the lower layers' contents of the given
 * directories. overlayfs can also mark a directory as opaque, but that needs an extended attribute,
 * which Node can't set and not every file system supports. Returns whether there was anything to
 * hide.
 */
export function maskDirectories(
  below: readonly string[],
  dirs: readonly string[],
  target: string,
  whiteout: (path: string) => void,
): boolean {
  let any = false;
  for (const dir of dirs) {
    const names = namesIn(below, dir);
    if (names.length === 0) continue;
    any = true;
    mkdirSync(join(target, dir), { recursive: true });
    for (const name of names) {
      if (!lstatIfExists(join(target, dir, name))) whiteout(join(target, dir, name));
    }
  }
  return any;
}
