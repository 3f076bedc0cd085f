// The functions and structs of libfuse 3's low-level API (fuse_lowlevel.h), for x86-64 and arm64.
// The first call loads the library.
import type { LibraryHandle } from "koffi";
import { ffi } from "../syscalls.ts";

/** libfuse 3.17 changed the name of the file, but nothing that is used here. */
const FILES = ["libfuse3.so.4", "libfuse3.so.3"];

let library: LibraryHandle | undefined;

/**
 * Returns libfuse 3, which is loaded on the first call.
 * @throws Error if libfuse 3 isn't installed
 */
export function loadLibfuse(): LibraryHandle {
  if (library) return library;
  const failures: unknown[] = [];
  for (const file of FILES) {
    try {
      library = ffi().koffi.load(file);
      return library;
    } catch (error) {
      failures.push(error);
    }
  }
  throw new AggregateError(failures, "libfuse 3 is not installed; install the package fuse3");
}

/** The address of C memory. */
export type Pointer = bigint;

function declare<Result = number>(
  prototype: string,
  from = loadLibfuse,
): (...args: unknown[]) => Result {
  let call: ((...args: unknown[]) => Result) | undefined;
  return (...args) => {
    call ??= from().func(prototype);
    return call(...args);
  };
}

export const fuse = {
  sessionNew: declare<Pointer | null>(
    "void *fuse_session_new(void *args, void *operations, size_t size, void *userdata)",
  ),
  sessionMount: declare("int fuse_session_mount(void *session, const char *mountpoint)"),
  sessionReceive: declare("int fuse_session_receive_buf(void *session, void *buffer)"),
  sessionProcess: declare<void>("void fuse_session_process_buf(void *session, void *buffer)"),
  context: declare<Pointer>("void *fuse_req_ctx(void *request)"),
  addDirectoryEntry: declare(
    "size_t fuse_add_direntry(void *request, void *buffer, size_t size, void *name, void *stat, int64_t next)",
  ),
  replyNone: declare<void>("void fuse_reply_none(void *request)"),
  replyError: declare("int fuse_reply_err(void *request, int errno)"),
  replyEntry: declare("int fuse_reply_entry(void *request, void *entry)"),
  replyCreate: declare("int fuse_reply_create(void *request, void *entry, void *file)"),
  replyAttributes: declare("int fuse_reply_attr(void *request, void *stat, double timeout)"),
  replyOpen: declare("int fuse_reply_open(void *request, void *file)"),
  replyWrite: declare("int fuse_reply_write(void *request, size_t count)"),
  replyBuffer: declare("int fuse_reply_buf(void *request, void *buffer, size_t size)"),
  replyStatfs: declare("int fuse_reply_statfs(void *request, void *statvfs)"),
  replyXattrSize: declare("int fuse_reply_xattr(void *request, size_t count)"),
};

const libc = () => ffi().libc;
const memcpy = declare<Pointer>("void *memcpy(void *target, void *source, size_t size)", libc);
export const strlen = declare("size_t strlen(void *text)", libc);
export const strdup = declare<Pointer>("void *strdup(const char *text)", libc);

/** Copies C memory, which is only valid during a callback. */
export function copyFrom(source: Pointer | null, size: number): Buffer {
  const copy = Buffer.allocUnsafe(size);
  if (size > 0) memcpy(copy, source, size);
  return copy;
}

export const copyTo = (target: Pointer, source: Buffer): void =>
  void memcpy(target, source, source.length);

/** The fields of `fs.BigIntStats` that FUSE has. */
export type Attributes = Record<
  | "ino"
  | "mode"
  | "nlink"
  | "uid"
  | "gid"
  | "rdev"
  | "size"
  | "blksize"
  | "blocks"
  | "atimeNs"
  | "mtimeNs"
  | "ctimeNs",
  bigint
>;

/** The size of `struct stat`, and the offsets of its fields. */
export const STAT = {
  ...(process.arch === "arm64"
    ? { sizeBytes: 128, mode: 16, nlink: 20, uid: 24, gid: 28, rdev: 32 }
    : { sizeBytes: 144, mode: 24, nlink: 16, uid: 28, gid: 32, rdev: 40 }),
  ino: 8,
  size: 48,
  blksize: 56,
  blocks: 64,
  atimeNs: 72,
  mtimeNs: 88,
  ctimeNs: 104,
};

const NS_PER_SECOND = 1_000_000_000n;

export function encodeStat(attributes: Partial<Attributes>): Buffer {
  const stat = Buffer.allocUnsafe(STAT.sizeBytes).fill(0);
  for (const field of ["mode", "nlink", "uid", "gid", "blksize"] as const) {
    stat.writeUInt32LE(Number(attributes[field] ?? 0n), STAT[field]);
  }
  for (const field of ["ino", "rdev", "size", "blocks"] as const) {
    stat.writeBigUInt64LE(BigInt.asUintN(64, attributes[field] ?? 0n), STAT[field]);
  }
  for (const field of ["atimeNs", "mtimeNs", "ctimeNs"] as const) {
    const timeNs = attributes[field] ?? 0n;
    // never negative, even before 1970
    const fractionNs = ((timeNs % NS_PER_SECOND) + NS_PER_SECOND) % NS_PER_SECOND;
    stat.writeBigInt64LE((timeNs - fractionNs) / NS_PER_SECOND, STAT[field]);
    stat.writeBigInt64LE(fractionNs, STAT[field] + 8);
  }
  return stat;
}
