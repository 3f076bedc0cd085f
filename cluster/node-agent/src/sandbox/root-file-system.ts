// A node's root file system. All processes of a node share the mount namespace of its process 1,
// whose root is the node's directory. Invariants:
// 1. The host's files are only there if the configuration mounts them.
// 2. Only mounts in the kubelet's directory propagate to the host. Docker and the agent need those.
//    Deleting the node's directory on the host therefore reaches no other mount of the node.
// 3. Mount points are looked up inside the new root, so a symlink of the node can't lead out of it.

import { fstatSync, lstatSync, mkdirSync, statSync, symlinkSync } from "node:fs";
import { join, relative } from "node:path";
import { errorMessage, hasErrorCode, type Logger } from "@flotilla/base";
import {
  changeRoot,
  detachMount,
  inMountNamespace,
  inNewMountNamespace,
  MS,
  mount,
  mountOverlay,
  pivotRoot,
  remountReadOnly,
} from "@flotilla/linux/mounts.ts";
import { inUserNamespace } from "@flotilla/process/proc.ts";
import type { BaseDirectory, NodePaths, RootFileSystem } from "@flotilla/rpc/node";
import { makeNodeDirectory } from "@flotilla/supervisor";
import { cloneDevices, cloneSys, mountDev, mountIdentity, protectProc } from "./kernel-files.ts";
import { attach, type Tree, Trees } from "./trees.ts";

/** The top-level directories of the Filesystem Hierarchy Standard that no base directory provides. */
const DIRECTORIES = {
  "/etc": 0o755,
  "/home": 0o755,
  "/mnt": 0o755,
  "/opt": 0o755,
  "/root": 0o700,
  "/srv": 0o755,
  "/tmp": 0o1777,
  "/var/tmp": 0o1777,
};
/** Where the new root is attached before it replaces the old one. Every root has this directory. */
const STAGE = "/dev";
/** The work directories of the overlays. Snapshots leave /run alone. */
const OVERLAY_WORK = "run/overlay";

export interface RootSource {
  paths: Pick<NodePaths, "root" | "kubelet">;
  config: RootFileSystem;
}

export interface NodeRoot extends RootSource {
  /** The pid of the node's process 1. */
  initPid: number;
  /** Whether that process has mounted the /proc of a PID namespace that this one isn't in. */
  hasOwnProc: boolean;
}

/**
 * Replaces the root of the node's mount namespace in one step.
 * @throws Error that names the mount which has failed. The old root then stays
 */
export function mountRoot(node: NodeRoot, log: Logger): void {
  const { paths, config, hasOwnProc } = node;
  const isRootless = inUserNamespace();
  using trees = new Trees();

  const { root, mounts, devices, proc } = inNewMountNamespace(() => {
    // It is cloned while this namespace's mounts are still peers of the agent's.
    const kubelet = trees.clone(paths.kubelet, `/${relative(paths.root, paths.kubelet)}`);
    mount("", "/", "", MS.REC | MS.SLAVE);
    return {
      root: trees.clone(paths.root, STAGE, { recursive: false }),
      devices: isRootless ? cloneDevices(trees) : undefined,
      proc: trees.clone("/proc", "/proc"),
      mounts: {
        system: [
          ...config.base.map((base) => cloneBase(trees, paths.root, base, log)),
          ...cloneSys(trees, paths.root, config.writableCgroup),
          kubelet,
        ],
        configured: config.mounts.map(({ source, target, readOnly }) =>
          trees.clone(source, target, { readOnly }),
        ),
      },
    };
  });

  const namespace = getNamespaceFile(node.initPid);
  const ownProc = inMountNamespace(namespace, () => {
    mount("", "/", "", MS.REC | MS.SLAVE);
    const cloned = hasOwnProc ? trees.clone("/proc", "/proc") : proc;
    attach(root);
    return cloned;
  });

  try {
    inMountNamespace(namespace, () => {
      changeRoot(STAGE);
      createSkeleton(config);
      for (const tree of [ownProc, ...mounts.system]) attach(tree);
      mountDev(devices);
      protectProc();
      mountConfigured(config, mounts.configured);
    });
  } catch (error) {
    inMountNamespace(namespace, () => detachMount(STAGE));
    throw error;
  }

  inMountNamespace(namespace, () => {
    pivotRoot(STAGE);
    // As systemd does at boot, so that pods get mount propagation at any path.
    mount("", "/", "", MS.REC | MS.SHARED);
  });
}

