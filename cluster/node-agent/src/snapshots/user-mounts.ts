// File systems that users mount on a node, such as a loop device for a local PersistentVolume. They
// only exist in the node's mount namespace, so a snapshot has their mount points and their image
// files, but not what they show.

import { readFileSync } from "node:fs";
import { relative } from "node:path";
import { isWithin } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { run } from "@flotilla/process/command.ts";
import { findMount, type MountPoint, mountTable } from "@flotilla/process/mount-table.ts";
import type { Node } from "../node/node.ts";

const KERNEL_DIRECTORIES = ["/dev", "/proc", "/run", "/sys"];
const RUNTIME_DIRECTORIES = ["/var/lib/cri", "/var/lib/containerd"];

/**
 * Writes what is cached for the users' block devices to their image files. The node must be frozen
 * or off.
 * @param requiredDirectories relative to the node's root
 * @throws UsageError if one of those is on a user's mount, or contains a writable one
 */
export async function flushUserMounts(
  node: Pick<Node, "config" | "paths" | "sandbox">,
  requiredDirectories: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const init = node.sandbox.init();
  if (!init) return;
  const mounts = listUserMounts(node, readFileSync(`/proc/${init.pid}/mountinfo`, "utf8"));

  for (const directory of requiredDirectories) {
    const mount =
      findMount(mounts, `/${directory}`) ??
      mounts.find((each) => isWritable(each) && isWithin(each.path, `/${directory}`));
    if (!mount) continue;
    throw new UsageError(
      `a PersistentVolume is on the file system that is mounted at ${mount.path}, and snapshots lack such mounts`,
    );
  }

  const paths = mounts
    .filter(({ source }) => /^\/dev\/(loop|mapper\/|dm-)/.test(source))
    .map(({ path }) => `/proc/${init.pid}/root${path}`);
  if (paths.length > 0) await run(["sync", "--file-system", ...paths], { signal });
}

function listUserMounts(
  { config, paths }: Pick<Node, "config" | "paths">,
  mountinfo: string,
): MountPoint[] {
  const { base = [], mounts = [] } = config.rootFileSystem ?? {};
  const own = [
    ...KERNEL_DIRECTORIES,
    ...RUNTIME_DIRECTORIES,
    `/${relative(paths.root, paths.kubelet)}`,
    ...mounts.map(({ target }) => target),
  ];

  // A base directory such as /usr consists of overlays and of read-only mounts from the host.
  const isPartOfBase = (mount: MountPoint) =>
    base.some(({ path }) => isWithin(mount.path, path)) &&
    (mount.source === "overlay" || !isWritable(mount));

  return mountTable(mountinfo)
    .filter(({ path }) => path !== "/" && !own.some((directory) => isWithin(path, directory)))
    .filter((mount) => !isPartOfBase(mount));
}

const isWritable = ({ options }: MountPoint): boolean => options.includes("rw");
