// The mount API (mount(2), open_tree(2), mount_setattr(2), move_mount(2)). All calls need
// CAP_SYS_ADMIN, and throw errors with a `code`.
import { closeSync, openSync } from "node:fs";
import { release } from "node:os";
import { declare, setns, syscall } from "./syscalls.ts";

/** Flags of mount(2). */
export const MS = {
  RDONLY: 1,
  NOSUID: 2,
  NODEV: 4,
  NOEXEC: 8,
  REMOUNT: 0x20,
  BIND: 0x1000,
  REC: 0x4000,
  SLAVE: 0x80000,
  SHARED: 0x100000,
} as const;

const AT_FDCWD = -100;
const AT_EMPTY_PATH = 0x1000;
const AT_RECURSIVE = 0x8000;
const CLONE_FS = 0x200;
const CLONE_NEWNS = 0x20000;
const MNT_DETACH = 2;
const MOUNT_ATTR = { RDONLY: 1n, NODEV: 4n, IDMAP: 0x100000n } as const;
const MOVE_MOUNT_F_EMPTY_PATH = 4;
const O_CLOEXEC = 0x80000;
const O_PATH = 0x200000;
const OPEN_TREE_CLONE = 1;
const OWN_NAMESPACE = "/proc/thread-self/ns/mnt";
const RESOLVE_NO_SYMLINKS = 4n;
/** The mount flags that statvfs(3) reports, in the order of their bits. */
const STATVFS_FLAGS = ["ro", "nosuid", "nodev", "noexec"] as const;

const libc = {
  mount: declare("int", "mount", [
    "const char *",
    "const char *",
    "const char *",
    "unsigned long",
    "const char *",
  ]),
  umount2: declare("int", "umount2", ["const char *", "int"]),
  statvfs: declare("int", "statvfs", ["const char *", "void *"]),
  unshare: declare("int", "unshare", ["int"]),
  fchdir: declare("int", "fchdir", ["int"]),
  chdir: declare("int", "chdir", ["const char *"]),
  chroot: declare("int", "chroot", ["const char *"]),
  pivot_root: declare("int", "pivot_root", ["const char *", "const char *"]),
};

/** Returns whether the kernel is at least this version. */
export function kernelAtLeast(major: number, minor: number, kernel = release()): boolean {
  const [itsMajor = 0, itsMinor = 0] = kernel.split(".").map((part) => Number.parseInt(part, 10));
  return itsMajor > major || (itsMajor === major && itsMinor >= minor);
}

export function mount(source: string, target: string, type: string, flags = 0, options = ""): void {
  libc.mount(source, target, type, flags, options);
}

export type MountFlag = (typeof STATVFS_FLAGS)[number];

/** Returns the restrictions of the mount that a path is on. */
export function mountFlags(path: string): MountFlag[] {
  // struct statvfs of 64-bit Linux, whose tenth field is f_flag
  const result = new BigUint64Array(16);
  libc.statvfs(path, result);
  return STATVFS_FLAGS.filter((_, bit) => ((result[9] ?? 0n) >> BigInt(bit)) & 1n);
}

/** Makes one mount read-only, without those below it. */
export function remountReadOnly(target: string): void {
  const kept = mountFlags(target).reduce(
    (all, flag) => all | (1 << STATVFS_FLAGS.indexOf(flag)),
    0,
  );
  mount("", target, "", MS.REMOUNT | MS.BIND | MS.RDONLY | kept);
}

/** Unmounts at once. The file system lives on until nothing uses it any more. */
export function detachMount(target: string): void {
  libc.umount2(target, MNT_DETACH);
}

/**
 * Runs `code` in a copy of this thread's mount namespace, which lives as long as the processes that
 * `code` starts. It must be synchronous, or everything else in this process would run there too.
 * Shared mounts still propagate in both directions until `code` changes that.
 */
export const inNewMountNamespace = <T>(code: () => T): T =>
  inMountNamespace(OWN_NAMESPACE, () => {
    libc.unshare(CLONE_NEWNS);
    return code();
  });

/**
 * Runs `code` in a mount namespace, starting in its root directory. It must be synchronous.
 * @param file such as /proc/PID/ns/mnt
 */
export function inMountNamespace<T>(file: string, code: () => T): T {
  using descriptors = new DisposableStack();
  const open = (path: string, flags: string | number) =>
    descriptors.adopt(openSync(path, flags), closeSync);
  const original = open(OWN_NAMESPACE, "r");
  const workdir = open("/proc/thread-self/cwd", O_PATH);
  const target = open(file, "r");

  // This fails if there would be no way back: in a user namespace that doesn't own its mount
  // namespace.
  libc.unshare(CLONE_FS);
  setns(original, CLONE_NEWNS);
  try {
    setns(target, CLONE_NEWNS);
    return code();
  } finally {
    setns(original, CLONE_NEWNS);
    libc.fchdir(workdir);
  }
}

