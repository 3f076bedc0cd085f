import { basename, dirname } from "node:path";
import type { Step } from "@flotilla/linux/launcher/program.ts";
import { HARMLESS, type KernelMount, MS, type RootPlan, type VolumeMount } from "./mount-plan.ts";
import { openWithoutLinks } from "./without-links.ts";

const CLONE_NEWNS = 0x20000;
const MNT_DETACH = 2;
const AT_FDCWD = -100;
const AT_RECURSIVE = 0x8000;
const OPEN_TREE_CLONE = 1;
const O_CLOEXEC = 0x80000;
const MOVE_MOUNT_F_EMPTY_PATH = 4;
/** A struct mount_attr that sets MOUNT_ATTR_RDONLY. */
const READ_ONLY = Buffer.from(BigUint64Array.of(1n, 0n, 0n, 0n).buffer);
/** The descriptor of the first volume whose mounts reach the machine. */
const SHARED_DESCRIPTOR = 120;
const S_IFREG = 0o100000;
const PR_SET_SECUREBITS = 28;
const NO_SETUID_FIXUP = 4;

const call = (name: string, ...args: Step["arguments"]): Step => ({ call: name, arguments: args });
const tried = (name: string, ...args: Step["arguments"]): Step => ({ call: name, arguments: args, mayFail: true });

export interface RootPlace {
  /** The container's state folder. Its path has no links. */
  dir: string;
  /** Whether mounts that the machine makes later also appear in the container. */
  followsMounts: boolean;
  /** The machine's user who is root in the container. */
  owner: number;
  /** Mounts that must exist before all others: files that belong to the users of the pod. */
  first: readonly Step[];
  /** Files and folders that a container sees as empty, and those that it can't change. */
  masked: readonly { path: string; isFolder: boolean }[];
  readonly: readonly string[];
}

/**
 * Makes a container's root file system and enters it. Images and volumes may have links that lead anywhere, and other containers may
 * change them meanwhile. Invariants:
 * 1. All paths of the container are used after chroot(2), so that links can't lead out of its root.
 * 2. The current folder is the machine's "/" then, and sources are relative to it. These paths contain no links.
 * 3. Volumes are mounted before /proc, because links below /proc lead out of the root (CVE-2019-16884, CVE-2021-30465).
 * 4. Each volume has its flags before the container's path leads to it, so it can never be seen without them.
 */
export function makeRoot(plan: RootPlan, place: RootPlace): Step[] {
  const { dir, owner } = place;
  const staged = (mounts: readonly VolumeMount[], name: string) => mounts.map((mount, i) => ({ mount, stage: stageOf(dir, name, i) }));
  const volumes = staged(plan.volumes, "volume");
  const procFiles = staged(plan.procFiles, "proc");
  return [
    call("unshare", CLONE_NEWNS),
    ...volumes.flatMap(({ mount }, i) => (mount.shared ? copyShared(mount, i) : [])),
    call("mount", 0, "/", 0, MS.REC | (place.followsMounts ? MS.SLAVE : MS.PRIVATE), 0),
    call("umask", 0o022),
    ...place.first,
    ...plan.overlays.flatMap(({ lower, at }) => overlay(lower, "", at, 0)),
    ...[...volumes, ...procFiles].flatMap(({ mount, stage }, i) => prepare(mount, stage, i)),
    ...base(plan, place),
    call("chdir", "/"),
    call("chroot", `${dir}/root`),
    // Mount points belong to the pod's user 0. Without this flag, another user than root would lose the right to mount.
    ...(owner === 0
      ? []
      : [call("prctl", PR_SET_SECUREBITS, NO_SETUID_FIXUP, 0, 0, 0), tried("setfsgid", owner), tried("setfsuid", owner)]),
    ...plan.folders.flatMap((folder) => makeFolders(folder)),
    ...plan.kernel.flatMap(mountKernel),
    ...plan.kernel.flatMap(({ at, sealed }) => (sealed ? [makeReadOnly(at)] : [])),
    ...volumes.flatMap(({ mount, stage }) => show(mount, stage)),
    ...mountKernel(plan.proc),
    ...procFiles.flatMap(({ mount, stage }) => show(mount, stage)),
    ...place.masked.map(cover),
    ...place.readonly.flatMap(lock),
    ...(plan.readonly ? [call("mount", 0, "/", 0, MS.REMOUNT | MS.BIND | MS.RDONLY | (plan.nodev ? MS.NODEV : 0), 0)] : []),
    ...(owner === 0 ? [] : [tried("setfsuid", 0), tried("setfsgid", 0), call("prctl", PR_SET_SECUREBITS, 0, 0, 0, 0)]),
    call("chroot", "."), // the machine's root again
    // After pivot_root(2) the machine's own files aren't reachable any more. A process of root could leave a mere chroot(2).
    call("chdir", `${dir}/root`),
    call("pivot_root", ".", "."), // puts the old root on top of the new one
    call("umount2", ".", MNT_DETACH),
  ];
}

/** Where a volume is mounted first. The runtime creates these files and folders. */
export const stageOf = (dir: string, name: string, i: number): string => `${dir}/mounts/${name}-${i}`;

