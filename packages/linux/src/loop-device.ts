// Loop devices (loop(4)), and what a power failure does to the file systems on them.

import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  readFileSync,
  readlinkSync,
  type StatsFs,
  statfsSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename } from "node:path";
import { hasErrorCode, unlessErrorCode } from "@flotilla/base";
import { ioctl, mknod } from "./syscalls.ts";

/**
 * From linux/fs.h. With this flag, the file system stops without writing either data or its
 * journal.
 */
const FS_IOC_SHUTDOWN = 0x8004587d;
const SHUTDOWN_NOLOGFLUSH = 2;

/** From the kernel's Documentation/admin-guide/devices.txt. */
const LOOP_MAJOR = 7;
const LOOP_CONTROL = { major: 10, minor: 237 };
/**
 * The kernel hands out the lowest free number, so this limits the loop devices of the whole host.
 */
const DEVICE_FILES = 512;

/** What ext4 reserves for its metadata by default: 2 % of the blocks, up to this many. */
const MAX_METADATA_BLOCKS = 4096;
/** The unit of `st_blocks`. */
const SECTOR_BYTES = 512;

export interface LoopDevice {
  /** Such as "/dev/loop3". */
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
  const major = (number >> 8n) & 0xfffn;
  const minor = (number & 0xffn) | ((number >> 12n) & 0xfff00n);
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
    if (loopDeviceWith(fstatSync(fd, { bigint: true }).dev)?.image === image)
      ioctl(fd, FS_IOC_SHUTDOWN, Uint32Array.of(SHUTDOWN_NOLOGFLUSH));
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
 * Creates the files of loop devices in a container's /dev, where the kernel doesn't. Its device
 * cgroup decides whether they can be opened.
 * @returns false if this process may not create device files, as in a user namespace
 */
export function createLoopDeviceFiles(): boolean {
  const create = (name: string, type: number, major: number, minor: number) =>
    unlessErrorCode(["EEXIST"], () => mknod(`/dev/${name}`, type | 0o600, major, minor));
  // Each device is followed by the numbers of its partitions.
  const partitions = Number(
    unlessErrorCode(["ENOENT"], () =>
      readFileSync("/sys/module/loop/parameters/max_part", "utf8"),
    ) ?? 0,
  );
  try {
    create("loop-control", constants.S_IFCHR, LOOP_CONTROL.major, LOOP_CONTROL.minor);
    for (let index = 0; index < DEVICE_FILES; index++)
      create(`loop${index}`, constants.S_IFBLK, LOOP_MAJOR, index * (partitions + 1));
    return true;
  } catch (error) {
    if (!hasErrorCode(error, "EPERM")) throw error;
    return false;
  }
}
