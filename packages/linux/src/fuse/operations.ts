// The operations of a FUSE file system: how each one's arguments are decoded, and how its result is
// sent. fuse_lowlevel.h documents them.
import { type ByteString, toCString } from "../beneath.ts";
import {
  type Attributes,
  copyFrom,
  encodeStat,
  fuse,
  type Pointer,
  STAT,
  strlen,
} from "./library.ts";

export type { Attributes };

/** The ID of the root directory. A file system chooses the IDs of its other inodes. */
export const ROOT_INODE = 1;

export interface CachedAttributes {
  attributes: Attributes;
  /**
   * The time for which the kernel may use the attributes, and the name of an entry, without asking
   * again.
   */
  cacheMs: number;
}

/**
 * An inode with its attributes, as a lookup returns it. The kernel counts one reference to the
 * inode for each entry, and returns them with `forget`.
 */
export interface Entry extends CachedAttributes {
  inode: number;
}

export interface DirectoryEntry {
  name: ByteString;
  ino: bigint;
  /** The file type bits of the mode. */
  mode: bigint;
  /** The offset at which the directory continues after this entry. */
  next: bigint;
}

/** The fields of `fs.StatsFs`. */
export type Usage = Record<"bsize" | "blocks" | "bfree" | "bavail" | "files" | "ffree", number>;

/** The process that makes a request. */
export interface Caller {
  uid: number;
  gid: number;
}

/** What `setattr` changes. */
export interface AttributeChanges {
  mode: number | undefined;
  uid: number | undefined;
  gid: number | undefined;
  size: number | undefined;
  /** The access time and the modification time, as utimensat(2) takes them. */
  times: BigInt64Array | undefined;
}

/**
 * One field of a request. It is decoded from as many arguments of the callback as it has C types.
 */
interface Field<Value> {
  types: string[];
  decode(args: unknown[], request: Pointer): Value;
}

const int32: Field<number> = { types: ["uint32_t"], decode: ([value]) => Number(value) };
const int64: Field<number> = { types: ["uint64_t"], decode: ([value]) => Number(value) };
const cookie: Field<bigint> = {
  types: ["int64_t"],
  decode: ([value]) => BigInt(value as number | bigint),
};
const name: Field<ByteString> = {
  types: ["void *"],
  decode: ([text]) => copyFrom(text as Pointer, strlen(text)).toString("latin1"),
};
const bytes: Field<Buffer> = {
  types: ["void *", "size_t"],
  decode: ([data, size]) => copyFrom(data as Pointer | null, Number(size)),
};

/** The size of struct fuse_file_info, and the offsets of its fields. */
const FILE_INFO = { sizeBytes: 64, flags: 0, fh: 16 };
const fileInfoField = (offset: number): Field<number> => ({
  types: ["void *"],
  decode: ([info]) => copyFrom(info as Pointer, offset + 4).readUInt32LE(offset),
});
const openFlags = fileInfoField(FILE_INFO.flags);
/** What `open`, `create` or `opendir` has returned. */
const handle = fileInfoField(FILE_INFO.fh);
const openFile: Field<{ handle: number; flags: number }> = {
  types: ["void *"],
  decode: (args, request) => ({
    handle: handle.decode(args, request),
    flags: openFlags.decode(args, request),
  }),
};
const optionalHandle: Field<number | undefined> = {
  types: ["void *"],
  decode: (args, request) => (args[0] ? handle.decode(args, request) : undefined),
};

const caller: Field<Caller> = {
  types: [],
  decode(_, request) {
    const context = copyFrom(fuse.context(request), 8);
    return { uid: context.readUInt32LE(0), gid: context.readUInt32LE(4) };
  },
};

const SET = {
  MODE: 1,
  UID: 2,
  GID: 4,
  SIZE: 8,
  ATIME: 16,
  MTIME: 32,
  ATIME_NOW: 128,
  MTIME_NOW: 256,
};
const UTIME_NOW = 2n ** 30n - 1n;
const UTIME_OMIT = 2n ** 30n - 2n;

