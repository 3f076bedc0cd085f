import { statfs } from "node:fs/promises";

/** With less space than this, a member of the store soon can't write its log any more. */
const LEFT_BYTES_MIN = 50e6;

/** Warns if the disk with the cluster's folder is full. Nothing else says so, because the API can't store any message then. */
export async function fullDisk(folder: string, read: typeof statfs = statfs): Promise<string[]> {
  const { bavail, bsize } = await read(folder);
  const left_bytes = bavail * bsize;
  if (left_bytes >= LEFT_BYTES_MIN) return [];
  const left = `${Math.floor(left_bytes / 1e6)} MB`;
  return [
    `the disk with ${folder} is full (${left} left). etcd can't write, so kubectl requests hang. Free up space, and the cluster recovers automatically.`,
  ];
}
