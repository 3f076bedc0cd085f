// Loop devices have no namespace, so each node gets a range of their numbers, far above those that
// the host uses. Its device cgroup allows only that range. Invariants:
// 1. A range is claimed by attaching its first device, the marker, to an empty file. The kernel
//    detaches it when the last process closes it, so a claim needs no record and can't be leaked.
// 2. A range is only claimed while all of its devices are free.
// 3. `losetup --find` on the host takes the lowest free device that exists. So the free devices of
//    a range are deleted, and while it has any devices, there are spare ones below all ranges.

import {
  closeSync,
  constants,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
import type { DeviceRule } from "./device-cgroup.ts";
import { attachFile, FIRST_NODE_LOOP_DEVICE, SHORT_LOOP_NAMES } from "./loop-device.ts";
import { createMemoryFile, ioctl, mknod, splitDeviceNumber } from "./syscalls.ts";

/**
 * The constants for loop devices, from linux/loop.h, and the kernel's
 * Documentation/admin-guide/devices.txt.
 */
const LOOP_CLR_FD = 0x4c01;
const LOOP_CTL_ADD = 0x4c80;
const LOOP_CTL_REMOVE = 0x4c81;
const LOOP_MAJOR = 7;
const LOOP_CONTROL = { major: 10, minor: 237 };
const MINOR_NUMBERS = 2 ** 20;

const RANGE_SIZE = 256;
const SPARE_HOST_DEVICES = 16;
/** How many free devices a range keeps if the kernel doesn't create them when they are opened. */
const SPARE_NODE_DEVICES = 12;
/** Deleting a device blocks the caller for about 30 ms. */
const MAX_DELETIONS_AT_ONCE = 4;

/** A range of loop devices that this process has claimed. */
export class LoopRange {
  /** The number of the marker, as in /dev/loop4096. The node's devices follow it. */
  readonly first: number;
  private readonly control: number;
  private readonly marker: number;
  private readonly createsOnOpen: boolean;

  private constructor(first: number, control: number, marker: number) {
    this.first = first;
    this.control = control;
    this.marker = marker;
    this.createsOnOpen = probeCreationOnOpen(control, first + RANGE_SIZE - 1);
  }

  /**
   * Claims the lowest range that is free. Returns undefined if this process may not use loop
   * devices, or the kernel has none.
   * @param owner is shown by `losetup --list` on the host
   * @param previous a range that the owner still uses, as `findRange` returns it
   * @throws Error if all ranges are taken
   */
  static claim(owner: string, previous?: number): LoopRange | undefined {
    const control = openControl();
    if (control === undefined) return undefined;
    // A container may be allowed to open the control device, but no loop device.
    return unlessErrorCode(["EPERM"], () => LoopRange.claimWith(control, owner, previous));
  }

  private static claimWith(control: number, owner: string, previous?: number): LoopRange {
    using cleanup = new DisposableStack();
    cleanup.adopt(control, closeSync);
    const finish = (first: number, marker: number) => {
      cleanup.move();
      return new LoopRange(first, control, marker);
    };

    if (previous !== undefined) {
      const marker = openMarker(control, previous);
      unlessErrorCode(["EBUSY"], () => attachMarker(marker, owner));
      return finish(previous, marker);
    }

    const end = MINOR_NUMBERS / readMinorsPerDevice();
    const taken = new Set(listDevices().filter(isAttached).map(getRangeStart));
    for (let first = FIRST_NODE_LOOP_DEVICE; first < end; first += RANGE_SIZE) {
      const marker = taken.has(first) ? undefined : tryClaim(control, first, owner);
      if (marker !== undefined) return finish(first, marker);
    }
    throw new Error("this host has no free range of loop devices for another node");
  }

  /** A process that opens this file keeps the range claimed, also after this one has exited. */
  get markerPath(): string {
    return `/proc/${process.pid}/fd/${this.marker}`;
  }

  /** Allows all devices of the range except for the marker. */
  get rule(): DeviceRule {
    const step = readMinorsPerDevice();
    const minors = [(this.first + 1) * step, (this.first + RANGE_SIZE) * step - 1] as const;
    return { type: "b", major: LOOP_MAJOR, minors };
  }

  /**
   * Creates the range's files in /dev. Without /dev/loop-control, losetup(8) and mount(8) search
   * that directory for a free device. Recent versions take /dev/loop0 to /dev/loop7 for granted.
   * @returns a handle that deletes the files
   */
  createFiles(): Disposable {
    const step = readMinorsPerDevice();
    const files = new DisposableStack();
    const create = (path: string, make: (path: string) => void) =>
      unlessErrorCode(["EEXIST"], () => {
        make(path);
        files.defer(() => rmSync(path, { force: true }));
      });

    for (const [i, number] of listMembers(this.first).entries()) {
      const name = `loop${number}`;
      create(`/dev/${name}`, (path) =>
        mknod(path, constants.S_IFBLK | 0o600, LOOP_MAJOR, number * step),
      );
      if (i < SHORT_LOOP_NAMES) create(`/dev/loop${i}`, (path) => symlinkSync(name, path));
    }
    return files;
  }

  /** Maintains invariant 3. Call it every second or so. */
  reconcile(): void {
    const { control, first } = this;
    const existing = listDevices();
    const own = existing.filter((number) => number > first && getRangeStart(number) === first);
    if (own.length === 0 && this.createsOnOpen) return;

    addSpares(control, sequence(0, FIRST_NODE_LOOP_DEVICE), SPARE_HOST_DEVICES, existing);
    if (this.createsOnOpen) {
      const free = own.filter((number) => !isAttached(number));
      for (const number of free.slice(0, MAX_DELETIONS_AT_ONCE)) deleteDevice(control, number);
    } else {
      addSpares(control, listMembers(first), SPARE_NODE_DEVICES, existing);
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.marker);
    closeSync(this.control);
  }
}

/**
 * Returns the first number of the range that contains a device, or undefined if there is none.
 * @param device a device number, such as `st_rdev` of a device file or `st_dev` of a file on it
 */
export function findRange(device: bigint): number | undefined {
  const { major, minor } = splitDeviceNumber(device);
  const number = Math.floor(minor / readMinorsPerDevice());
  return major === LOOP_MAJOR && number >= FIRST_NODE_LOOP_DEVICE
    ? getRangeStart(number)
    : undefined;
}

/**
 * Detaches the devices of a range, as a machine does when it is switched off. Those that are
 * mounted are detached once they are unmounted. The range must be claimed for the caller's node.
 */
export function detachRange(first: number): void {
  const own = listDevices().filter((number) => number > first && getRangeStart(number) === first);
  for (const number of own.filter(isAttached)) {
    // ENXIO means that it has just been detached.
    unlessErrorCode(["ENXIO"], () => {
      const fd = openLoopDevice(number);
      try {
        ioctl(fd, LOOP_CLR_FD);
      } finally {
        closeSync(fd);
      }
    });
  }
}

/** Deletes the free devices of the ranges that nobody has claimed. */
export function deleteUnclaimedDevices(): void {
  const unclaimed = listDevices().filter(
    (number) => number >= FIRST_NODE_LOOP_DEVICE && !isAttached(getRangeStart(number)),
  );
  const control = unclaimed.length > 0 ? openControl() : undefined;
  if (control === undefined) return;
  try {
    for (const number of unclaimed) deleteDevice(control, number);
  } finally {
    closeSync(control);
  }
}

/** Returns the open marker, or undefined if another process was faster. */
function tryClaim(control: number, first: number, owner: string): number | undefined {
  const marker = unlessErrorCode(["ENXIO"], () => openMarker(control, first));
  if (marker === undefined) return undefined;

  using cleanup = new DisposableStack();
  cleanup.adopt(marker, closeSync);
  const isOurs = unlessErrorCode(["EBUSY"], () => {
    attachMarker(marker, owner);
    return true;
  });
  if (!isOurs || listMembers(first).some(isAttached)) return undefined;
  cleanup.move();
  return marker;
}

function openMarker(control: number, first: number): number {
  addDevice(control, first);
  return openLoopDevice(first);
}

/** @throws Error with the code EBUSY if the marker is attached already */
function attachMarker(marker: number, owner: string): void {
  const file = createMemoryFile(`flotilla-${owner}`);
  try {
    attachFile(marker, file);
  } finally {
    closeSync(file);
  }
}

/** Returns whether opening a device's file creates the device (CONFIG_BLOCK_LEGACY_AUTOLOAD). */
function probeCreationOnOpen(control: number, number: number): boolean {
  deleteDevice(control, number);
  const fd = unlessErrorCode(["ENXIO"], () => openLoopDevice(number));
  if (fd === undefined) return false;
  closeSync(fd);
  deleteDevice(control, number);
  return true;
}

/** Makes sure that the lowest `count` of these devices that aren't attached exist. */
function addSpares(
  control: number,
  numbers: readonly number[],
  count: number,
  existing: readonly number[],
): void {
  let spares = 0;
  for (const number of numbers) {
    if (!existing.includes(number)) addDevice(control, number);
    if (!isAttached(number)) spares++;
    if (spares === count) return;
  }
}

function addDevice(control: number, number: number): void {
  unlessErrorCode(["EEXIST"], () => ioctl(control, LOOP_CTL_ADD, number));
}

/** Deletes a loop device, unless it is attached or open, in which case the kernel refuses. */
function deleteDevice(control: number, number: number): void {
  unlessErrorCode(["EBUSY", "ENODEV"], () => ioctl(control, LOOP_CTL_REMOVE, number));
}

const sequence = (start: number, length: number): number[] =>
  Array.from({ length }, (_, i) => start + i);

const listMembers = (first: number): number[] => sequence(first + 1, RANGE_SIZE - 1);

const getRangeStart = (number: number): number => number - (number % RANGE_SIZE);

/** Returns the numbers of the kernel's loop devices. */
const listDevices = (): number[] =>
  (unlessErrorCode(["ENOENT"], () => readdirSync("/sys/block")) ?? [])
    .filter((name) => /^loop\d+$/.test(name))
    .map((name) => Number(name.slice("loop".length)));

const isAttached = (number: number): boolean => existsSync(`/sys/block/loop${number}/loop`);

/**
 * Returns how many minor numbers each loop device takes: one for itself, and one for each possible
 * partition.
 */
function readMinorsPerDevice(): number {
  const partitions = unlessErrorCode(["ENOENT"], () =>
    readFileSync("/sys/module/loop/parameters/max_part", "utf8"),
  );
  return Number(partitions ?? 0) + 1;
}

const openControl = (): number | undefined =>
  unlessErrorCode(["EPERM", "EACCES", "EROFS", "ENODEV", "ENXIO"], () =>
    openDevice("loop-control", constants.S_IFCHR, LOOP_CONTROL.major, LOOP_CONTROL.minor),
  );

const openLoopDevice = (number: number): number =>
  openDevice(`loop${number}`, constants.S_IFBLK, LOOP_MAJOR, number * readMinorsPerDevice());

/** Opens a device, also in a container whose /dev has no file for it. */
function openDevice(name: string, type: number, major: number, minor: number): number {
  if (statSync(`/dev/${name}`, { throwIfNoEntry: false })) return openSync(`/dev/${name}`, "r");

  const temporary = `/dev/.flotilla-${name}-${process.pid}`;
  try {
    mknod(temporary, type | 0o600, major, minor);
    return openSync(temporary, "r");
  } finally {
    rmSync(temporary, { force: true });
  }
}