/** Copies the mounts of a volume as long as they are connected with those of the machine. The copy stays connected. Linux can do this since 5.2. */
function copyShared({ at, source }: VolumeMount, i: number): Step[] {
  const what = `mount ${source} at ${at}`;
  return [
    { ...call("open_tree", AT_FDCWD, source, OPEN_TREE_CLONE | O_CLOEXEC | AT_RECURSIVE), what },
    call("dup3", "@result", SHARED_DESCRIPTOR + i, O_CLOEXEC),
  ];
}

/** Mounts the volume with this number in the container's state folder, with its flags. */
function prepare({ at, source, flags, withMounts, withoutLinks, shared }: VolumeMount, stage: string, i: number): Step[] {
  const what = `mount ${source} at ${at}`;
  const opened = withoutLinks && !shared ? openWithoutLinks(source) : undefined;
  return [
    ...(opened?.steps ?? []).map((step) => ({ ...step, what })),
    shared
      ? { ...call("move_mount", SHARED_DESCRIPTOR + i, "", AT_FDCWD, stage, MOVE_MOUNT_F_EMPTY_PATH), what }
      : { ...call("mount", opened?.path ?? source, stage, 0, MS.BIND | (withMounts ? MS.REC : 0), 0), what },
    ...(flags & MS.RDONLY && withMounts
      ? [{ ...call("mount_setattr", AT_FDCWD, stage, AT_RECURSIVE, READ_ONLY, READ_ONLY.length), what }]
      : []),
    ...(flags ? [{ ...call("mount", 0, stage, 0, MS.REMOUNT | MS.BIND | flags, 0), what }] : []),
  ];
}

/** Shows a volume at its place in the container, which may be inside of another volume. */
function show({ at, source, isFile, shared }: VolumeMount, stage: string): Step[] {
  const what = `mount ${source} at ${at}`;
  const here = stage.slice(1);
  return [
    ...makePoint(at, isFile),
    { ...call("mount", here, at, 0, MS.BIND | MS.REC, 0), what },
    // The state folder is unmounted later. If its copy were still connected, the machine's own mounts in the volume would end, too.
    ...(shared ? [call("mount", 0, here, 0, MS.REC | MS.SLAVE, 0)] : []),
  ];
}

function mountKernel({ at, type, source, flags, options, isFile = false }: KernelMount): Step[] {
  const what = `mount ${type === "bind" ? source : type} at ${at}`;
  if (type !== "bind") return [...makePoint(at, isFile), { ...call("mount", source, at, type, flags, options || 0), what }];
  const rest = flags & ~MS.REC;
  return [
    ...makePoint(at, isFile),
    { ...call("mount", source.slice(1), at, 0, MS.BIND | (flags & MS.REC), 0), what },
    ...(rest ? [{ ...call("mount", 0, at, 0, MS.REMOUNT | MS.BIND | rest, 0), what }] : []),
  ];
}

function makePoint(at: string, isFile: boolean): Step[] {
  return isFile ? [...makeFolders(dirname(at)), tried("mknodat", AT_FDCWD, at, S_IFREG | 0o644, 0)] : makeFolders(at);
}

function makeFolders(path: string): Step[] {
  const parts = path.split("/").filter((part) => part !== "");
  return parts.map((_, i) => tried("mkdirat", AT_FDCWD, `/${parts.slice(0, i + 1).join("/")}`, 0o755));
}

const cover = ({ path, isFolder }: { path: string; isFolder: boolean }): Step =>
  // The machine's own /dev/null is meant. The container's may be something else (CVE-2025-31133).
  isFolder ? call("mount", "tmpfs", path, "tmpfs", MS.RDONLY | HARMLESS, 0) : call("mount", "dev/null", path, 0, MS.BIND, 0);

const makeReadOnly = (path: string): Step => call("mount", 0, path, 0, MS.REMOUNT | MS.BIND | MS.RDONLY | HARMLESS, 0);

const lock = (path: string): Step[] => [call("mount", path, path, 0, MS.BIND | MS.REC, 0), makeReadOnly(path)];

/** Makes the root without volumes at `<dir>/root`, which has to be a mount point. */
function base({ lower, pieces, upper, upper_bytes_max, nodev }: RootPlan, { dir, owner }: RootPlace): Step[] {
  const root = `${dir}/root`;
  const flags = nodev ? MS.NODEV : 0;
  if (lower.length === 0) {
    return [
      call("mount", root, root, 0, MS.BIND, 0),
      ...(flags ? [call("mount", 0, root, 0, MS.REMOUNT | MS.BIND | flags, 0)] : []),
      ...pieces.map(({ source, target }) => ({ ...call("mount", source, target, 0, MS.BIND | MS.REC, 0), what: `mount ${source}` })),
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

/**
 * Mounts layers on top of each other. All options have to fit into one page of memory, so the layers have short names if they are in the
 * same folder: the mount is made in that folder, with relative names.
 */
function overlay(lower: readonly string[], options: string, target: string, flags: number): Step[] {
  const folder = dirname(lower[0]!);
  const isTogether = lower.length > 1 && lower.every((layer) => dirname(layer) === folder);
  const names = isTogether ? lower.map((layer) => basename(layer)) : lower;
  const data = `lowerdir=${names.map(escapeOption).join(":")}${options}`;
  return [
    call("chdir", isTogether ? folder : "/"),
    { ...call("mount", "overlay", target, "overlay", flags, data), what: "mount the image" },
  ];
}

/** Escapes a path for the options of an overlay, where "," separates options and ":" separates layers. */
function escapeOption(path: string): string {
  return path.replaceAll(/[\\,:]/g, (c) => `\\${c}`);
}
