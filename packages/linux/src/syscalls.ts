/**
 * System calls that Node.js has no API for. They call the C library through koffi
 * (https://koffi.dev), and so block the calling thread, like the synchronous functions of node:fs.
 * They also fail like those: with an error that has `code`, `errno` and `syscall`.
 *
 * Importing this module costs nothing, because the first call loads koffi. To add a system call,
 * copy its prototype from the manual page.
 */
import { getSystemErrorMessage, getSystemErrorName } from "node:util";
import type { LibraryHandle } from "koffi";

type Koffi = Pick<
  typeof import("koffi"),
  "address" | "load" | "errno" | "decode" | "pointer" | "proto" | "register"
>;

let loaded: { koffi: Koffi; libc: LibraryHandle } | undefined;

function load(): { koffi: Koffi; libc: LibraryHandle } {
  const require = process.getBuiltinModule("node:module").createRequire(import.meta.url);
  // The bundles run without node_modules, so the build copies koffi's addon next to them
  // (tools/build/addon.ts).
  const koffi: Koffi = require(
    import.meta.url.endsWith(".ts") ? "koffi" : `./koffi-linux-${process.arch}.node`,
  );
  return { koffi, libc: koffi.load(null) }; // the libraries that Node.js itself has loaded
}

/** Returns koffi and the C library, for bindings that need more than `declare`. */
export function ffi(): { koffi: Koffi; libc: LibraryHandle } {
  loaded ??= load();
  return loaded;
}

/**
 * Declares a function of the C library that returns -1 and sets errno if it fails.
 * @param result its C type
 * @param parameters their C types. "..." stands for variable arguments, each of which is passed as
 *   its C type followed by its value
 */
export function declare(
  result: string,
  syscall: string,
  parameters: string[],
): (...args: unknown[]) => number {
  let call: ((...args: unknown[]) => number) | undefined;
  return (...args) => {
    const { koffi, libc } = ffi();
    call ??= libc.func(syscall, result, parameters);
    const value = call(...args);
    if (value === -1) throw errnoException(syscall, -koffi.errno());
    return value;
  };
}

/**
 * Builds an error for a failed system call, in the format of Node's own.
 * @param errno negative, as in Node's own errors
 */
export function errnoException(syscall: string, errno: number): NodeJS.ErrnoException {
  const code = getSystemErrorName(errno);
  return Object.assign(new Error(`${code}: ${getSystemErrorMessage(errno)}, ${syscall}`), {
    errno,
    code,
    syscall,
  });
}

const libc = {
  ioctl: declare("int", "ioctl", ["int", "unsigned long", "..."]),
  memfd_create: declare("int", "memfd_create", ["const char *", "unsigned int"]),
  mknod: declare("int", "mknod", ["const char *", "unsigned int", "unsigned long"]),
  pipe2: declare("int", "pipe2", ["void *", "int"]),
  setns: declare("int", "setns", ["int", "int"]),
  socket: declare("int", "socket", ["int", "int", "int"]),
  syscall: declare("long", "syscall", ["long", "..."]),
  unshare: declare("int", "unshare", ["int"]),
};

/**
 * Controls a device or a file system; see ioctl(2).
 * @param argument an integer, or memory that the kernel gets a pointer to, such as
 *   `Uint32Array.of(2)` for a pointer to an int. The kernel may write to it, and doesn't know its
 *   length: it must be at least as large as the request's struct
 * @returns the request's result, which is 0 for most
 */
export function ioctl(
  fd: number,
  request: number,
  argument: number | NodeJS.TypedArray = 0,
): number {
  return libc.ioctl(
    fd,
    request,
    typeof argument === "number" ? "unsigned long" : "void *",
    argument,
  );
}

/**
 * Creates a FIFO or a device file; see mknod(2).
 * @param mode the file's type, such as `S_IFIFO`, and its permissions, to which the umask applies
 * @param major less than 4096
 */
export function mknod(path: string, mode: number, major = 0, minor = 0): void {
  libc.mknod(path, mode, (minor >> 8) * 2 ** 20 + (major << 8) + (minor & 0xff)); // makedev(3)
}

/** Splits a device number, such as `st_rdev`; see major(3). */
export const splitDeviceNumber = (device: bigint): { major: number; minor: number } => ({
  major: Number((device >> 8n) & 0xfffn),
  minor: Number((device & 0xffn) | ((device >> 12n) & 0xfff00n)),
});

const MFD_CLOEXEC = 1;

/** Creates an empty file in memory; see memfd_create(2). The caller must close the descriptor. */
export const createMemoryFile = (name: string): number => libc.memfd_create(name, MFD_CLOEXEC);

const O_CLOEXEC = 0x80000;

/** Creates a pipe; see pipe(2). The caller must close both file descriptors. */
export function pipe(): { reader: number; writer: number } {
  const ends = Buffer.alloc(8);
  libc.pipe2(ends, O_CLOEXEC);
  return { reader: ends.readInt32LE(0), writer: ends.readInt32LE(4) };
}

/**
 * Moves the calling thread, but not the rest of the process, into a namespace; see setns(2).
 * @param fd an open namespace file, such as /proc/PID/ns/net
 * @param type the `CLONE_NEW*` flag of the namespace's type
 */
export function setns(fd: number, type: number): void {
  libc.setns(fd, type);
}

/**
 * Moves the calling thread into a new namespace; see unshare(2).
 * @param type the `CLONE_NEW*` flag of the namespace's type
 */
export function unshare(type: number): void {
  libc.unshare(type);
}

/**
 * Creates a socket; see socket(2).
 * @returns its file descriptor, which the caller must close
 */
export function socket(domain: number, type: number, protocol = 0): number {
  return libc.socket(domain, type, protocol);
}

/**
 * System calls that older C libraries lack. Except for bpf(2), they are so recent that their
 * numbers are the same on all architectures.
 */
const NUMBERS = {
  bpf: process.arch === "x64" ? 321 : 280,
  open_tree: 428,
  move_mount: 429,
  pidfd_open: 434,
  openat2: 437,
  pidfd_getfd: 438,
  mount_setattr: 442,
} as const;

/** Makes one of these system calls; see syscall(2). */
export function syscall(
  name: keyof typeof NUMBERS,
  ...args: (number | string | NodeJS.TypedArray)[]
): number {
  const getType = (arg: (typeof args)[number]) =>
    typeof arg === "number" ? "long" : typeof arg === "string" ? "const char *" : "void *";
  try {
    return libc.syscall(NUMBERS[name], ...args.flatMap((arg) => [getType(arg), arg]));
  } catch (error) {
    const { errno } = error as NodeJS.ErrnoException;
    throw errno === undefined ? error : errnoException(name, errno);
  }
}
