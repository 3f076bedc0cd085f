import { readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { hasAtLeast, unlessErrorCode } from "@flotilla/base";

/** A line of /proc/PID/mountinfo (proc(5)). */
export interface MountPoint {
  id: string;
  /** The ID of the parent mount. */
  parent: string;
  path: string;
  /**
   * The mount's peer group, such as "shared:5". Mounts and unmounts propagate between the mounts of
   * a peer group.
   */
  peerGroup: string | undefined;
  /**
   * Whether later mounts of the host below this one become visible here. It has to be a shared
   * mount, or the slave of one.
   */
  propagates: boolean;
  /** Whether mounts below this one appear in all its copies, and the other way round. */
  shared: boolean;
  /** The options of this mount point, such as "ro" and "nodev". */
  options: string[];
  /** What is mounted, such as "/dev/loop3" or "tmpfs". */
  source: string;
}

export function mountTable(mountinfo: string): MountPoint[] {
  return mountinfo
    .split("\n")
    .map((line) => line.split(" "))
    .filter((fields) => hasAtLeast(fields, 6))
    .map((fields) => ({ fields, propagation: fields.slice(6, fields.indexOf("-", 6)) }))
    .map(({ fields, propagation }) => ({
      id: fields[0],
      parent: fields[1],
      peerGroup: propagation.find((field) => field.startsWith("shared:")),
      // The kernel escapes spaces and other special characters in octal, such as "\040".
      path: fields[4].replaceAll(/\\([0-7]{3})/g, (_, octal: string) =>
        String.fromCharCode(Number.parseInt(octal, 8)),
      ),
      options: fields[5].split(","),
      source: fields[fields.indexOf("-", 6) + 2] ?? "",
      propagates: propagation.some((field) => /^(shared|master):/.test(field)),
      shared: propagation.some((field) => field.startsWith("shared:")),
    }));
}

export const mountPoints = (mountinfo: string): string[] =>
  mountTable(mountinfo).map(({ path }) => path);

/**
 * Returns the deepest mount that contains `path`. Of several at the same mount point, the last one
 * wins.
 */
export function findMount(table: readonly MountPoint[], path: string): MountPoint | undefined {
  const above = table.filter(
    (mount) => path === mount.path || path.startsWith(mount.path === "/" ? "/" : `${mount.path}/`),
  );
  return above.reduce<MountPoint | undefined>(
    (best, mount) => (best && best.path.length > mount.path.length ? best : mount),
    undefined,
  );
}

/** Returns the mounts in this process's mount namespace, oldest first. */
export const ownMountTable = (): MountPoint[] =>
  mountTable(readFileSync("/proc/self/mountinfo", "utf8"));

/** Returns the mount points in this process's mount namespace, oldest first. */
export const ownMountPoints = (): string[] => ownMountTable().map(({ path }) => path);

/**
 * Returns the mount points at and below `path` in this mount namespace, oldest first and without
 * symlinks. A path with several mounts occurs once for each. `path` itself is never accessed, so an
 * unresponsive NFS server can't block this.
 * @throws Error if the mount table can't be read, which must never be mistaken for "nothing is
 *   mounted"
 */
export function mountsIn(path: string): string[] {
  const real = withRealParent(path);
  return real === undefined
    ? []
    : ownMountPoints().filter((point) => point === real || point.startsWith(`${real}/`));
}

/**
 * Returns how many mounts are stacked at exactly this path. Unlike a comparison of device numbers,
 * this also finds bind mounts.
 */
export function countMountsAt(path: string): number {
  const real = withRealParent(path);
  return ownMountPoints().filter((point) => point === real).length;
}

/**
 * Checks that nothing is mounted in a directory. Call this before a recursive delete, which would
 * otherwise delete the contents of a mounted volume.
 * @throws Error
 */
export function assertNoMountsIn(path: string): void {
  const left = mountsIn(path);
  if (left.length > 0) throw new Error(`still mounted: ${left.join(", ")}`);
}

/**
 * Resolves the symlinks in a path's parent, because the kernel lists paths without symlinks.
 * Returns undefined if the parent doesn't exist.
 */
const withRealParent = (path: string): string | undefined =>
  unlessErrorCode(["ENOENT", "ENOTDIR"], () =>
    join(realpathSync.native(dirname(path)), basename(path)),
  );

/**
 * Returns the mount points in `points` that must become slave mounts (`mount --make-rslave`) before
 * all of `points` are unmounted. A bind mount of a shared mount gets copies of what is later
 * mounted in its source, and unmounting such a copy unmounts the original, too
 * (mount_namespaces(7)).
 */
export function mountsThatPropagate(points: readonly string[]): string[] {
  if (points.length === 0) return [];
  const pointSet = new Set(points);
  const table = ownMountTable();
  const parents = new Set(table.map(({ parent }) => parent));
  const groupsOutside = new Set(
    table
      .filter(({ path }) => !pointSet.has(path))
      .map(({ peerGroup }) => peerGroup)
      .filter((peerGroup) => peerGroup !== undefined),
  );
  const propagates = ({ id, peerGroup }: MountPoint) =>
    parents.has(id) && peerGroup !== undefined && groupsOutside.has(peerGroup);
  return table
    .filter((mount) => pointSet.has(mount.path) && propagates(mount))
    .map(({ path }) => path);
}
