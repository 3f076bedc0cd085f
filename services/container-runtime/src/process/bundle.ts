// A container's OCI bundle: its config.json, its root file system, and everything else that
// config.json refers to.
//
// All of it is mounted in a mount namespace that only crun and its monitor are in. Nothing appears
// on the node, and nothing has to be unmounted: the mounts disappear with these processes, however
// they exit.
import {
  chmodSync,
  chownSync,
  closeSync,
  constants,
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { criErrors, isNodeRootfs, PAUSE_COMMAND } from "@flotilla/cri";
import {
  attachTree,
  bindMount,
  cloneTree,
  kernelAtLeast,
  MS,
  mount,
  mountFlags,
  mountOverlay,
} from "@flotilla/linux/mounts.ts";
import { mknod } from "@flotilla/linux/syscalls.ts";
import { ownMountPoints } from "@flotilla/process/mount-table.ts";
import { MountPropagation } from "@flotilla/rpc/cri";
import { bindTree } from "./bind-tree.ts";
import type { Overlay } from "./image-volumes.ts";
import type { IdRange, Volume } from "./spec/input.ts";
import { BUNDLE, DEVICES, type SharedNamespace } from "./spec/input.ts";
import type { Spec } from "./spec/types.ts";

/**
 * The size limit of the writable layer over the node's own file system. That layer is in memory,
 * since the state directory is part of the lower layer.
 */
const MAX_UPPER_BYTES = 512 * 1024 * 1024;
const CGROUPS = "/sys/fs/cgroup";
/** Matches the mount points that may have a node's programs. A host has Flotilla's in /var/lib. */
const PROGRAM_DIRECTORY =
  /^\/(bin|etc|lib\w*|opt\/(busybox|flotilla)|sbin|usr)(\/|$)|^\/var(\/lib(\/flotilla)?)?$/;

export interface BundlePlan {
  /** The container's state directory. Its path has no symlinks. */
  dir: string;
  spec: Spec;
  /** The image's layer directories, topmost first. */
  tree: readonly string[];
  /**
   * Whether the root is an overlay. If not, the image's files are in `<dir>/root` already, or "/"
   * is bound there entry by entry.
   */
  overlay: boolean;
  /** Images mounted by `volumes`. */
  overlays: readonly Overlay[];
  /**
   * Directories to create in the root file system, for the image's own volumes and the working
   * directory. These paths have no symlinks.
   */
  directories: readonly string[];
  volumes: readonly Volume[];
  /** The namespaces to join. `path` is /proc/PID/ns/<kind>. */
  namespaces: readonly { kind: SharedNamespace; path: string }[];
  /** The ID mapping, if the pod has a user namespace. */
  ids: IdRange | undefined;
  inUserNamespace: boolean;
}

export const getBundlePath = (dir: string): string => `${dir}/bundle`;

/**
 * Returns the container's own /dev/null. crun changes the owner of a process's stdin, stdout and
 * stderr, so they must never be the node's.
 */
export const getNullDevice = (dir: string): string =>
  `${getBundlePath(dir)}/${BUNDLE.device("null")}`;

/**
 * Makes a bundle. It must run in a new mount namespace.
 * @throws CriError
 */
export function mountBundle(plan: BundlePlan): void {
  const descriptors: number[] = [];

  const keep = (descriptor: number) => {
    descriptors.push(descriptor);
    return descriptor;
  };

  try {
    const users = plan.namespaces.find(({ kind }) => kind === "user");
    const userNamespace = users && keep(openSync(users.path, "r"));
    const clone = (volume: Volume) => keep(cloneVolume(volume, userNamespace));

    // A volume with bidirectional propagation is cloned while this namespace's mounts are still
    // peers of the node's.
    const shared = plan.volumes.map((volume) =>
      volume.propagation === MountPropagation.PROPAGATION_BIDIRECTIONAL ? clone(volume) : undefined,
    );
    mount("", "/", "", MS.REC | MS.SLAVE);
    mountRoot(plan, userNamespace);

    const bundle = getBundlePath(plan.dir);
    for (const [i, volume] of plan.volumes.entries()) {
      attachTree(
        shared[i] ?? clone(volume),
        mountPoint(join(bundle, BUNDLE.volume(i)), { isFile: volume.isFile }),
      );
    }
    // crun may be in the node's PID namespace, where the pod's pause process can't be seen.
    for (const { kind, path } of plan.namespaces) {
      mount(path, mountPoint(join(bundle, BUNDLE.namespace(kind)), { isFile: true }), "", MS.BIND);
    }

    makeDevices(bundle, plan.inUserNamespace);
    finishBundle(bundle, plan.spec);
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor);
  }
}

