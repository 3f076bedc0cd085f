import { basename, dirname } from "node:path";
import { assert, isNonEmpty } from "@flotilla/base";
import type { Step } from "@flotilla/linux/launcher/program.ts";
import { type KernelMount, MS, RESTRICTED_FLAGS, type RootPlan, type VolumeMount } from "./mount-plan.ts";
import { openNoSymlinks } from "./no-symlinks.ts";

const CLONE_NEWNS = 0x20000;
const MNT_DETACH = 2;
const AT_FDCWD = -100;
const AT_RECURSIVE = 0x8000;
const OPEN_TREE_CLONE = 1;
const O_CLOEXEC = 0x80000;
const MOVE_MOUNT_F_EMPTY_PATH = 4;
/** A struct mount_attr that sets MOUNT_ATTR_RDONLY. */
const READ_ONLY = Buffer.from(BigUint64Array.of(1n, 0n, 0n, 0n).buffer);
/** The file descriptor of the first volume with bidirectional propagation. */
const SHARED_DESCRIPTOR = 120;
const S_IFREG = 0o100000;
const PR_SET_SECUREBITS = 28;
const NO_SETUID_FIXUP = 4;

const call = (name: string, ...args: Step["arguments"]): Step => ({ call: name, arguments: args });
const tryCall = (name: string, ...args: Step["arguments"]): Step => ({ call: name, arguments: args, mayFail: true });

export interface RootOptions {
  /** The container's state directory. Its path has no symlinks. */
  dir: string;
  /** Whether later mounts on the node propagate into the container. */
  followsMounts: boolean;
  /** The node UID of the container's root user. */
  owner: number;
  /** Mounts that must exist before all others: the pod's ID-mapped mounts. */
  first: readonly Step[];
  /** The masked paths and the read-only paths. */
  masked: readonly { path: string; isDirectory: boolean }[];
  readonly: readonly string[];
}

/**
 * Sets up a container's rootfs and enters it. Images and volumes may contain arbitrary symlinks, and other containers may change them
 * concurrently. Invariants:
 * 1. All container paths are used after chroot(2), so that symlinks can't escape its root.
 * 2. The working directory is then the node's "/", and sources are relative to it. These paths contain no symlinks.
 * 3. Volumes are mounted before /proc, because links under /proc lead out of the root (CVE-2019-16884, CVE-2021-30465).
 * 4. Each volume gets its flags before it is reachable from the container, so it is never visible without them.
 */
export function makeRoot(plan: RootPlan, rootOptions: RootOptions): Step[] {
  const { dir, owner } = rootOptions;
  const staged = (mounts: readonly VolumeMount[], name: string) => mounts.map((mount, i) => ({ mount, stage: stageOf(dir, name, i) }));
  const volumes = staged(plan.volumes, "volume");
  const procFiles = staged(plan.procFiles, "proc");
  return [
    call("unshare", CLONE_NEWNS),
    ...volumes.flatMap(({ mount }, i) => (mount.shared ? copyShared(mount, i) : [])),
    call("mount", 0, "/", 0, MS.REC | (rootOptions.followsMounts ? MS.SLAVE : MS.PRIVATE), 0),
    call("umask", 0o022),
    ...rootOptions.first,
    ...plan.overlays.flatMap(({ lower, at }) => overlay(lower, "", at, 0)),
    ...[...volumes, ...procFiles].flatMap(({ mount, stage }, i) => prepare(mount, stage, i)),
    ...base(plan, rootOptions),
    call("chdir", "/"),
    call("chroot", `${dir}/root`),
    // Mount points are owned by the pod's root. Without this flag, switching away from UID 0 would drop the capability to mount.
    ...(owner === 0
      ? []
      : [call("prctl", PR_SET_SECUREBITS, NO_SETUID_FIXUP, 0, 0, 0), tryCall("setfsgid", owner), tryCall("setfsuid", owner)]),
    ...plan.directories.flatMap((directory) => makeDirectories(directory)),
    ...plan.kernel.flatMap(mountKernel),
    ...plan.kernel.flatMap(({ at, sealed }) => (sealed ? [makeReadOnly(at)] : [])),
    ...volumes.flatMap(({ mount, stage }) => bindVolume(mount, stage)),
    ...mountKernel(plan.proc),
    ...procFiles.flatMap(({ mount, stage }) => bindVolume(mount, stage)),
    ...rootOptions.masked.map(maskPath),
    ...rootOptions.readonly.flatMap(readonlyPath),
    ...(plan.readonly ? [call("mount", 0, "/", 0, MS.REMOUNT | MS.BIND | MS.RDONLY | (plan.nodev ? MS.NODEV : 0), 0)] : []),
    ...(owner === 0 ? [] : [tryCall("setfsuid", 0), tryCall("setfsgid", 0), call("prctl", PR_SET_SECUREBITS, 0, 0, 0, 0)]),
    call("chroot", "."), // back to the node's root
    // After pivot_root(2) the node's files are unreachable. A root process could escape a mere chroot(2).
    call("chdir", `${dir}/root`),
    call("pivot_root", ".", "."), // puts the old root on top of the new one
    call("umount2", ".", MNT_DETACH),
  ];
}

