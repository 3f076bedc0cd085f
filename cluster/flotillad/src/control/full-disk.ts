import { statfs } from "node:fs/promises";
import { DISK_FULL_BYTES } from "../doctor/index.ts";

/**
 * Warns if the state directory's disk is full. Nothing else can report it, because the API server
 * can't store events then.
 */
export async function fullDiskWarnings(
  dir: string,
  read: typeof statfs = statfs,
): Promise<string[]> {
  const { bavail, bsize } = await read(dir);
  const freeBytes = bavail * bsize;
  if (freeBytes >= DISK_FULL_BYTES) return [];
  const free = `${Math.floor(freeBytes / 1e6)} MB`;
  return [
    `the disk with ${dir} is full (${free} left). etcd can't write, so kubectl requests hang. Free up space, and the cluster recovers automatically.`,
  ];
}