/**
 * Makes the bundle of a pause container, whose root file system is in memory. It must run in a new
 * mount namespace.
 */
export function mountPauseBundle(
  dir: string,
  spec: Spec,
  binary: string,
  ids: IdRange | undefined,
): void {
  mount("", "/", "", MS.REC | MS.SLAVE);
  const bundle = mountBundleDirectory(dir);
  const rootfs = join(bundle, BUNDLE.rootfs);
  for (const directory of [rootfs, `${rootfs}/dev`]) {
    chmodSync(mountPoint(directory), 0o755);
    if (ids) chownSync(directory, ids.first, ids.first);
  }
  // crun 1.21 needs a mount point if it can't resolve the absolute path
  mount(rootfs, rootfs, "", MS.BIND);
  symlinkSync(binary, rootfs + PAUSE_COMMAND[0]);
  mount(binary, mountPoint(join(bundle, BUNDLE.volume(0)), { isFile: true }), "", MS.BIND);
  finishBundle(bundle, spec);
}

/**
 * Mounts a tmpfs for the bundle, and returns its path. The root of the pod's user namespace can't
 * enter the state directory. crun starts in the bundle, and uses relative paths.
 */
function mountBundleDirectory(dir: string): string {
  const bundle = mountPoint(getBundlePath(dir));
  mount("tmpfs", bundle, "tmpfs", MS.NOSUID | MS.NOEXEC, "mode=711");
  return bundle;
}

function finishBundle(bundle: string, spec: Spec): void {
  hideUnusableCgroups();
  unprotectProc();
  writeFileSync(`${bundle}/config.json`, JSON.stringify(spec), { mode: 0o600 });
}

function cloneVolume(
  { at, source, readonly, nodev, noSymlinks, idMapped }: Volume,
  userNamespace: number | undefined,
): number {
  // What is mounted inside of a read-only volume has to become read-only, too. Older kernels can't
  // do that, so it is left out there.
  const options = kernelAtLeast(5, 12)
    ? { recursive: true, readonly, nodev }
    : { recursive: !readonly };
  return describeFailure(`mount ${source} at ${at}${idMapped ? ` ${ID_MAPPED}` : ""}`, () =>
    cloneTree(source, {
      ...options,
      noSymlinks,
      userNamespace: idMapped ? userNamespace : undefined,
    }),
  );
}

const ID_MAPPED =
  "with the IDs of the pod's user namespace, which needs a file system such as ext4, xfs or btrfs";

/** Mounts the bundle's directory, the root file system in it, and the images of image volumes. */
function mountRoot(
  { dir, tree, overlay, overlays, directories, volumes, ids }: BundlePlan,
  userNamespace: number | undefined,
): void {
  const binds =
    !overlay && isNodeRootfs(tree)
      ? bindTree(
          `${dir}/root`,
          volumes.map(({ at }) => at),
        )
      : [];
  for (const { source, target } of binds) {
    describeFailure(`mount ${source}`, () => bindMount(source, target, { recursive: true }));
  }

  const bundle = mountBundleDirectory(dir);
  let layers = 0;

  const forPod = (layer: string) => {
    if (userNamespace === undefined) return layer;
    const target = mountPoint(`${bundle}/layer-${layers++}`);
    describeFailure(`mount the image ${ID_MAPPED}`, () =>
      bindMount(layer, target, { userNamespace }),
    );
    return target;
  };

  for (const { lower, at } of overlays) {
    describeFailure("mount the image of a volume", () => mountOverlay(at, lower.map(forPod)));
  }

  const rootfs = mountPoint(join(bundle, BUNDLE.rootfs));
  if (overlay) {
    const layer = mountPoint(`${dir}/layer`);
    if (isNodeRootfs(tree)) mount("tmpfs", layer, "tmpfs", 0, `mode=755,size=${MAX_UPPER_BYTES}`);
    const writable = makeWritableLayer(layer);
    if (ids) chownSync(writable.upper, ids.first, ids.first);

    const lower = tree.map(forPod);
    describeFailure("mount the image", () => mountOverlay(rootfs, lower, writable));
    if (isNodeRootfs(tree)) {
      mountPrograms(rootfs, layer, [...volumes.map(({ at }) => at), ...directories]);
    }
  } else {
    bindMount(`${dir}/root`, rootfs, { recursive: true });
  }

  for (const directory of directories) {
    const first = describeFailure(`create ${directory}`, () =>
      mkdirSync(rootfs + directory, { recursive: true }),
    );
    if (!first || !ids) continue;
    for (let path = rootfs + directory; path.startsWith(first); path = dirname(path)) {
      chownSync(path, ids.first, ids.first);
    }
  }
}