/** A volume's staging path, where it is mounted first. The runtime creates these files and directories. */
export const stageOf = (dir: string, name: string, i: number): string => `${dir}/mounts/${name}-${i}`;

/** Clones a volume's mounts while they are still in the node's peer group, which the clone stays in. Requires Linux 5.2. */
function copyShared({ at, source }: VolumeMount, i: number): Step[] {
  const what = `mount ${source} at ${at}`;
  return [
    { ...call("open_tree", AT_FDCWD, source, OPEN_TREE_CLONE | O_CLOEXEC | AT_RECURSIVE), what },
    call("dup3", "@result", SHARED_DESCRIPTOR + i, O_CLOEXEC),
  ];
}

/** Mounts the i-th volume at its staging path, with its flags. */
function prepare({ at, source, flags, recursive, noSymlinks, shared }: VolumeMount, stage: string, i: number): Step[] {
  const what = `mount ${source} at ${at}`;
  const opened = noSymlinks && !shared ? openNoSymlinks(source) : undefined;
  return [
    ...(opened?.steps ?? []).map((step) => ({ ...step, what })),
    shared
      ? { ...call("move_mount", SHARED_DESCRIPTOR + i, "", AT_FDCWD, stage, MOVE_MOUNT_F_EMPTY_PATH), what }
      : { ...call("mount", opened?.path ?? source, stage, 0, MS.BIND | (recursive ? MS.REC : 0), 0), what },
    ...(flags & MS.RDONLY && recursive
      ? [{ ...call("mount_setattr", AT_FDCWD, stage, AT_RECURSIVE, READ_ONLY, READ_ONLY.length), what }]
      : []),
    ...(flags ? [{ ...call("mount", 0, stage, 0, MS.REMOUNT | MS.BIND | flags, 0), what }] : []),
  ];
}

/** Binds a staged volume to its container path, which may be inside another volume. */
function bindVolume({ at, source, isFile, shared }: VolumeMount, stage: string): Step[] {
  const what = `mount ${source} at ${at}`;
  const relativeStage = stage.slice(1);
  return [
    ...makeMountPoint(at, isFile),
    { ...call("mount", relativeStage, at, 0, MS.BIND | MS.REC, 0), what },
    // The staging path is unmounted later. If it were still shared, that would also unmount the node's mounts in the volume.
    ...(shared ? [call("mount", 0, relativeStage, 0, MS.REC | MS.SLAVE, 0)] : []),
  ];
}

