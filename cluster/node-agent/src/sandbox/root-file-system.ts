// A node's root file system. All processes of a node share the mount namespace of its process 1,
// whose root is the node's directory. Invariants:
// 1. The host's files are only there if the configuration mounts them.
// 2. Only mounts in the kubelet's directory propagate to the host. Docker and the agent need those.
//    Deleting the node's directory on the host therefore reaches no other mount of the node.
// 3. Mount points are looked up inside the new root, so a symlink of the node can't lead out of it.

import {
  constants,
  copyFileSync,
  existsSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { join, relative } from "node:path";
import { errorMessage, hasErrorCode, type Logger } from "@flotilla/base";
import type { LoopRange } from "@flotilla/linux/loop-range.ts";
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
import { attach, CLONES_READ_ONLY, type Tree, Trees } from "./trees.ts";

/**
 * The top-level directories of the Filesystem Hierarchy Standard that no base directory provides.
 */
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
  /**
   * Whether the node's process 1 has mounted the /proc of a PID namespace that the agent isn't in.
   */
  hasOwnProc: boolean;
  /** The node's loop devices, if it has any. */
  loopRange: LoopRange | undefined;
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
          ...config.base.flatMap((base) => cloneBase(trees, paths.root, base, log)),
          ...cloneSys(trees, paths.root, config.writableCgroup),
          kubelet,
        ],
        configured: config.mounts.map(({ source, target, readOnly, throughOverlay }, index) => {
          const path = throughOverlay ? mountView(paths.root, source, index) : source;
          return trees.clone(path, target, { readOnly });
        }),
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
      node.loopRange?.createFiles();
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
 * Returns the trees of a base directory, outer ones first. In a user namespace, a directory can't
 * be an overlay's layer if the host has a mount below it, as WSL 2 has in /usr/lib. It is then
 * read-only, and if the node's tools belong below it, its subdirectories become the overlays.
 * @throws Error if the node would lack its tools
 */
function cloneBase(trees: Trees, root: string, base: BaseDirectory, log: Logger): Tree[] {
  const { path, layers } = base;
  try {
    return [trees.clone(mountBase(root, base, log), path)];
  } catch (error) {
    const reason = errorMessage(error);
    const tools = layers.slice(0, -1).flatMap(listEntries);
    // On an older kernel, the node could write to the host's mounts below the directory.
    const canSplit = CLONES_READ_ONLY && tools.every((entry) => entry.isDirectory());
    if (tools.length > 0 && !canSplit) {
      throw new Error(
        `could not mount an overlay with the node's tools at ${path} (${reason}). Without root, that needs Linux 5.11, and nothing may be mounted below ${path}`,
        { cause: error },
      );
    }
    log.warn("a directory is read-only, because it can't be an overlay", { path, reason });

    const parts = tools.length > 0 ? listSubdirectories(base) : [];
    return [
      trees.clone(getHostDirectory(base), path, { readOnly: true }),
      ...parts.flatMap((part) => cloneBase(trees, root, part, log)),
    ];
  }
}

/** Returns a base directory's lowest layer, which is the host's directory. */
const getHostDirectory = ({ layers }: BaseDirectory): string => layers.at(-1)!;

const listEntries = (directory: string) => readdirSync(directory, { withFileTypes: true });

const listSubdirectories = ({ path, layers }: BaseDirectory): BaseDirectory[] =>
  listEntries(getHostDirectory({ path, layers }))
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => ({
      path: join(path, name),
      layers: layers.map((layer) => join(layer, name)).filter(existsSync),
    }));

/**
 * Mounts a base directory's overlay, and returns its mount point. It hides its own writable layer,
 * so on the host, the node's directory has the files that the node has changed at their usual
 * paths.
 */
function mountBase(root: string, base: BaseDirectory, log: Logger): string {
  const { path, layers } = base;
  const writable = {
    upper: root + path,
    work: join(root, OVERLAY_WORK, path.slice(1).replaceAll("/", "-")),
  };
  for (const directory of Object.values(writable)) makeNodeDirectory(root, directory);

  // Without an index, the layer isn't tied to the inodes of the base, and can be restored.
  const options = ["index=off", ...(inUserNamespace() ? ["userxattr"] : [])];
  try {
    mountOverlay(writable.upper, layers, writable, options);
  } catch (error) {
    // Some file systems, such as a container's own overlay, can't hold a writable layer.
    if (!hasErrorCode(error, "EINVAL")) throw error;

    if (base.mustBeWritable) {
      for (const layer of layers) copyMissingFiles(layer, writable.upper);
    } else if (layers.length > 1) {
      // The node still needs the layer with its tools.
      mountOverlay(writable.upper, layers, undefined, options);
      log.warn("a directory is read-only, because it can't have a writable layer", { path });
    } else {
      throw error;
    }
  }
  return writable.upper;
}

/** Copies a directory's files, but replaces nothing, and follows no symlink in the destination. */
function copyMissingFiles(source: string, destination: string): void {
  for (const name of readdirSync(source)) {
    if (!statSync(join(source, name), { throwIfNoEntry: false })?.isFile()) continue;
    try {
      copyFileSync(join(source, name), join(destination, name), constants.COPYFILE_EXCL);
    } catch (error) {
      if (!hasErrorCode(error, "EEXIST")) throw error;
    }
  }
}

/**
 * Mounts a read-only overlay of a directory, and returns its mount point. The kernel finds the peer
 * of a socket or a named pipe by its inode, and an overlay has inodes of its own.
 */
function mountView(root: string, source: string, index: number): string {
  // An overlay without a writable layer needs two others, so the second one is empty.
  const view = join(root, OVERLAY_WORK, `view-${index}`);
  makeNodeDirectory(root, view);
  mount("tmpfs", view, "tmpfs", MS.RDONLY);
  mountOverlay(view, [source, view], undefined, inUserNamespace() ? ["userxattr"] : []);
  return view;
}

function createSkeleton({ links }: RootFileSystem): void {
  const isMissing = (path: string) => !lstatSync(path, { throwIfNoEntry: false });
  const umask = process.umask(0);
  try {
    for (const [path, mode] of Object.entries(DIRECTORIES)) {
      if (isMissing(path)) mkdirSync(path, { mode });
    }
    for (const [path, target] of Object.entries(links)) {
      if (isMissing(path)) symlinkSync(target, path);
    }
  } finally {
    process.umask(umask);
  }
}

function mountConfigured(config: RootFileSystem, trees: readonly Tree[]): void {
  const { volatileDirectories, temporaryDirectories } = config;
  for (const directory of [...volatileDirectories, ...temporaryDirectories]) {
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
