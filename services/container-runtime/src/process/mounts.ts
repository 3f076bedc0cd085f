import { existsSync, lstatSync, mkdirSync, readFileSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { dirname, normalize } from "node:path";
import { beforeFirst, unlessErrorCode } from "@flotilla/base";
import { criErrors, isNodeRootfs, rootfsLayersOf } from "@flotilla/cri";
import { locate, resolveIn } from "@flotilla/oci/stack.ts";
import { type MountPoint, mountOf, mountTable } from "@flotilla/process/mount-table.ts";
import { type Mount, MountPropagation } from "@flotilla/rpc/cri";
import { bindTree } from "./bind-tree.ts";
import { DEVICES } from "./devices.ts";
import type { Overlay, PlannedMount } from "./image-volumes.ts";
import { HARMLESS, type KernelMount, MS, type RootPlan, type VolumeMount } from "./mount-plan.ts";
import { stageOf } from "./root-steps.ts";
import type { ContainerRecord } from "./state.ts";
import { type IdRange, machineId } from "./user-namespace.ts";
import { isSince } from "./without-links.ts";

function plainPath(path: string): string {
  return normalize(path).replace(/(.)\/$/, "$1");
}

export interface RootInput {
  dir: string;
  /** The folders of the image, the topmost first. */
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
  /** Whether the root is an overlay. If not, the image's files are in the root's folder already, or "/" is bound piece by piece. */
  overlay: boolean;
  inUserNamespace: boolean;
  hasOtherUsers: boolean;
  /** Whether the container has all rights on the machine. */
  privileged: boolean;
  /** The folders of the container's cgroups, one for each hierarchy. */
  cgroups: readonly string[];
  /** Whether the container uses the machine's network or ipc namespace. */
  hostNetwork: boolean;
  hostIpc: boolean;
  /** The pod's own users, if it has some. */
  ids: IdRange | undefined;
}

/** Docker's size of /dev/shm. */
const SHM_BYTES = 64 * 1024 * 1024;
const CGROUPS = "/sys/fs/cgroup";

/**
 * Files below /proc that a volume may replace, as in runc. Everything else there is the kernel's: programs believe it, and some of it is
 * hidden from containers.
 */
const REPLACEABLE = ["cpuinfo", "diskstats", "loadavg", "meminfo", "net/dev", "slabinfo", "stat", "swaps", "uptime"].map(
  (name) => `/proc/${name}`,
);

/** Files that the kubelet manages for each container. The machine has such files too, so a container may use those instead. */
const MANAGED = ["/etc/hosts", "/dev/termination-log"];

/**
 * Whether all mounts show files of the machine at their own paths, so that a container doesn't need a separate root file system.
 */
export function isIdentity(mounts: Mount[]): boolean {
  return mounts.every((m) => plainPath(m.containerPath) === plainPath(m.hostPath) || MANAGED.includes(m.containerPath));
}

/** Whether a container runs in the machine's own file system and network, as the cluster's components do. */
export function isPlain({ config, image }: ContainerRecord, hostNetwork: boolean): boolean {
  return hostNetwork && isNodeRootfs(rootfsLayersOf(image)) && isIdentity(config.mounts) && !config.linux?.securityContext?.readonlyRootfs;
}

/**
 * Plans the root file system of an isolated container: first the image's layers, then the kernel's file systems, then the
 * volumes, outer ones before inner ones. @throws CriError
 */
export function planRoot(input: RootInput): RootPlan {
  const { dir, tree } = input;
  for (const folder of ["/proc", "/sys", "/dev"]) refuseLink(tree, folder);
  // A container of root may make device files. They can't be opened, since they would reach the machine's disks. In a user
  // namespace nobody can make them.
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
    pieces: isBuilt
      ? bindTree(
          `${dir}/root`,
          volumes.map(({ at }) => at),
        )
      : [],
    upper: isNodeRootfs(tree) ? "tmpfs" : "disk",
    upper_bytes_max: input.upper_bytes_max,
    readonly: input.readonly && !isBuilt,
    nodev,
    folders: isNodeRootfs(tree) ? [] : [resolveIn(tree, input.workdir)],
    overlays: input.overlays,
    kernel: [...sysMounts(input), ...deviceMounts(input, nodev)],
    proc: input.ownProc
      ? { at: "/proc", type: "proc", source: "proc", flags: HARMLESS, options: "" }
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
    // As in Docker and containerd, a hostPath that doesn't exist becomes an empty folder.
    if (!mount.shownBy && !mount.withoutLinks) mkdirIfMissing(mount.hostPath);
    const source = stat(mount.shownBy ?? mount.hostPath);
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
      flags: flags && flags | flagsOf(table, mount.shownBy ?? mount.hostPath),
      // What is mounted inside of a read-only volume has to become read-only, too. Linux can do this since 5.12.
      withMounts: !mount.readonly || isSince(5, 12),
      withoutLinks: mount.withoutLinks ?? false,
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

/** Returns the restrictions of the mount that contains a path. In a user namespace, nobody may take them away from a copy. */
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
  const group = hasOtherUsers ? `,gid=${machineId(ids, 5)}` : ""; // the group 5 is "tty" in all distributions
  const own = (at: string, type: string, flags: number, options: string) => ({ at, type, source: type, flags, options });
  return [
    { at: "/dev", type: "bind", source: `${dir}/dev`, flags: nodev ? MS.NODEV : 0, options: "" },
    ...DEVICES.map((name) => ({ at: `/dev/${name}`, type: "bind", source: `/dev/${name}`, flags: 0, options: "", isFile: true })),
    own("/dev/pts", "devpts", MS.NOSUID | MS.NOEXEC, `newinstance,ptmxmode=0666,mode=0620${group}`),
    own("/dev/shm", "tmpfs", HARMLESS, `mode=1777,size=${SHM_BYTES}`),
    ...(hostIpc ? [] : [own("/dev/mqueue", "mqueue", HARMLESS, "")]),
  ];
}

/**
 * Returns the mounts for /sys. A container without privileges can't change anything there, and sees only its own cgroups, where
 * programs such as Java's look for their memory limit.
 */
function sysMounts({ privileged, inUserNamespace, hostNetwork, cgroups }: RootInput): KernelMount[] {
  const all = (flags: number): KernelMount => ({ at: "/sys", type: "bind", source: "/sys", flags: MS.REC | flags, options: "" });
  if (privileged) return [all(0)];
  // A user namespace may only mount a new /sys together with a network of its own.
  if (hostNetwork && inUserNamespace) return [all(MS.RDONLY | HARMLESS)];
  const sysfs: KernelMount = { at: "/sys", type: "sysfs", source: "sysfs", flags: MS.RDONLY | HARMLESS, options: "" };
  const own = cgroups.filter((folder) => folder.startsWith(`${CGROUPS}/`));
  if (own.length === 0) return [sysfs];
  const bind = (folder: string, at: string): KernelMount => {
    return { at, type: "bind", source: realpathSync(folder), flags: MS.RDONLY | HARMLESS, options: "" };
  };
  if (existsSync(`${CGROUPS}/cgroup.controllers`)) return [sysfs, bind(own[0]!, CGROUPS)];
  const hierarchies = own.map((folder) => bind(folder, `${CGROUPS}/${beforeFirst(folder.slice(CGROUPS.length + 1), "/")}`));
  return [sysfs, { at: CGROUPS, type: "tmpfs", source: "tmpfs", flags: HARMLESS, options: "mode=755", sealed: true }, ...hierarchies];
}

/**
 * Refuses an image with a link at a path where the machine mounts a kernel file system. The mount would end up outside of the
 * container's root.
 */
function refuseLink(tree: readonly string[], folder: string): void {
  const at = locate(tree, folder);
  if (at !== undefined && lstatSync(at).isSymbolicLink()) throw criErrors.invalid(`the image has a link in the place of ${folder}`);
}

function stat(path: string) {
  // Without root, some paths of the host are out of reach.
  return unlessErrorCode(["ENOENT", "ENOTDIR", "ELOOP", "EACCES"], () => statSync(path));
}
