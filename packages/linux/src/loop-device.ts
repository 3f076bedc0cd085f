// Loop devices (loop(4)), and what a power failure does to the file systems on them.

import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  type StatsFs,
  statfsSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename } from "node:path";
import { hasErrorCode, unlessErrorCode } from "@flotilla/base";
import { ioctl, splitDeviceNumber } from "./syscalls.ts";

/**
 * The shutdown ioctl, from linux/fs.h. With this flag, the file system stops without writing either
 * data or its journal.
 */
const FS_IOC_SHUTDOWN = 0x8004587d;
const SHUTDOWN_NOLOGFLUSH = 2;

/** The constants for loop devices, from linux/loop.h. */
const LOOP_SET_FD = 0x4c00;
const LOOP_SET_STATUS64 = 0x4c04;
const LOOP_GET_STATUS64 = 0x4c05;
const LOOP_CONFIGURE = 0x4c0a;
const LOOP_INFO64 = { sizeBytes: 232, lo_device: 0, lo_inode: 8, lo_offset: 24, lo_flags: 52 };
const LOOP_CONFIG = { sizeBytes: 304, fd: 0, info: 8 };
const LO_FLAGS_AUTOCLEAR = 4;
const BEYOND_ANY_FILE = 2n ** 62n;

/** The numbers from this one on belong to nodes; see `loop-range.ts`. */
export const FIRST_NODE_LOOP_DEVICE = 4096;
/** On a node, this many of its devices are also named /dev/loop0, /dev/loop1 and so on. */
export const SHORT_LOOP_NAMES = 8;

/** What ext4 reserves for its metadata by default: 2 % of the blocks, up to this many. */
const MAX_METADATA_BLOCKS = 4096;
/** The unit of `st_blocks`. */
const SECTOR_BYTES = 512;

export interface LoopDevice {
  /** The path of the device, such as "/dev/loop3". */
  path: string;
  /** The file behind it. */
  image: string;
}

/**
 * Returns the loop device that has a file's file system, or undefined if there is no such file, or
 * it is on another kind of device.
 */
export function loopDeviceAt(path: string): LoopDevice | undefined {
  const stat = statSync(path, { bigint: true, throwIfNoEntry: false });
  return stat && loopDeviceWith(stat.dev);
}

function loopDeviceWith(number: bigint): LoopDevice | undefined {
  const { major, minor } = splitDeviceNumber(number);
  const block = `/sys/dev/block/${major}:${minor}`;
  const file = unlessErrorCode(["ENOENT"], () =>
    readFileSync(`${block}/loop/backing_file`, "utf8"),
  );
  return file === undefined
    ? undefined
    : { path: `/dev/${basename(readlinkSync(block))}`, image: file.replace(/\n$/, "") };
}

/**
 * Makes a file system discard all writes that haven't reached its image. All its I/O fails until it
 * is mounted again.
 * It does nothing unless the directory is on this image, because on another file system it could
 * take down the host.
 */
export function discardUnsyncedWrites(directory: string, image: string): void {
  const fd = openSync(directory, "r");
  try {
    if (loopDeviceWith(fstatSync(fd, { bigint: true }).dev)?.image === image) {
      ioctl(fd, FS_IOC_SHUTDOWN, Uint32Array.of(SHUTDOWN_NOLOGFLUSH));
    }
  } finally {
    closeSync(fd);
  }
}

/**
 * Returns the space that a file system's cached writes and preallocated files don't occupy in its
 * sparse image yet.
 */
export function measureUnwrittenBytes(directory: string, image: string): number {
  const bytes = withFileSystem(
    directory,
    image,
    ({ blocks, bfree, bsize }) => (blocks - bfree) * bsize - statSync(image).blocks * SECTOR_BYTES,
  );
  return Math.max(0, bytes ?? 0);
}

/**
 * Reserves the free space of an ext4 file system beyond `maxBytes`, so that not even root can use
 * it. It writes nothing to the image, and lasts until the next call or mount. See
 * `reserved_clusters` in the kernel's Documentation/admin-guide/ext4.rst.
 */
export function limitAvailableSpace(directory: string, image: string, maxBytes: number): void {
  withFileSystem(directory, image, ({ blocks, bfree, bsize }, device) => {
    const reserved = Math.max(Math.min(blocks / 50, MAX_METADATA_BLOCKS), bfree - maxBytes / bsize);
    writeFileSync(
      `/sys/fs/ext4/${basename(device.path)}/reserved_clusters`,
      String(Math.floor(reserved)),
    );
  });
}

/**
 * Calls `use` only if the directory is on this image. Meanwhile, its loop device can't be freed and
 * given to someone else.
 */
