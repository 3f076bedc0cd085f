// A file system that passes each operation on to a directory. It caches no data, so only what a pod
// syncs survives a power failure.
import * as fs from "node:fs";
import { constants as os } from "node:os";
import { promisify } from "node:util";
import { hasErrorCode, unlessErrorCode } from "@flotilla/base";
import {
  type ByteString,
  openBeneath,
  pathOfDescriptor,
  toCString,
} from "@flotilla/linux/beneath.ts";
import type {
  AttributeChanges,
  Caller,
  DirectoryEntry,
  Entry,
  FileSystem,
} from "@flotilla/linux/fuse/operations.ts";
import { declare, errnoException } from "@flotilla/linux/syscalls.ts";
import { type Inodes, staleError } from "./inodes.ts";

/**
 * For how long the kernel may cache names and attributes. It is short, because a new fault misses
 * whatever is cached.
 */
export const CACHE_MS = 100;

const { O_APPEND, O_CREAT, O_EXCL, O_NOATIME, O_NONBLOCK, O_RDWR, O_WRONLY } = fs.constants;
/**
 * The flags of open(2) that are passed on. The kernel implements the other flags itself, for
 * example O_SYNC by an `fsync` after each `write`.
 */
const OPEN_FLAGS = O_WRONLY | O_RDWR | O_NOATIME;
const AT_FDCWD = -100;
const AT_REMOVEDIR = 0x200;
const AT_SYMLINK_FOLLOW = 0x400;
const PATH_MAX = 4096;
const PR_SET_SECUREBITS = 28;
const SECBIT_NO_SETUID_FIXUP = 4;

const libc = {
  fallocate: declare("int", "fallocate", ["int", "int", "int64_t", "int64_t"]),
  getdents64: declare("long", "getdents64", ["int", "void *", "size_t"]),
  getxattr: declare("long", "getxattr", ["const char *", "void *", "void *", "size_t"]),
  linkat: declare("int", "linkat", ["int", "const char *", "int", "void *", "int"]),
  listxattr: declare("long", "listxattr", ["const char *", "void *", "size_t"]),
  lseek: declare("int64_t", "lseek", ["int", "int64_t", "int"]),
  mkdirat: declare("int", "mkdirat", ["int", "void *", "unsigned int"]),
  mknodat: declare("int", "mknodat", ["int", "void *", "unsigned int", "uint64_t"]),
  openat: declare("int", "openat", ["int", "void *", "int", "..."]),
  prctl: declare("int", "prctl", ["int", "..."]),
  readlinkat: declare("long", "readlinkat", ["int", "const char *", "void *", "size_t"]),
  removexattr: declare("int", "removexattr", ["const char *", "void *"]),
  renameat2: declare("int", "renameat2", ["int", "void *", "int", "void *", "unsigned int"]),
  setfsgid: declare("int", "setfsgid", ["unsigned int"]),
  setfsuid: declare("int", "setfsuid", ["unsigned int"]),
  setxattr: declare("int", "setxattr", ["const char *", "void *", "void *", "size_t", "int"]),
  symlinkat: declare("int", "symlinkat", ["void *", "int", "void *"]),
  unlinkat: declare("int", "unlinkat", ["int", "void *", "int"]),
  utimensat: declare("int", "utimensat", ["int", "const char *", "void *", "int"]),
};

const fsync = promisify(fs.fsync);
const fdatasync = promisify(fs.fdatasync);
const stat = (fd: number) => fs.fstatSync(fd, { bigint: true });

/**
 * Creates a file system that passes each operation to the volume. It also changes this process's
 * umask and secure bits.
 */
