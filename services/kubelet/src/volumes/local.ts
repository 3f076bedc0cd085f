// PersistentVolumes of the type `local`: a folder or a disk of one node.
import { mkdir, realpath, stat } from "node:fs/promises";
import { messageOf } from "../errors.ts";
import type { Exec } from "../exec.ts";
import { mountPoints } from "./mount-table.ts";

export interface LocalVolume {
  /** A folder or a block device. */
  path: string;
  /** The file system that an empty block device gets. The default is ext4. */
  fsType: string | undefined;
  readOnly: boolean;
  mountOptions: readonly string[];
}

/** Pods that share a disk may start at the same time. Only the first one may format it, so they take turns. */
let lastFormat: Promise<unknown> = Promise.resolve();

/**
 * Makes the volume's files available, and returns their folder. A missing folder isn't created, because an empty one would hide that a
 * disk isn't mounted.
 * @param target where the volume is mounted, if it is a disk or has mount options
 * @throws Error
 */
export async function mountLocal(exec: Exec, volume: LocalVolume, target: string): Promise<string> {
  const { path, mountOptions } = volume;
  const found = await stat(path).catch(() => undefined);
  if (!found) throw new Error(`path "${path}" does not exist`);
  const isDisk = found.isBlockDevice();
  if (!isDisk && !found.isDirectory()) throw new Error("only directory and block device are supported");
  if (!isDisk && mountOptions.length === 0) return realpath(path);
  if ((await mountPoints()).includes(target)) return target;
  await mkdir(target, { recursive: true, mode: 0o750 });
  if (isDisk) await mountDisk(exec, volume, target);
  else await exec("mount", ["-o", ["bind", ...mountOptions].join(","), path, target]);
  return target;
}

/** Mounts a disk, and formats it before if it is empty. A disk that has any file system or partition table is never formatted. */
export async function mountDisk(exec: Exec, { path, fsType, readOnly, mountOptions }: LocalVolume, target: string): Promise<void> {
  const type = fsType || "ext4";
  const format = async () => {
    // Unlike blkid, wipefs tells an empty disk from a failure to read it. Without further flags, it only lists what it finds.
    if ((await exec("wipefs", ["--no-act", "--noheadings", path])).trim() !== "") return;
    if (readOnly) throw new Error(`cannot mount unformatted disk ${path} as we are manipulating it in read-only mode`);
    await exec(`mkfs.${type}`, [...(type.startsWith("ext") ? ["-F", "-m0"] : []), path]);
  };
  const formatted = lastFormat.then(format);
  lastFormat = formatted.catch(() => {});
  try {
    await formatted;
    // The mount can be written to even for a pod that only reads, since other pods may use the same file system.
    await exec("mount", ["-t", type, "-o", [...mountOptions, "defaults"].join(","), path, target]);
  } catch (error) {
    throw new Error(`local: failed to mount device ${path} at ${target} (fstype: ${type}), error ${messageOf(error)}`);
  }
}