/** Changes this thread's root directory until `inMountNamespace` returns. Only call it in there. */
export function changeRoot(directory: string): void {
  libc.chdir(directory);
  libc.chroot(".");
}

/**
 * Makes a mount the root of this mount namespace and of its processes, and detaches all mounts that
 * aren't below it; see pivot_root(2). Only call it in `inMountNamespace`.
 */
export function pivotRoot(directory: string): void {
  libc.chdir(directory);
  libc.pivot_root(".", ".");
  detachMount(".");
  libc.chdir("/");
}

export interface TreeOptions {
  /** Whether to include the mounts below the path. */
  recursive?: boolean;
  /**
   * Whether to fail with ELOOP if the path contains a symlink. Kernels before 5.6 can't check this.
   */
  noSymlinks?: boolean;
  /** `readonly` and `nodev` apply to all mounts of the tree, and need Linux 5.12. */
  readonly?: boolean;
  nodev?: boolean;
  /**
   * A descriptor of a user namespace. Files of the host's root then appear to belong to its root,
   * and so on (an ID-mapped mount).
   */
  userNamespace?: number | undefined;
}

/**
 * Makes a bind mount that isn't attached anywhere yet, and returns its descriptor. A copy of a
 * shared mount is a peer of it.
 */
export function cloneTree(path: string, options: TreeOptions = {}): number {
  const recursive = options.recursive ? AT_RECURSIVE : 0;
  const source =
    options.noSymlinks && kernelAtLeast(5, 6) ? openWithoutSymlinks(path) : openSync(path, O_PATH);

  let tree: number;
  try {
    tree = syscall(
      "open_tree",
      source,
      "",
      OPEN_TREE_CLONE | O_CLOEXEC | AT_EMPTY_PATH | recursive,
    );
  } finally {
    closeSync(source);
  }

  const { readonly, nodev, userNamespace } = options;
  const set =
    (readonly ? MOUNT_ATTR.RDONLY : 0n) |
    (nodev ? MOUNT_ATTR.NODEV : 0n) |
    (userNamespace === undefined ? 0n : MOUNT_ATTR.IDMAP);
  if (set === 0n) return tree;

  const attributes = struct(set, 0n, 0n, BigInt(userNamespace ?? 0));
  try {
    syscall("mount_setattr", tree, "", AT_EMPTY_PATH | recursive, attributes, attributes.length);
  } catch (error) {
    closeSync(tree);
    throw error;
  }
  return tree;
}

/** Attaches what `cloneTree` has returned. The caller closes the descriptor. */
export function attachTree(tree: number, target: string): void {
  syscall("move_mount", tree, "", AT_FDCWD, target, MOVE_MOUNT_F_EMPTY_PATH);
}

export function bindMount(source: string, target: string, options: TreeOptions = {}): void {
  const tree = cloneTree(source, options);
  try {
    attachTree(tree, target);
  } finally {
    closeSync(tree);
  }
}

/**
 * Mounts an overlay. The options must fit into one page and have their own escaping, so directories
 * are named by descriptors.
 * @param lower the read-only layers, topmost first
 * @param writable an empty directory for the changes, and another one on the same file system
 */
export function mountOverlay(
  target: string,
  lower: readonly string[],
  writable?: { upper: string; work: string },
  options: readonly string[] = [],
): void {
  const descriptors: number[] = [];
  const shortPath = (path: string) => {
    const descriptor = openSync(path, O_PATH);
    descriptors.push(descriptor);
    return `/proc/self/fd/${descriptor}`;
  };
  try {
    const upper = writable
      ? `,upperdir=${shortPath(writable.upper)},workdir=${shortPath(writable.work)}`
      : "";
    const layers = `lowerdir=${lower.map(shortPath).join(":")}${upper}`;
    mount("overlay", target, "overlay", 0, [layers, ...options].join(","));
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor);
  }
}

/**
 * Opens a path with `O_PATH`. It needs Linux 5.6.
 * @throws Error ELOOP if the path contains a symlink
 */
export function openWithoutSymlinks(path: string): number {
  const how = struct(BigInt(O_PATH | O_CLOEXEC), 0n, RESOLVE_NO_SYMLINKS);
  return syscall("openat2", AT_FDCWD, path, how, how.length);
}

const struct = (...fields: bigint[]): Buffer => Buffer.from(BigUint64Array.from(fields).buffer);
