import { existsSync, lstatSync, mkdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { normalize } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { criErrors, getRootfsLayers, isNodeRootfs } from "@flotilla/cri";
import { mountFlags } from "@flotilla/linux/mounts.ts";
import { locate, resolveIn } from "@flotilla/oci/stack.ts";
import { findMount, mountTable } from "@flotilla/process/mount-table.ts";
import { type Mount, MountPropagation } from "@flotilla/rpc/cri";
import type { PlannedMount } from "./image-volumes.ts";
import type { Volume } from "./spec/input.ts";
import type { ContainerRecord } from "./state.ts";

function normalizePath(path: string): string {
  return normalize(path).replace(/(.)\/$/, "$1");
}

/**
 * Files under /proc that a volume may replace, as in runc. The rest must come from the kernel:
 * applications trust it, and some of it is masked.
 */
const REPLACEABLE = [
  "cpuinfo",
  "diskstats",
  "loadavg",
  "meminfo",
  "net/dev",
  "slabinfo",
  "stat",
  "swaps",
  "uptime",
].map((name) => `/proc/${name}`);

/**
 * Files that the kubelet manages for each container. The node has such files too, so a container
 * may use those instead.
 */
export const MANAGED = ["/etc/hosts", "/dev/termination-log"];

/**
 * Returns whether every mount maps a node path to itself, so that the container needs no separate
 * rootfs.
 */
export function isIdentity(mounts: Mount[]): boolean {
  return mounts.every(
    (m) =>
      normalizePath(m.containerPath) === normalizePath(m.hostPath) ||
      MANAGED.includes(m.containerPath),
  );
}

/**
 * Returns whether a container runs in the node's file system and network, as the cluster's
 * components do.
 */
export function isPlain({ config, image }: ContainerRecord, hostNetwork: boolean): boolean {
  return (
    hostNetwork &&
    isNodeRootfs(getRootfsLayers(image)) &&
    isIdentity(config.mounts) &&
    !config.linux?.securityContext?.readonlyRootfs
  );
}

/**
 * Returns a container's volumes, outer ones before inner ones.
 * @param tree the image's layer directories, topmost first
 * @param nodev whether device files in them must be unusable
 * @throws CriError if a volume doesn't exist, or can't be where the pod wants it
 */
export function planVolumes(
  tree: readonly string[],
  mounts: readonly PlannedMount[],
  nodev: boolean,
): Volume[] {
  for (const path of ["/proc", "/sys", "/dev"]) rejectSymlink(tree, path);

  const getDepth = (mount: PlannedMount) => resolveIn(tree, mount.containerPath).split("/").length;
  const ordered = mounts
    .map((mount) => ({ mount, depth: getDepth(mount) }))
    .sort((a, b) => a.depth - b.depth);

  const planned: Volume[] = [];
  for (const { mount } of ordered) {
    // As in Docker and containerd, a hostPath that doesn't exist is created as an empty directory.
    if (!mount.backingPath && !mount.noSymlinks) mkdirIfMissing(mount.hostPath);
    const source = stat(mount.backingPath ?? mount.hostPath);
    if (!source) {
      throw criErrors.failed(
        `mount ${mount.containerPath}`,
        `stat ${mount.hostPath}: no such file or directory`,
      );
    }

    // What an outer volume covers doesn't count. crun follows the volume's own links, within the
    // container's root.
    const at = resolveIn(tree, mount.containerPath, (path) =>
      planned.some((outer) => `${path}/`.startsWith(`${outer.at}/`)),
    );
    if (at === "/") throw criErrors.invalid("a volume cannot be mounted at /");
    if (`${at}/`.startsWith("/proc/") && !REPLACEABLE.includes(at)) {
      throw criErrors.failed(
        `mount ${mount.hostPath}`,
        `"${at}" cannot be mounted because it is inside /proc`,
      );
    }
    if (mount.propagation === MountPropagation.PROPAGATION_BIDIRECTIONAL) requireShared(mount);

    planned.push({
      at,
      source: mount.hostPath,
      isFile: !source.isDirectory(),
      readonly: mount.readonly,
      // A subPath may be a device file that another container has created in the volume.
      nodev:
        nodev &&
        (mount.noSymlinks === true ||
          mount.image !== undefined ||
          !(source.isCharacterDevice() || source.isBlockDevice())),
      inherited: mount.backingPath ? [] : mountFlags(mount.hostPath),
      noSymlinks: mount.noSymlinks ?? false,
      idMapped:
        mount.uidMappings.length > 0 ||
        (mount.image !== undefined && mount.backingPath === mount.hostPath),
      propagation: mount.propagation,
    });
  }

  return planned;
}

function requireShared({ hostPath, containerPath }: Mount): void {
  const point = findMount(
    mountTable(readFileSync("/proc/self/mountinfo", "utf8")),
    realpathSync(hostPath),
  );
  if (point && !point.shared) {
    throw criErrors.failed(
      `mount ${containerPath}`,
      `path "${hostPath}" is mounted on "${point.path}" but it is not a shared mount`,
    );
  }
}

function mkdirIfMissing(path: string): void {
  try {
    if (!existsSync(path)) mkdirSync(path, { recursive: true, mode: 0o755 });
  } catch {
    // The mount then fails because the path doesn't exist.
  }
}

/**
 * Rejects an image with a symlink where a kernel file system is mounted. The mount would end up
 * outside the container's root.
 */
function rejectSymlink(tree: readonly string[], path: string): void {
  const at = locate(tree, path);
  if (at !== undefined && lstatSync(at).isSymbolicLink()) {
    throw criErrors.invalid(`the image has a symlink at ${path}`);
  }
}

function stat(path: string) {
  // Without root, some paths of the host are inaccessible.
  return unlessErrorCode(["ENOENT", "ENOTDIR", "ELOOP", "EACCES"], () => statSync(path));
}