export function passthrough(inodes: Inodes): FileSystem {
  process.umask(0); // the kernel has applied the caller's umask
  libc.prctl(PR_SET_SECUREBITS, "unsigned long", SECBIT_NO_SETUID_FIXUP); // see `asCaller`

  type Named = { inode: number; name: ByteString };
  const entry = (
    { inode, name }: Named,
    attributes: fs.BigIntStats,
    { isNew }: { isNew: boolean },
  ): Entry => ({
    inode: inodes.reference(inode, name, attributes, isNew),
    attributes,
    cacheMs: CACHE_MS,
  });
  const make = (
    request: Named & { caller: Caller },
    create: (directory: number, name: Buffer) => void,
  ) =>
    inodes.withPath(request.inode, (directory) => {
      asCaller(request.caller, () => create(directory, toCString(request.name)));
      return entry(request, statAt(directory, request.name), { isNew: true });
    });
  const remove = ({ inode, name }: Named, flags: number) =>
    void inodes.withPath(inode, (directory) => libc.unlinkat(directory, toCString(name), flags));
  /** Calls `use` with a path that leads to the file itself, even if that is a symlink. */
  const atPath = <T>(inode: number, use: (path: string) => T) =>
    inodes.withFile(inode, (fd) => use(pathOfDescriptor(fd)));
  const open: FileSystem["open"] = ({ inode, flags }) =>
    atPath(inode, (path) => inodes.opened(inode, reopen(path, flags & OPEN_FLAGS)));
  const release: FileSystem["release"] = ({ inode, handle }) => void inodes.close(inode, handle);
  const sync: FileSystem["fsync"] = async ({ handle, dataOnly }) =>
    void (await (dataOnly ? fdatasync(handle) : fsync(handle)));

  return {
    lookup: (request) =>
      inodes.withPath(request.inode, (directory) =>
        entry(request, statAt(directory, request.name), { isNew: false }),
      ),
    forget: ({ inode, references }) => void inodes.forget(inode, references),
    getattr: ({ inode }) => ({ attributes: inodes.withFile(inode, stat), cacheMs: CACHE_MS }),
    setattr: ({ inode, changes }) => ({
      attributes: inodes.withFile(inode, (fd) => change(fd, changes)),
      cacheMs: CACHE_MS,
    }),
    readlink: ({ inode }) =>
      inodes.withFile(inode, (fd) =>
        readIntoNewBuffer(PATH_MAX, (buffer) => libc.readlinkat(fd, "", buffer, PATH_MAX)),
      ),
    mknod: (request) =>
      make(request, (directory, name) =>
        libc.mknodat(directory, name, request.mode, request.device),
      ),
    mkdir: (request) =>
      make(request, (directory, name) => libc.mkdirat(directory, name, request.mode)),
    symlink: (request) =>
      make(request, (directory, name) =>
        libc.symlinkat(toCString(request.target), directory, name),
      ),
    unlink: (request) => remove(request, 0),
    rmdir: (request) => remove(request, AT_REMOVEDIR),

    rename: ({ inode, name, newParent, newName, flags }) =>
      inodes.withPath(inode, (from) =>
        inodes.withPath(newParent, (to): undefined => {
          libc.renameat2(from, toCString(name), to, toCString(newName), flags);
          inodes.moved(newParent, newName, statAt(to, newName));
          // With RENAME_EXCHANGE, the other file now has the old name.
          if (flags !== 0) {
            unlessErrorCode(["ENOENT"], () => inodes.moved(inode, name, statAt(from, name)));
          }
        }),
      ),

    link: (request) =>
      inodes.withPath(request.inode, (directory) => {
        atPath(request.source, (source) =>
          libc.linkat(AT_FDCWD, source, directory, toCString(request.name), AT_SYMLINK_FOLLOW),
        );
        return entry(request, statAt(directory, request.name), { isNew: false });
      }),

    create(request) {
      const handle = inodes.withPath(request.inode, (directory) =>
        asCaller(request.caller, () => createFile(directory, request)),
      );
      const created = entry(request, stat(handle), { isNew: true });
      return { ...created, handle: inodes.opened(created.inode, handle) };
    },

    open,
    read: ({ handle, size, offset }) =>
      readIntoNewBuffer(size, (buffer) => fs.readSync(handle, buffer, 0, size, offset)),
    // The kernel's offset for an append is stale if another container has written to the file
    // meanwhile.
    write: ({ file: { handle, flags }, data, offset }) =>
      flags & O_APPEND
        ? withReopened(pathOfDescriptor(handle), O_WRONLY | O_APPEND, (fd) =>
            fs.writeSync(fd, data),
          )
        : fs.writeSync(handle, data, 0, data.length, offset),
    fallocate: ({ handle, mode, offset, length }) =>
      void libc.fallocate(handle, mode, offset, length),
    flush: () => undefined,
    fsync: sync,
    release,
    opendir: open,
    readdir: ({ handle, size, offset }) => ({ entries: readEntries(handle, offset, size), size }),
    fsyncdir: sync,
    releasedir: release,
    statfs: ({ inode }) => atPath(inode, (path) => fs.statfsSync(path)),
    setxattr: ({ inode, key, value, flags }) =>
      void atPath(inode, (path) =>
        libc.setxattr(path, changeableKey(key), value, value.length, flags),
      ),
    getxattr: ({ inode, key, size }) =>
      atPath(inode, (path) =>
        xattr(size, (buffer) => libc.getxattr(path, toCString(key), buffer, size)),
      ),
    listxattr: ({ inode, size }) =>
      atPath(inode, (path) => xattr(size, (buffer) => libc.listxattr(path, buffer, size))),
    removexattr: ({ inode, key }) =>
      void atPath(inode, (path) => libc.removexattr(path, changeableKey(key))),
  };
}