/** Releases the volumes of a node whose mount namespace outlasts a power failure. */
export function unmountVolumes({ paths, initPid }: NodeRoot): void {
  const kubelet = `/${relative(paths.root, paths.kubelet)}`;
  inMountNamespace(getNamespaceFile(initPid), () => {
    try {
      mount("", kubelet, "", MS.REC | MS.SLAVE);
      detachMount(kubelet);
    } catch (error) {
      // A user of the node has unmounted it.
      if (!hasErrorCode(error, "EINVAL", "ENOENT")) throw error;
    }
  });
}

const getNamespaceFile = (pid: number): string => `/proc/${pid}/ns/mnt`;

/**
 * The overlay hides its own writable layer, so on the host, the node's directory has the files that
 * the node has changed at their usual paths.
 */
function cloneBase(trees: Trees, root: string, { path, layers }: BaseDirectory, log: Logger): Tree {
  const writable = {
    upper: root + path,
    work: join(root, OVERLAY_WORK, path.slice(1).replaceAll("/", "-")),
  };
  try {
    for (const directory of Object.values(writable)) makeNodeDirectory(root, directory);
    // Without an index, the layer isn't tied to the inodes of the base, and can be restored.
    const options = ["index=off", ...(inUserNamespace() ? ["userxattr"] : [])];
    try {
      mountOverlay(writable.upper, layers, writable, options);
    } catch (error) {
      // Some file systems, such as a container's own overlay, can't hold a writable layer. The node
      // still needs the layer with its tools.
      if (!hasErrorCode(error, "EINVAL") || layers.length < 2) throw error;
      mountOverlay(writable.upper, layers, undefined, options);
      log.warn("a directory is read-only, because it can't have a writable layer", { path });
    }
    return trees.clone(writable.upper, path);
  } catch (error) {
    log.warn("a directory is read-only, because it can't be an overlay", {
      path,
      reason: errorMessage(error),
    });
    return trees.clone(path, path, { readOnly: true });
  }
}

function createSkeleton({ links }: RootFileSystem): void {
  const isMissing = (path: string) => !lstatSync(path, { throwIfNoEntry: false });
  const umask = process.umask(0);
  try {
    for (const [path, mode] of Object.entries(DIRECTORIES))
      if (isMissing(path)) mkdirSync(path, { mode });
    for (const [path, target] of Object.entries(links))
      if (isMissing(path)) symlinkSync(target, path);
  } finally {
    process.umask(umask);
  }
}

function mountConfigured({ volatileDirectories }: RootFileSystem, trees: readonly Tree[]): void {
  for (const directory of volatileDirectories) {
    mkdirSync(directory, { recursive: true });
    mount("tmpfs", directory, "tmpfs", MS.NOSUID | MS.NODEV, "mode=755");
  }
  if (volatileDirectories[0]) mountIdentity(volatileDirectories[0]);

  // One in the kubelet's directory has reached the host, and is still there from the last boot.
  for (const tree of trees) if (!isAttached(tree)) attach(tree);

  for (const directory of volatileDirectories) remountReadOnly(directory);
}

function isAttached({ descriptor, target }: Tree): boolean {
  const source = fstatSync(descriptor);
  const found = statSync(target, { throwIfNoEntry: false });
  return found?.dev === source.dev && found.ino === source.ino;
}
