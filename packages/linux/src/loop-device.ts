// Loop devices (loop(4)), and what a power failure does to the file systems on them.

import { closeSync, constants, fstatSync, openSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { basename } from "node:path";
import { hasErrorCode, unlessErrorCode } from "@flotilla/base";
import { ioctl, mknod } from "./syscalls.ts";

/** From linux/fs.h. With this flag, the file system stops without writing either data or its journal. */
const FS_IOC_SHUTDOWN = 0x8004587d;
const SHUTDOWN_NOLOGFLUSH = 2;

/** From the kernel's Documentation/admin-guide/devices.txt. */
const LOOP_MAJOR = 7;
const LOOP_CONTROL = { major: 10, minor: 237 };
/** The kernel hands out the lowest free number, so this limits the loop devices of the whole host. */
const DEVICE_FILES = 512;

export interface LoopDevice {
  /** Such as "/dev/loop3". */
  path: string;
  /** The file behind it. */
  image: string;
}

/** Returns the loop device that has a file's file system, or undefined if there is no such file, or it is on another kind of device. */
export function loopDeviceAt(path: string): LoopDevice | undefined {
  const stat = statSync(path, { bigint: true, throwIfNoEntry: false });
  return stat && loopDeviceWith(stat.dev);
}

function loopDeviceWith(number: bigint): LoopDevice | undefined {
  const major = (number >> 8n) & 0xfffn;
  const minor = (number & 0xffn) | ((number >> 12n) & 0xfff00n);
  const block = `/sys/dev/block/${major}:${minor}`;
  const file = unlessErrorCode(["ENOENT"], () => readFileSync(`${block}/loop/backing_file`, "utf8"));
  return file === undefined ? undefined : { path: `/dev/${basename(readlinkSync(block))}`, image: file.replace(/\n$/, "") };
}

/**
 * Makes a file system discard all writes that haven't reached its image. All its I/O fails until it is mounted again.
 * It does nothing unless the directory is on this image, because on another file system it could take down the host.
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
 * Creates the files of loop devices in a container's /dev, where the kernel doesn't. Its device cgroup decides whether they can be opened.
 * @returns false if this process may not create device files, as in a user namespace
 */
export function createLoopDeviceFiles(): boolean {
  const create = (name: string, type: number, major: number, minor: number) =>
    unlessErrorCode(["EEXIST"], () => mknod(`/dev/${name}`, type | 0o600, major, minor));
  // Each device is followed by the numbers of its partitions.
  const partitions = Number(unlessErrorCode(["ENOENT"], () => readFileSync("/sys/module/loop/parameters/max_part", "utf8")) ?? 0);
  try {
    create("loop-control", constants.S_IFCHR, LOOP_CONTROL.major, LOOP_CONTROL.minor);
    for (let index = 0; index < DEVICE_FILES; index++) create(`loop${index}`, constants.S_IFBLK, LOOP_MAJOR, index * (partitions + 1));
    return true;
  } catch (error) {
    if (!hasErrorCode(error, "EPERM")) throw error;
    return false;
  }
}
