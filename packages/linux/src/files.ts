// What node:fs can't do with a file. Paths and names are bytes, since they needn't be UTF-8. A
// symlink at the end of a path isn't followed.

import { unlessErrorCode } from "@flotilla/base";
import { declare } from "./syscalls.ts";

const libc = {
  lgetxattr: declare("long", "lgetxattr", ["void *", "void *", "void *", "size_t"]),
  llistxattr: declare("long", "llistxattr", ["void *", "void *", "size_t"]),
  lseek: declare("long", "lseek", ["int", "long", "int"]),
  lsetxattr: declare("int", "lsetxattr", ["void *", "void *", "void *", "size_t", "int"]),
  mkfifo: declare("int", "mkfifo", ["void *", "unsigned int"]),
  utimensat: declare("int", "utimensat", ["int", "void *", "void *", "int"]),
};

const AT_FDCWD = -100;
const AT_SYMLINK_NOFOLLOW = 0x100;
const SEEK_DATA = 3;
export const NS_PER_SECOND = 1_000_000_000n;

const terminate = (bytes: Buffer): Buffer => Buffer.concat([bytes, Buffer.of(0)]);

/** Calls `read` for the size of its result, and then for the result. */
function readSized(read: (buffer: Buffer | null, size: number) => number): Buffer {
  const buffer = Buffer.alloc(read(null, 0));
  return buffer.length === 0 ? buffer : buffer.subarray(0, read(buffer, buffer.length));
}

/**
 * Returns a file's extended attributes, sorted by name; see xattr(7). The names are decoded as
 * Latin-1, which preserves their bytes.
 */
export function readXattrs(path: Buffer): [name: string, value: Buffer][] {
  const file = terminate(path);
  const list = unlessErrorCode(["ENOTSUP"], () =>
    readSized((buffer, size) => libc.llistxattr(file, buffer, size)),
  );
  const names = list?.toString("latin1").split("\0").slice(0, -1) ?? [];

  return names.sort().map((name) => {
    const key = terminate(Buffer.from(name, "latin1"));
    return [name, readSized((buffer, size) => libc.lgetxattr(file, key, buffer, size))];
  });
}

/** Sets an extended attribute, whose name is as `readXattrs` returns it. */
export function setXattr(path: Buffer, name: string, value: Buffer): void {
  libc.lsetxattr(terminate(path), terminate(Buffer.from(name, "latin1")), value, value.length, 0);
}

/** Sets the access and modification times. `lutimes` of node:fs rounds them to microseconds. */
export function setTimes(path: Buffer, timeNs: bigint): void {
  const nanoseconds = ((timeNs % NS_PER_SECOND) + NS_PER_SECOND) % NS_PER_SECOND;
  const seconds = (timeNs - nanoseconds) / NS_PER_SECOND;
  libc.utimensat(
    AT_FDCWD,
    terminate(path),
    BigInt64Array.of(seconds, nanoseconds, seconds, nanoseconds),
    AT_SYMLINK_NOFOLLOW,
  );
}

/** Creates a named pipe that only its owner can open. */
export function createFifo(path: Buffer): void {
  libc.mkfifo(terminate(path), 0o600);
}

/**
 * Returns the first offset from `offset` on that isn't in a hole, or undefined if there is none;
 * see lseek(2).
 */
export function seekData(fd: number, offset: number): number | undefined {
  return unlessErrorCode(["ENXIO"], () => Number(libc.lseek(fd, offset, SEEK_DATA)));
}
