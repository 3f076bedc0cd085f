import { existsSync, lstatSync, mkdirSync, readFileSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { dirname, normalize } from "node:path";
import { beforeFirst, isNonEmpty, unlessErrorCode } from "@flotilla/base";
import { criErrors, isNodeRootfs, rootfsLayersOf } from "@flotilla/cri";
import { locate, resolveIn } from "@flotilla/oci/stack.ts";
import { type MountPoint, mountOf, mountTable } from "@flotilla/process/mount-table.ts";
import { type Mount, MountPropagation } from "@flotilla/rpc/cri";
import { bindTree } from "./bind-tree.ts";
import { DEVICES } from "./devices.ts";
import type { Overlay, PlannedMount } from "./image-volumes.ts";
import { type KernelMount, MS, RESTRICTED_FLAGS, type RootPlan, type VolumeMount } from "./mount-plan.ts";
import { kernelAtLeast } from "./no-symlinks.ts";
import { stageOf } from "./root-steps.ts";
import type { ContainerRecord } from "./state.ts";
import { type IdRange, toNodeId } from "./user-namespace.ts";

function plainPath(path: string): string {
  return normalize(path).replace(/(.)\/$/, "$1");
}

export interface RootInput {
  dir: string;
  /** The image's layer directories, topmost first. */
  tree: readonly string[];
  /** The container's working directory. It is created if the image doesn't have it, as Docker does. */
  workdir: string;
  mounts: PlannedMount[];
  /** Images that the mounts bind from. */
  overlays: Overlay[];
  readonly: boolean;
  /** Whether the container mounts /proc itself, to see the processes of its own pid namespace. */
  ownProc: boolean;
  upper_bytes_max: number;
  /** Whether the root is an overlay. If not, the image's files are already in the root directory, or "/" is bound entry by entry. */
  overlay: boolean;
  inUserNamespace: boolean;
  hasOtherUsers: boolean;
  privileged: boolean;
  /** The container's cgroup directories, one per hierarchy. */
  cgroups: readonly string[];
  /** Whether the container uses the node's network or IPC namespace. */
  hostNetwork: boolean;
  hostIpc: boolean;
  /** The ID mapping, if the pod has a user namespace. */
  ids: IdRange | undefined;
}

/** Docker's size of /dev/shm. */
const SHM_BYTES = 64 * 1024 * 1024;
const CGROUPS = "/sys/fs/cgroup";

/**
 * Files under /proc that a volume may replace, as in runc. The rest must come from the kernel: applications trust it, and some of it is
 * masked.
 */
const REPLACEABLE = ["cpuinfo", "diskstats", "loadavg", "meminfo", "net/dev", "slabinfo", "stat", "swaps", "uptime"].map(
  (name) => `/proc/${name}`,
);

/** Files that the kubelet manages for each container. The node has such files too, so a container may use those instead. */
const MANAGED = ["/etc/hosts", "/dev/termination-log"];

/** Whether every mount maps a node path to itself, so that the container needs no separate rootfs. */
export function isIdentity(mounts: Mount[]): boolean {
  return mounts.every((m) => plainPath(m.containerPath) === plainPath(m.hostPath) || MANAGED.includes(m.containerPath));
}

/** Whether a container runs in the node's file system and network, as the cluster's components do. */
export function isPlain({ config, image }: ContainerRecord, hostNetwork: boolean): boolean {
  return hostNetwork && isNodeRootfs(rootfsLayersOf(image)) && isIdentity(config.mounts) && !config.linux?.securityContext?.readonlyRootfs;
}

/**
 * Plans the root file system of an isolated container: first the image's layers, then the kernel's file systems, then the
 * volumes, outer ones before inner ones. @throws CriError
 */
export function planRoot(input: RootInput): RootPlan {
  const { dir, tree } = input;
  for (const path of ["/proc", "/sys", "/dev"]) rejectSymlink(tree, path);
  // Root in a container may create device nodes. They must not be openable, since they would expose the node's disks. In a user namespace
  // they can't be created at all.
  const nodev = !input.privileged && !input.inUserNamespace;
  const volumes = planVolumes(input, nodev);
  const isProcFile = ({ at }: VolumeMount) => REPLACEABLE.includes(at);
  const plan = { volumes: volumes.filter((volume) => !isProcFile(volume)), procFiles: volumes.filter(isProcFile) };
  for (const [name, mounts] of [["volume", plan.volumes], ["proc", plan.procFiles]] as const) {
    for (const [i, { isFile }] of mounts.entries()) makeStage(stageOf(dir, name, i), isFile);
  } // biome-ignore format: a table
  const isBuilt = !input.overlay && isNodeRootfs(tree);
  return {
    ...plan,
    lower: input.overlay ? tree : [],
    binds: isBuilt
      ? bindTree(
          `${dir}/root`,
          volumes.map(({ at }) => at),
        )
      : [],
    upper: isNodeRootfs(tree) ? "tmpfs" : "disk",
    upper_bytes_max: input.upper_bytes_max,
    readonly: input.readonly && !isBuilt,
    nodev,
    directories: isNodeRootfs(tree) ? [] : [resolveIn(tree, input.workdir)],
    overlays: input.overlays,
    kernel: [...sysMounts(input), ...deviceMounts(input, nodev)],
    proc: input.ownProc
      ? { at: "/proc", type: "proc", source: "proc", flags: RESTRICTED_FLAGS, options: "" }
      : { at: "/proc", type: "bind", source: "/proc", flags: MS.REC, options: "" },
  };
}

/** @throws CriError if a volume doesn't exist, or can't be where the pod wants it */
function planVolumes({ tree, mounts }: RootInput, nodev: boolean): VolumeMount[] {
  const depthOf = (mount: PlannedMount) => resolveIn(tree, mount.containerPath).split("/").length;
  const ordered = mounts.map((mount) => ({ mount, depth: depthOf(mount) })).sort((a, b) => a.depth - b.depth);
  const table = mountTable(readFileSync("/proc/self/mountinfo", "utf8"));
  const planned: VolumeMount[] = [];
  for (const { mount } of ordered) {
    // As in Docker and containerd, a hostPath that doesn't exist is created as an empty directory.
    if (!mount.backingPath && !mount.noSymlinks) mkdirIfMissing(mount.hostPath);
    const source = stat(mount.backingPath ?? mount.hostPath);
    if (!source) throw criErrors.failed(`mount ${mount.containerPath}`, `stat ${mount.hostPath}: no such file or directory`);
    // What an outer volume covers doesn't count. The kernel follows the volume's own links when the container starts.
    const at = resolveIn(tree, mount.containerPath, (path) => planned.some((outer) => `${path}/`.startsWith(`${outer.at}/`)));
    if (at === "/") throw criErrors.invalid("a volume cannot be mounted at /");
    if (`${at}/`.startsWith("/proc/") && !REPLACEABLE.includes(at)) {
      throw criErrors.failed(`mount ${mount.hostPath}`, `"${at}" cannot be mounted because it is inside /proc`);
    }
    const shared = mount.propagation === MountPropagation.PROPAGATION_BIDIRECTIONAL;
    const point = shared ? mountOf(table, realpathSync(mount.hostPath)) : undefined;
    if (point && !point.shared) {
      const why = `path "${mount.hostPath}" is mounted on "${point.path}" but it is not a shared mount`;
      throw criErrors.failed(`mount ${mount.containerPath}`, why);
    }
    const isDevice = source.isCharacterDevice() || source.isBlockDevice();
    const flags = (mount.readonly ? MS.RDONLY : 0) | (nodev && !isDevice ? MS.NODEV : 0);
    planned.push({
      at,
      source: mount.hostPath,
      isFile: !source.isDirectory(),
      flags: flags && flags | flagsOf(table, mount.backingPath ?? mount.hostPath),
      // What is mounted inside of a read-only volume has to become read-only, too. Linux can do this since 5.12.
      recursive: !mount.readonly || kernelAtLeast(5, 12),
      noSymlinks: mount.noSymlinks ?? false,
      shared,
    });
  }
  return planned;
}

function mkdirIfMissing(path: string): void {
  try {
    if (!existsSync(path)) mkdirSync(path, { recursive: true, mode: 0o755 });
  } catch {
    // The mount then fails because the path doesn't exist.
  }
}

/** Returns the restrictive flags of the mount that contains a path. In a user namespace they are locked, so a bind mount must keep them. */
function flagsOf(table: readonly MountPoint[], path: string): number {
  const { options = [] } = mountOf(table, realpathSync(path)) ?? {};
  const flags = { ro: MS.RDONLY, nosuid: MS.NOSUID, nodev: MS.NODEV, noexec: MS.NOEXEC };
  return Object.entries(flags).reduce((all, [name, flag]) => (options.includes(name) ? all | flag : all), 0);
}

function makeStage(path: string, isFile: boolean): void {
  mkdirSync(isFile ? dirname(path) : path, { recursive: true });
  if (isFile) writeFileSync(path, "");
}

function deviceMounts({ dir, hasOtherUsers, hostIpc, ids }: RootInput, nodev: boolean): KernelMount[] {
  const group = hasOtherUsers ? `,gid=${toNodeId(ids, 5)}` : ""; // the group 5 is "tty" in all distributions
  const kernelFs = (at: string, type: string, flags: number, options: string) => ({ at, type, source: type, flags, options });
  return [
    { at: "/dev", type: "bind", source: `${dir}/dev`, flags: nodev ? MS.NODEV : 0, options: "" },
    ...DEVICES.map((name) => ({ at: `/dev/${name}`, type: "bind", source: `/dev/${name}`, flags: 0, options: "", isFile: true })),
    kernelFs("/dev/pts", "devpts", MS.NOSUID | MS.NOEXEC, `newinstance,ptmxmode=0666,mode=0620${group}`),
    kernelFs("/dev/shm", "tmpfs", RESTRICTED_FLAGS, `mode=1777,size=${SHM_BYTES}`),
    ...(hostIpc ? [] : [kernelFs("/dev/mqueue", "mqueue", RESTRICTED_FLAGS, "")]),
  ];
}

/**
 * Returns the mounts for /sys. An unprivileged container gets it read-only and sees only its own cgroups, where runtimes such as the JVM
 * read their memory limit.
 */
function sysMounts({ privileged, inUserNamespace, hostNetwork, cgroups }: RootInput): KernelMount[] {
  const all = (flags: number): KernelMount => ({ at: "/sys", type: "bind", source: "/sys", flags: MS.REC | flags, options: "" });
  if (privileged) return [all(0)];
  // A user namespace may only mount a new /sys together with a network of its own.
  if (hostNetwork && inUserNamespace) return [all(MS.RDONLY | RESTRICTED_FLAGS)];
  const sysfs: KernelMount = { at: "/sys", type: "sysfs", source: "sysfs", flags: MS.RDONLY | RESTRICTED_FLAGS, options: "" };
  const visible = cgroups.filter((path) => path.startsWith(`${CGROUPS}/`));
  if (!isNonEmpty(visible)) return [sysfs];
  const bind = (path: string, at: string): KernelMount => {
    return { at, type: "bind", source: realpathSync(path), flags: MS.RDONLY | RESTRICTED_FLAGS, options: "" };
  };
  if (existsSync(`${CGROUPS}/cgroup.controllers`)) return [sysfs, bind(visible[0], CGROUPS)];
  const hierarchies = visible.map((path) => bind(path, `${CGROUPS}/${beforeFirst(path.slice(CGROUPS.length + 1), "/")}`));
  return [
    sysfs,
    { at: CGROUPS, type: "tmpfs", source: "tmpfs", flags: RESTRICTED_FLAGS, options: "mode=755", sealed: true },
    ...hierarchies,
  ];
}

/** Rejects an image with a symlink where a kernel file system is mounted. The mount would end up outside the container's root. */
function rejectSymlink(tree: readonly string[], path: string): void {
  const at = locate(tree, path);
  if (at !== undefined && lstatSync(at).isSymbolicLink()) throw criErrors.invalid(`the image has a symlink at ${path}`);
}

function stat(path: string) {
  // Without root, some paths of the host are out of reach.
  return unlessErrorCode(["ENOENT", "ENOTDIR", "ELOOP", "EACCES"], () => statSync(path));
}