function mountKernel({ at, type, source, flags, options, isFile = false }: KernelMount): Step[] {
  const what = `mount ${type === "bind" ? source : type} at ${at}`;
  if (type !== "bind") return [...makeMountPoint(at, isFile), { ...call("mount", source, at, type, flags, options || 0), what }];
  const rest = flags & ~MS.REC;
  return [
    ...makeMountPoint(at, isFile),
    { ...call("mount", source.slice(1), at, 0, MS.BIND | (flags & MS.REC), 0), what },
    ...(rest ? [{ ...call("mount", 0, at, 0, MS.REMOUNT | MS.BIND | rest, 0), what }] : []),
  ];
}

function makeMountPoint(at: string, isFile: boolean): Step[] {
  return isFile ? [...makeDirectories(dirname(at)), tryCall("mknodat", AT_FDCWD, at, S_IFREG | 0o644, 0)] : makeDirectories(at);
}

function makeDirectories(path: string): Step[] {
  const parts = path.split("/").filter((part) => part !== "");
  return parts.map((_, i) => tryCall("mkdirat", AT_FDCWD, `/${parts.slice(0, i + 1).join("/")}`, 0o755));
}

const maskPath = ({ path, isDirectory }: { path: string; isDirectory: boolean }): Step =>
  // This is the node's /dev/null. The container's may be something else (CVE-2025-31133).
  isDirectory ? call("mount", "tmpfs", path, "tmpfs", MS.RDONLY | RESTRICTED_FLAGS, 0) : call("mount", "dev/null", path, 0, MS.BIND, 0);

const makeReadOnly = (path: string): Step => call("mount", 0, path, 0, MS.REMOUNT | MS.BIND | MS.RDONLY | RESTRICTED_FLAGS, 0);

const readonlyPath = (path: string): Step[] => [call("mount", path, path, 0, MS.BIND | MS.REC, 0), makeReadOnly(path)];

/** Makes the root without volumes at `<dir>/root`, which has to be a mount point. */
function base({ lower, binds, upper, upper_bytes_max, nodev }: RootPlan, { dir, owner }: RootOptions): Step[] {
  const root = `${dir}/root`;
  const flags = nodev ? MS.NODEV : 0;
  if (lower.length === 0) {
    return [
      call("mount", root, root, 0, MS.BIND, 0),
      ...(flags ? [call("mount", 0, root, 0, MS.REMOUNT | MS.BIND | flags, 0)] : []),
      ...binds.map(({ source, target }) => ({ ...call("mount", source, target, 0, MS.BIND | MS.REC, 0), what: `mount ${source}` })),
    ];
  }
  const layer = `${dir}/layer`;
  const inMemory = [
    call("mount", "tmpfs", layer, "tmpfs", 0, `mode=755,size=${upper_bytes_max}`),
    ...["upper", "work"].map((name) => call("mkdirat", AT_FDCWD, `${layer}/${name}`, 0o755)),
    call("fchownat", AT_FDCWD, `${layer}/upper`, owner, owner, 0),
  ];
  const writable = `,upperdir=${escapeOption(`${layer}/upper`)},workdir=${escapeOption(`${layer}/work`)}`;
  return [...(upper === "tmpfs" ? inMemory : []), ...overlay(lower, writable, root, flags)];
}

/** Mounts an overlay. The options must fit into one page, so layers in the same directory are given by relative names. */
function overlay(lower: readonly string[], options: string, target: string, flags: number): Step[] {
  assert(isNonEmpty(lower), "an overlay has at least one layer");
  const directory = dirname(lower[0]);
  const sharesParent = lower.length > 1 && lower.every((layer) => dirname(layer) === directory);
  const names = sharesParent ? lower.map((layer) => basename(layer)) : lower;
  const data = `lowerdir=${names.map(escapeOption).join(":")}${options}`;
  return [
    call("chdir", sharesParent ? directory : "/"),
    { ...call("mount", "overlay", target, "overlay", flags, data), what: "mount the image" },
  ];
}

/** Escapes a path for the options of an overlay, where "," separates options and ":" separates layers. */
function escapeOption(path: string): string {
  return path.replaceAll(/[\\,:]/g, (c) => `\\${c}`);
}
