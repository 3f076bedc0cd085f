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

/**
 * Returns those of `points` that must become slave mounts (`mount --make-rslave`) before all of `points` are unmounted. A bind mount of
 * a shared mount gets copies of what is later mounted in its source, and unmounting such a copy unmounts the original, too
 * (mount_namespaces(7)).
 */
export function mountsThatPropagate(points: readonly string[]): string[] {
  if (points.length === 0) return [];
  const own = new Set(points);
  const table = mountTable();
  const parents = new Set(table.map(({ parent }) => parent));
  const groupsOutside = new Set(table.flatMap(({ point, peerGroup }) => (own.has(point) ? [] : (peerGroup ?? []))));
  const propagates = ({ id, peerGroup }: Mount) => parents.has(id) && peerGroup !== undefined && groupsOutside.has(peerGroup);
  return table.filter((mount) => own.has(mount.point) && propagates(mount)).map(({ point }) => point);
}

interface Mount {
  id: string;
  parent: string;
  point: string;
  /** Such as "shared:5". Mounts and unmounts propagate between the mounts of a group. */
  peerGroup: string | undefined;
}

const mountPoints = (): string[] => mountTable().map(({ point }) => point);

function mountTable(): Mount[] {
  const lines = readFileSync("/proc/self/mountinfo", "utf8").split("\n").filter(Boolean);
  return lines.map((line) => {
    const [id = "", parent = "", , , escaped = "", ...rest] = line.slice(0, line.indexOf(" - ")).split(" ");
    // The kernel escapes spaces, tabs, newlines and backslashes as octal numbers, such as "\040".
    const point = escaped.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
    return { id, parent, point, peerGroup: rest.find((field) => field.startsWith("shared:")) };
  });
}
