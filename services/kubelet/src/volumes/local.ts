// PersistentVolumes of the type `local`: a directory or a disk of one node.

import { mkdir, realpath, stat } from "node:fs/promises";
import { Mutex, undefinedIfMissing } from "@flotilla/base";
import { countMountsAt } from "@flotilla/process/mount-table.ts";
import { formatError } from "../errors.ts";
import type { Exec } from "../exec.ts";

export interface LocalVolume {
  /** A directory or a block device. */
  path: string;
  /** The file system that an empty block device gets. The default is ext4. */
  fsType: string | undefined;
  readOnly: boolean;
  mountOptions: readonly string[];
}

const DEFAULT_FS_TYPE = "ext4";

/**
 * Serializes operations on local disks. Pods that share a disk may start at the same time, but only
 * one of them may format or resize it at a time.
 */
const diskMutex = new Mutex();

/**
 * Makes the volume's files available, and returns their directory. A missing directory isn't
 * created, because an empty one would hide that a disk isn't mounted.
 * @param target where the volume is mounted, if it is a disk or has mount options
 * @throws Error
 */
export async function mountLocal(exec: Exec, volume: LocalVolume, target: string): Promise<string> {
  const { path, mountOptions } = volume;
  const found = await stat(path).catch(undefinedIfMissing);
  if (!found) throw new Error(`path "${path}" does not exist`);
  const isDisk = found.isBlockDevice();
  if (!isDisk && !found.isDirectory()) {
    throw new Error("only directory and block device are supported");
  }
  if (!isDisk && mountOptions.length === 0) return realpath(path);
  if (countMountsAt(target) > 0) return target;
  await mkdir(target, { recursive: true, mode: 0o750 });
  if (isDisk) {
    await mountDisk(exec, volume, target);
  } else {
    await exec("mount", ["-o", ["bind", ...mountOptions].join(","), path, target]);
  }
  return target;
}

/**
 * Mounts a disk, and formats it before if it is empty. A disk that has any file system or partition
 * table is never formatted.
 */
export async function mountDisk(
  exec: Exec,
  { path, fsType, readOnly, mountOptions }: LocalVolume,
  target: string,
): Promise<void> {
  const type = fsType || DEFAULT_FS_TYPE;
  const format = async () => {
    // Unlike blkid, wipefs distinguishes an empty disk from a read failure. Without further flags,
    // it only lists what it finds.
    if ((await exec("wipefs", ["--no-act", "--noheadings", path])).trim() !== "") return;
    if (readOnly) {
      throw new Error(
        `cannot mount unformatted disk ${path} as we are manipulating it in read-only mode`,
      );
    }
    await exec(`mkfs.${type}`, [...(type.startsWith("ext") ? ["-F", "-m0"] : []), path]);
  };
  try {
    await diskMutex.runExclusive(format);
    // The mount can be written to even for a pod that only reads, since other pods may use the same
    // file system.
    await exec("mount", ["-t", type, "-o", [...mountOptions, "defaults"].join(","), path, target]);
  } catch (error) {
    throw new Error(
      `local: failed to mount device ${path} at ${target} (fstype: ${type}), error ${formatError(error)}`,
      { cause: error },
    );
  }
}

/**
 * Grows the file system of a mounted volume to fill its resized disk. A directory needs nothing.
 * @throws Error
 */
export async function expandLocal(
  exec: Exec,
  volume: Pick<LocalVolume, "path" | "fsType">,
  target: string,
): Promise<void> {
  if ((await stat(volume.path)).isBlockDevice()) await expandDisk(exec, volume, target);
}

export async function expandDisk(
  exec: Exec,
  { path, fsType }: Pick<LocalVolume, "path" | "fsType">,
  target: string,
): Promise<void> {
  const type = fsType || DEFAULT_FS_TYPE;
  const [command, ...args] = expansionCommand(type, path, target);
  if (!command) {
    throw new Error(
      `ResizeFS.Resize - resize of format ${type} is not supported for device ${path} mounted at ${target}`,
    );
  }
  await diskMutex
    .runExclusive(() => exec(command, args))
    .catch((error) => {
      throw new Error(`resize of device ${path} failed: ${formatError(error)}`, { cause: error });
    });
}

/**
 * Returns the command line that grows a mounted file system, or an empty list if there is none for
 * this type.
 */
function expansionCommand(type: string, device: string, target: string): string[] {
  if (type === "ext3" || type === "ext4") return ["resize2fs", device];
  if (type === "xfs") return ["xfs_growfs", "-d", target];
  return type === "btrfs" ? ["btrfs", "filesystem", "resize", "max", target] : [];
}
