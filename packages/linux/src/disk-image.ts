// ext4 file systems in sparse files, mounted through loop devices (loop(4)). All of this needs root
// and e2fsprogs.

import {
  closeSync,
  fsyncSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import { attachImage, listNodeLoopDevices, openAttachedDevice } from "./loop-device.ts";

/**
 * Runs a command and resolves to its stdout.
 * @throws Error if it fails
 */
export type Exec = (command: string, args: string[]) => Promise<string>;

/** The name of the image in the directory of a volume that has a size. */
export const VOLUME_IMAGE = "disk.img";

/** A smaller file system has no room for a journal. */
const MIN_IMAGE_BYTES = 4 * 2 ** 20;
const BLOCK_BYTES = 4096;

const imageSizeBytes = (requestedBytes: number): number =>
  Math.ceil(Math.max(MIN_IMAGE_BYTES, requestedBytes) / BLOCK_BYTES) * BLOCK_BYTES;

/**
 * Creates an image atomically and durably. It only occupies the space that is written to it.
 * @param format creates the file system in a file, for example with `mkfs`
 */
export async function createImage(
  image: string,
  sizeBytes: number,
  format: (file: string) => Promise<unknown>,
): Promise<void> {
  const partial = `${image}.partial`;
  mkdirSync(dirname(image), { recursive: true });
  try {
    writeFileSync(partial, "", { mode: 0o600 });
    truncateSync(partial, imageSizeBytes(sizeBytes));
    await format(partial);
    syncFile(partial);
    renameSync(partial, image);
  } finally {
    rmSync(partial, { force: true });
  }
  syncFile(dirname(image));
}

/**
 * Creates an ext4 file system without blocks that are reserved for root. A sparse file is all
 * zeros, so none have to be written.
 */
export const mkfs = (exec: Exec, file: string, options: readonly string[] = []): Promise<unknown> =>
  exec("mkfs.ext4", [
    "-q",
    "-F",
    "-m0",
    "-E",
    "lazy_itable_init=1,lazy_journal_init=1",
    ...options,
    file,
  ]);

/**
 * Mounts an image. The kernel frees the loop device together with its last mount, so nobody ever
 * has to detach one. If the image is mounted already, its device is reused, and both mounts
 * share one file system. Don't call this concurrently for one image.
 */
export async function mountImage(
  exec: Exec,
  image: string,
  target: string,
  options: readonly string[] = [],
): Promise<void> {
  mkdirSync(target, { recursive: true });
  // With `discard`, the space of deleted files is returned to the file system that has the image.
  const all = ["discard", "noinit_itable", ...options];
  const own = listNodeLoopDevices();
  if (own.length === 0) {
    await exec("mount", ["-t", "ext4", "-o", ["loop", ...all].join(","), image, target]);
    return;
  }

  // mount(8) can't open the devices of other nodes, and then compares their images by path. It
  // would mistake the volume of a cloned cluster for this one.
  using device = openAttachedDevice(own, image) ?? attachImage(own, image);
  // With this option, mount(8) would put a second loop device on top.
  const others = all.filter((option) => !option.startsWith("sizelimit="));
  await exec("mount", ["-t", "ext4", "-o", others.join(","), device.path, target]);
}

/** Returns the loop device through which an image is in use, such as "/dev/loop3". */
export async function findLoopDevice(exec: Exec, image: string): Promise<string | undefined> {
  const own = listNodeLoopDevices();
  if (own.length > 0) {
    using device = openAttachedDevice(own, image);
    return device?.path;
  }

  const [device] = (
    await exec("losetup", ["--associated", image, "--noheadings", "--output", "NAME"])
  ).split("\n");
  return device?.trim() || undefined;
}

/**
 * Grows an image and its file system. Idempotent. If the image is mounted, the kernel requires
 * CAP_SYS_RESOURCE.
 */
export async function growImage(exec: Exec, image: string, sizeBytes: number): Promise<void> {
  if (statSync(image).size < imageSizeBytes(sizeBytes)) {
    truncateSync(image, imageSizeBytes(sizeBytes));
  }
  const device = await findLoopDevice(exec, image);
  if (device) {
    await exec("losetup", ["--set-capacity", device]);
    await exec("resize2fs", [device]);
  } else {
    // After a power failure, the journal must be replayed first. A full check would create
    // lost+found.
    await exec("e2fsck", ["-p", "-E", "journal_only", image]);
    await exec("resize2fs", ["-f", image]);
  }
  syncFile(image);
}

function syncFile(path: string): void {
  const fd = openSync(path, "r");
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
