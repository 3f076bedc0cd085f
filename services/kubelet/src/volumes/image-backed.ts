// Volumes of the default StorageClass that have a size: each is an ext4 image in the directory of
// its PersistentVolume.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Mutex } from "@flotilla/base";
import {
  createImage,
  findLoopDevice,
  growImage,
  mkfs,
  mountImage,
  VOLUME_IMAGE,
} from "@flotilla/linux/disk-image.ts";
import { countMountsAt } from "@flotilla/process/mount-table.ts";
import { Code, RpcError } from "@flotilla/rpc";
import type { Exec } from "../exec.ts";

const CAP_SYS_RESOURCE = 24n;

/**
 * Serializes operations on volume images. Pods that share a volume may start at the same time, but
 * its image must never get two loop devices.
 */
const imageMutex = new Mutex();

export interface ImageBackedVolume {
  /** The PersistentVolume's path on this node. Deleting it deletes the volume. */
  directory: string;
  sizeBytes: number;
  mountOptions: readonly string[];
}

const getImagePath = ({ directory }: ImageBackedVolume): string => join(directory, VOLUME_IMAGE);

/**
 * Mounts the volume for a pod, and creates it first if it is new. Idempotent.
 * @throws Error
 */
export function mountImageBacked(
  exec: Exec,
  volume: ImageBackedVolume,
  target: string,
): Promise<void> {
  const image = getImagePath(volume);
  return imageMutex.runExclusive(async () => {
    if (countMountsAt(target) > 0) return;
    if (!existsSync(image)) {
      await createImage(image, volume.sizeBytes, (file) => format(exec, file));
    }
    await mountImage(exec, image, target, volume.mountOptions);
  });
}

/**
 * Creates a file system in an image file. A new volume is empty and writable by everyone, as a
 * directory of the local-path provisioner is.
 */
async function format(exec: Exec, file: string): Promise<void> {
  await mkfs(exec, file);
  await exec("debugfs", ["-w", "-R", "rmdir lost+found", file]);
  await exec("debugfs", ["-w", "-R", "set_inode_field / mode 040777", file]);
}

/**
 * Grows the volume's file system. A volume that doesn't exist yet gets the size when it is created.
 * @throws RpcError FAILED_PRECONDITION, as a CSI driver does, if this node can only grow it while
 *   no pod uses it
 */
export function expandImageBacked(exec: Exec, volume: ImageBackedVolume): Promise<void> {
  const image = getImagePath(volume);
  return imageMutex.runExclusive(async () => {
    if (!existsSync(image)) return;
    if (!canResizeOnline() && (await findLoopDevice(exec, image))) {
      throw new RpcError(
        Code.FAILED_PRECONDITION,
        "without CAP_SYS_RESOURCE, a volume can't grow while it is in use; recreate its pods",
      );
    }
    await growImage(exec, image, volume.sizeBytes);
  });
}

function canResizeOnline(): boolean {
  const effective = /^CapEff:\s+(\w+)/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1] ?? "0";
  return ((BigInt(`0x${effective}`) >> CAP_SYS_RESOURCE) & 1n) === 1n;
}