const changes: Field<AttributeChanges> = {
  types: ["void *", "int"],
  decode([pointer, mask]) {
    const stat = copyFrom(pointer as Pointer, STAT.sizeBytes);
    const has = (bits: number) => (Number(mask) & bits) !== 0;
    const time = (offset: number, set: number, now: number) => {
      if (has(now)) return [0n, UTIME_NOW];
      return has(set)
        ? [stat.readBigInt64LE(offset), stat.readBigInt64LE(offset + 8)]
        : [0n, UTIME_OMIT];
    };
    const times = [
      ...time(STAT.atimeNs, SET.ATIME, SET.ATIME_NOW),
      ...time(STAT.mtimeNs, SET.MTIME, SET.MTIME_NOW),
    ];
    return {
      mode: has(SET.MODE) ? stat.readUInt32LE(STAT.mode) : undefined,
      uid: has(SET.UID) ? stat.readUInt32LE(STAT.uid) : undefined,
      gid: has(SET.GID) ? stat.readUInt32LE(STAT.gid) : undefined,
      size: has(SET.SIZE) ? Number(stat.readBigInt64LE(STAT.size)) : undefined,
      times: has(SET.ATIME | SET.MTIME) ? BigInt64Array.from(times) : undefined,
    };
  },
};

/** Encodes struct fuse_entry_param. */
function encodeEntry({ inode, attributes, cacheMs }: Entry): Buffer {
  const entry = Buffer.allocUnsafe(16 + STAT.sizeBytes + 16).fill(0);
  entry.writeBigUInt64LE(BigInt(inode));
  encodeStat(attributes).copy(entry, 16);
  entry.writeDoubleLE(cacheMs / 1000, 16 + STAT.sizeBytes);
  entry.writeDoubleLE(cacheMs / 1000, 16 + STAT.sizeBytes + 8);
  return entry;
}

function encodeFileInfo(fh: number): Buffer {
  const info = Buffer.alloc(FILE_INFO.sizeBytes);
  info.writeUInt32LE(fh, FILE_INFO.fh);
  return info;
}

const MAX_NAME = 255;

const reply = {
  none: (request: Pointer, _: undefined) => fuse.replyNone(request),
  done: (request: Pointer, _: undefined) => fuse.replyError(request, 0),
  entry: (request: Pointer, entry: Entry) => fuse.replyEntry(request, encodeEntry(entry)),
  created: (request: Pointer, file: Entry & { handle: number }) =>
    fuse.replyCreate(request, encodeEntry(file), encodeFileInfo(file.handle)),
  attributes: (request: Pointer, { attributes, cacheMs }: CachedAttributes) =>
    fuse.replyAttributes(request, encodeStat(attributes), cacheMs / 1000),
  handle: (request: Pointer, fh: number) => fuse.replyOpen(request, encodeFileInfo(fh)),
  written: (request: Pointer, count: number) => fuse.replyWrite(request, count),
  data: (request: Pointer, data: Buffer) => fuse.replyBuffer(request, data, data.length),
  /** Replies with an extended attribute's value, or with its size if the request has the size 0. */
  xattr: (request: Pointer, value: Buffer | number) =>
    typeof value === "number"
      ? fuse.replyXattrSize(request, value)
      : fuse.replyBuffer(request, value, value.length),

  usage(request: Pointer, { bsize, blocks, bfree, bavail, files, ffree }: Usage) {
    const statvfs = [
      bsize,
      bsize,
      blocks,
      bfree,
      bavail,
      files,
      ffree,
      ffree,
      0,
      0,
      MAX_NAME,
      0,
      0,
      0,
    ];
    fuse.replyStatfs(request, BigUint64Array.from(statvfs, BigInt));
  },

  /** Sends as many entries as fit. The kernel asks for the others again. */
  directory(
    request: Pointer,
    { entries, size }: { entries: readonly DirectoryEntry[]; size: number },
  ) {
    const buffer = Buffer.allocUnsafe(size);
    let used = 0;
    for (const { name, ino, mode, next } of entries) {
      const needed = fuse.addDirectoryEntry(
        request,
        buffer.subarray(used),
        size - used,
        toCString(name),
        encodeStat({ ino, mode }),
        next,
      );
      if (needed > size - used) break;
      used += needed;
    }
    fuse.replyBuffer(request, buffer, used);
  },
};