function withFileSystem<T>(
  directory: string,
  image: string,
  use: (stats: StatsFs, device: LoopDevice) => T,
): T | undefined {
  const fd = unlessErrorCode(["ENOENT", "EIO"], () => openSync(directory, "r"));
  if (fd === undefined) return undefined;
  try {
    const device = loopDeviceWith(fstatSync(fd, { bigint: true }).dev);
    return device?.image === image ? use(statfsSync(`/proc/self/fd/${fd}`), device) : undefined;
  } finally {
    closeSync(fd);
  }
}

/**
 * Attaches a file to an open loop device. The kernel detaches it when the device is neither open
 * nor mounted any more.
 * @throws Error with the code EBUSY if the device is in use
 */
export function attachFile(device: number, file: number): void {
  const config = Buffer.alloc(LOOP_CONFIG.sizeBytes);
  const info = config.subarray(LOOP_CONFIG.info);
  config.writeUInt32LE(file, LOOP_CONFIG.fd);
  info.writeUInt32LE(LO_FLAGS_AUTOCLEAR, LOOP_INFO64.lo_flags);
  try {
    ioctl(device, LOOP_CONFIGURE, config);
  } catch (error) {
    // Before Linux 5.8, it takes two requests.
    if (!hasErrorCode(error, "EINVAL", "ENOTTY")) throw error;
    ioctl(device, LOOP_SET_FD, file);
    ioctl(device, LOOP_SET_STATUS64, info);
  }
}

/**
 * Moves an open loop device past the end of its file, so that all its I/O fails. A process with an
 * open file keeps the old file system alive, and the kernel would later write its stale metadata
 * over the new file system's metadata.
 */
export function disconnectLoopDevice(device: number): void {
  const info = readInfo(device);
  info.writeBigUInt64LE(BEYOND_ANY_FILE, LOOP_INFO64.lo_offset);
  ioctl(device, LOOP_SET_STATUS64, info);
}

function readInfo(device: number): Buffer {
  const info = Buffer.alloc(LOOP_INFO64.sizeBytes);
  ioctl(device, LOOP_GET_STATUS64, info);
  return info;
}

/** An open loop device. It stays attached to its file while it is open. */
export interface OpenLoopDevice extends Disposable {
  path: string;
}

/**
 * On a node that has its own range of loop devices, returns their files. Those with short names
 * come last, so that they stay free for the node's users. Elsewhere, the list is empty.
 */
export function listNodeLoopDevices(): string[] {
  if (existsSync("/dev/loop-control")) return [];
  const paths = readdirSync("/dev")
    .map((name) => Number(/^loop(\d+)$/.exec(name)?.[1]))
    .filter((number) => number >= FIRST_NODE_LOOP_DEVICE)
    .sort((a, b) => a - b)
    .map((number) => `/dev/loop${number}`);
  return [...paths.slice(SHORT_LOOP_NAMES), ...paths.slice(0, SHORT_LOOP_NAMES)];
}

/** Opens the one of these loop devices that is attached to an image, if there is one. */
export function openAttachedDevice(
  paths: readonly string[],
  image: string,
): OpenLoopDevice | undefined {
  const { dev, ino } = statSync(image, { bigint: true });
  return openFirst(paths.filter(isAttached), (device) => {
    const info = readInfo(device);
    return (
      info.readBigUInt64LE(LOOP_INFO64.lo_device) === dev &&
      info.readBigUInt64LE(LOOP_INFO64.lo_inode) === ino
    );
  });
}

/**
 * Attaches an image to the first of these loop devices that is free.
 * @throws Error if none is
 */
export function attachImage(paths: readonly string[], image: string): OpenLoopDevice {
  const file = openSync(image, "r+");
  try {
    const attached = openFirst(paths, (device) => {
      attachFile(device, file);
      return true;
    });
    if (!attached) throw new Error(`this node has no free loop device for ${image}`);
    return attached;
  } finally {
    closeSync(file);
  }
}

const isAttached = (path: string): boolean => existsSync(`/sys/block/${basename(path)}/loop`);

/** Returns the first device that `accepts` takes. Those that are missing or busy are skipped. */
function openFirst(
  paths: readonly string[],
  accepts: (device: number) => boolean,
): OpenLoopDevice | undefined {
  for (const path of paths) {
    const device = unlessErrorCode(["ENXIO"], () => openSync(path, "r+"));
    if (device === undefined) continue;
    using cleanup = new DisposableStack();
    cleanup.adopt(device, closeSync);
    if (unlessErrorCode(["ENXIO", "EBUSY"], () => accepts(device))) {
      cleanup.move();
      return { path, [Symbol.dispose]: () => closeSync(device) };
    }
  }
  return undefined;
}