/**
 * Makes the caller own the files that `create` creates. This thread keeps its capabilities, because
 * the kernel has already checked the permissions, with the caller's supplementary groups, which a
 * request doesn't include.
 */
function asCaller<T>({ uid, gid }: Caller, create: () => T): T {
  libc.setfsgid(gid);
  libc.setfsuid(uid);
  try {
    return create();
  } finally {
    libc.setfsuid(0);
    libc.setfsgid(0);
  }
}

/**
 * Creates a file. It never opens an existing file, whose type and permissions the kernel hasn't
 * checked.
 */
function createFile(
  directory: number,
  { name, flags, mode }: { name: ByteString; flags: number; mode: number },
): number {
  try {
    return libc.openat(
      directory,
      toCString(name),
      (flags & OPEN_FLAGS) | O_CREAT | O_EXCL,
      "unsigned int",
      mode,
    );
  } catch (error) {
    throw hasErrorCode(error, "EEXIST") && (flags & O_EXCL) === 0 ? staleError() : error;
  }
}

/**
 * Fails with EAGAIN if somebody holds a lease on the file (F_SETLEASE). Waiting for it would block
 * all other requests.
 */
const reopen = (path: string, flags: number): number => fs.openSync(path, flags | O_NONBLOCK);

function withReopened<T>(path: string, flags: number, use: (fd: number) => T): T {
  const fd = reopen(path, flags);
  try {
    return use(fd);
  } finally {
    fs.closeSync(fd);
  }
}

/**
 * Returns the key of an extended attribute that may be changed. The kernel neither checks who may
 * change the ACLs of this file system, nor enforces them.
 * @throws Error EOPNOTSUPP for an ACL
 */
function changeableKey(key: ByteString): Buffer {
  if (key.startsWith("system.")) throw errnoException("setxattr", -os.errno.EOPNOTSUPP);
  return toCString(key);
}

function statAt(directory: number, name: ByteString): fs.BigIntStats {
  const fd = openBeneath(directory, name);
  try {
    return stat(fd);
  } finally {
    fs.closeSync(fd);
  }
}

function change(fd: number, { mode, uid, gid, size, times }: AttributeChanges): fs.BigIntStats {
  const path = pathOfDescriptor(fd);
  if (uid !== undefined || gid !== undefined) fs.chownSync(path, uid ?? -1, gid ?? -1);
  if (mode !== undefined) fs.chmodSync(path, mode & 0o7777);
  if (size !== undefined) withReopened(path, O_WRONLY, (file) => fs.ftruncateSync(file, size));
  if (times) libc.utimensat(AT_FDCWD, path, times, 0);
  return stat(fd);
}

/** Returns the part of a new buffer that `read` has filled. */
function readIntoNewBuffer(size: number, read: (buffer: Buffer) => number): Buffer {
  const buffer = Buffer.allocUnsafe(size);
  return buffer.subarray(0, read(buffer));
}

const xattr = (size: number, read: (buffer: Buffer | null) => number): Buffer | number =>
  size === 0 ? read(null) : readIntoNewBuffer(size, read);

/** The offsets in struct linux_dirent64; see getdents(2). */
const DIRENT = { ino: 0, next: 8, length: 16, type: 18, name: 19 };

function readEntries(fd: number, offset: bigint, size: number): DirectoryEntry[] {
  libc.lseek(fd, offset, 0);
  const records = readIntoNewBuffer(size, (buffer) => libc.getdents64(fd, buffer, size));
  const entries: DirectoryEntry[] = [];
  for (let at = 0; at < records.length; at += records.readUInt16LE(at + DIRENT.length)) {
    entries.push({
      name: records.toString("latin1", at + DIRENT.name, records.indexOf(0, at + DIRENT.name)),
      ino: records.readBigUInt64LE(at + DIRENT.ino),
      mode: BigInt(records.readUInt8(at + DIRENT.type) << 12),
      next: records.readBigInt64LE(at + DIRENT.next),
    });
  }
  return entries;
}