export interface Operation<Request, Result> {
  /** The operation's position in struct fuse_lowlevel_ops. */
  slot: number;
  /** The C types of the callback's parameters after the request. */
  types: string[];
  decode(request: Pointer, args: unknown[]): Request;
  reply(request: Pointer, result: Result): void;
}

/** @param fields in the order of the callback's parameters */
function operation<Request, Result>(
  slot: number,
  fields: { [Name in keyof Request]: Field<Request[Name]> },
  reply: (request: Pointer, result: Result) => void,
): Operation<Request, Result> {
  const all = Object.entries<Field<unknown>>(fields);
  const decode = (request: Pointer, args: unknown[]) => {
    const decoded: Record<string, unknown> = {};
    for (const [key, field] of all) {
      decoded[key] = field.decode(args.splice(0, field.types.length), request);
    }
    return decoded as Request;
  };
  return { slot, types: all.flatMap(([, { types }]) => types), decode, reply };
}

const inode = int64;

/** In a request with a `name`, `inode` is the directory that has this name. */
export const OPERATIONS = {
  lookup: operation(2, { inode, name }, reply.entry),
  forget: operation(3, { inode, references: int64 }, reply.none),
  getattr: operation(4, { inode, handle: optionalHandle }, reply.attributes),
  setattr: operation(5, { inode, changes, handle: optionalHandle }, reply.attributes),
  readlink: operation(6, { inode }, reply.data),
  mknod: operation(7, { inode, name, mode: int32, device: int64, caller }, reply.entry),
  mkdir: operation(8, { inode, name, mode: int32, caller }, reply.entry),
  unlink: operation(9, { inode, name }, reply.done),
  rmdir: operation(10, { inode, name }, reply.done),
  symlink: operation(11, { target: name, inode, name, caller }, reply.entry),
  rename: operation(12, { inode, name, newParent: inode, newName: name, flags: int32 }, reply.done),
  link: operation(13, { source: inode, inode, name }, reply.entry),
  open: operation(14, { inode, flags: openFlags }, reply.handle),
  read: operation(15, { inode, size: int64, offset: int64, handle }, reply.data),
  write: operation(16, { inode, data: bytes, offset: int64, file: openFile }, reply.written),
  flush: operation(17, { inode, handle }, reply.done),
  release: operation(18, { inode, handle }, reply.done),
  fsync: operation(19, { inode, dataOnly: int32, handle }, reply.done),
  opendir: operation(20, { inode, flags: openFlags }, reply.handle),
  readdir: operation(21, { inode, size: int64, offset: cookie, handle }, reply.directory),
  releasedir: operation(22, { inode, handle }, reply.done),
  fsyncdir: operation(23, { inode, dataOnly: int32, handle }, reply.done),
  statfs: operation(24, { inode }, reply.usage),
  setxattr: operation(25, { inode, key: name, value: bytes, flags: int32 }, reply.done),
  getxattr: operation(26, { inode, key: name, size: int64 }, reply.xattr),
  listxattr: operation(27, { inode, size: int64 }, reply.xattr),
  removexattr: operation(28, { inode, key: name }, reply.done),
  create: operation(30, { inode, name, mode: int32, flags: openFlags, caller }, reply.created),
  fallocate: operation(
    40,
    { inode, mode: int32, offset: int64, length: int64, handle },
    reply.done,
  ),
};

export type Method = keyof typeof OPERATIONS;
export type RequestOf<Name extends Method> = ReturnType<(typeof OPERATIONS)[Name]["decode"]>;
export type ResultOf<Name extends Method> = Parameters<(typeof OPERATIONS)[Name]["reply"]>[1];

/**
 * The handlers of a FUSE file system, one for each method. A method fails by throwing an error with
 * an `errno`, as the functions of node:fs do. Other requests are served while a promise is pending.
 */
export type FileSystem = {
  [Name in Method]: (request: RequestOf<Name>) => ResultOf<Name> | Promise<ResultOf<Name>>;
};