function makeWritableLayer(dir: string): { upper: string; work: string } {
  const upper = mountPoint(`${dir}/upper`);
  chmodSync(upper, 0o755);
  return { upper, work: mountPoint(`${dir}/work`) };
}

/**
 * Makes the node's programs available in a container's root. An overlay on the node's "/" lacks
 * what is mounted there, which may include its programs. These mounts are added read-only, or as
 * overlays of their own if something has to be created in them.
 * @param layer the directory of the container's writable layers
 * @param targets the paths that the container needs
 */
function mountPrograms(rootfs: string, layer: string, targets: readonly string[]): void {
  const points = [...new Set(ownMountPoints())].filter((path) => PROGRAM_DIRECTORY.test(path));
  const missing = targets.filter((target) => !existsSync(target));
  const isWritten = (path: string) => missing.some((target) => target.startsWith(`${path}/`));

  for (const [index, path] of points.toSorted().entries()) {
    const isIncluded = points.some((other) => path.startsWith(`${other}/`) && !isWritten(other));
    if (isIncluded) continue;

    describeFailure(`mount ${path}`, () => {
      // The kernel can't mount a file that was replaced outside of the node, as by ldconfig.
      if (isUnlinkedFile(path)) {
        copyFileSync(path, rootfs + path);
      } else if (isWritten(path)) {
        mountOverlay(rootfs + path, [path], makeWritableLayer(`${layer}/programs-${index}`));
      } else {
        bindMount(path, rootfs + path, { recursive: true, readonly: kernelAtLeast(5, 12) });
      }
    });
  }
}

function isUnlinkedFile(path: string): boolean {
  const stats = statSync(path);
  return stats.isFile() && stats.nlink === 0;
}

/**
 * Creates the bundle's device files. The container gets its own device files, so that it can't
 * change the owner or mode of the node's.
 */
function makeDevices(bundle: string, inUserNamespace: boolean): void {
  if (inUserNamespace) {
    bindMount("/dev/null", mountPoint(join(bundle, BUNDLE.device("null")), { isFile: true }), {
      readonly: kernelAtLeast(5, 12),
    });
    return;
  }
  for (const [name, [major, minor]] of Object.entries(DEVICES)) {
    const path = join(bundle, BUNDLE.device(name));
    mknod(path, constants.S_IFCHR, major, minor);
    chmodSync(path, 0o666);
  }
}

/**
 * Hides a cgroup layout that crun would reject. Even if it doesn't manage cgroups, crun refuses a
 * host with both versions of them, and one without any, as after `ip netns exec`.
 */
function hideUnusableCgroups(): void {
  if (existsSync(`${CGROUPS}/cgroup.controllers`)) return;
  const unusable = existsSync(`${CGROUPS}/memory`) ? `${CGROUPS}/unified` : CGROUPS;
  if (existsSync(unusable)) {
    mount("tmpfs", unusable, "tmpfs", MS.NOSUID | MS.NODEV | MS.NOEXEC, "mode=755");
  }
}

/**
 * Gives crun a fully writable /proc. A node that shares the host's kernel has read-only mounts in
 * /proc. crun needs one without them, to set a pod's sysctls, and to mount another in a user
 * namespace.
 */
function unprotectProc(): void {
  if (!mountFlags("/proc/sys/kernel").includes("ro")) return;
  // A runtime in somebody else's container may not be allowed to. crun then reports what fails.
  unlessErrorCode(["EPERM"], () =>
    mount("proc", "/proc", "proc", MS.NOSUID | MS.NODEV | MS.NOEXEC),
  );
}

function mountPoint(path: string, { isFile = false } = {}): string {
  if (isFile) {
    writeFileSync(path, "");
  } else {
    mkdirSync(path, { recursive: true });
  }
  return path;
}

function describeFailure<T>(what: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw criErrors.failed(
      "failed to create task for container",
      `${what}: ${(error as Error).message}`,
    );
  }
}
