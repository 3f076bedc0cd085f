import { readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";

/**
 * Returns the mount points at and below `path` in this mount namespace, oldest first and without symlinks. A path with several
 * mounts occurs once for each. `path` itself is never accessed, so an unresponsive NFS server can't block this.
 * @throws Error if the mount table can't be read, which must never be mistaken for "nothing is mounted"
 */
export function mountsIn(path: string): string[] {
  const real = withRealParent(path);
  return real === undefined ? [] : mountPoints().filter((point) => point === real || point.startsWith(`${real}/`));
}

/** Returns how many mounts are stacked at exactly this path. Unlike a comparison of device numbers, this also finds bind mounts. */
export function countMountsAt(path: string): number {
  const real = withRealParent(path);
  return mountPoints().filter((point) => point === real).length;
}

/** Call this before a recursive delete, which would otherwise delete the contents of a mounted volume. @throws Error */
export function assertNoMountsIn(path: string): void {
  const left = mountsIn(path);
  if (left.length > 0) throw new Error(`still mounted: ${left.join(", ")}`);
}

/** The kernel lists paths without symlinks. Returns undefined if the parent doesn't exist. */
const withRealParent = (path: string): string | undefined =>
  unlessErrorCode(["ENOENT", "ENOTDIR"], () => join(realpathSync.native(dirname(path)), basename(path)));

function mountPoints(): string[] {
  const lines = readFileSync("/proc/self/mounts", "utf8").split("\n").filter(Boolean);
  // The kernel escapes spaces, tabs, newlines and backslashes as octal numbers, such as "\040".
  return lines.map((line) =>
    line.split(" ")[1]!.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8))),
  );
}
