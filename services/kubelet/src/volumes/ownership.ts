import { chmod, lchown, lstat, readdir } from "node:fs/promises";
import { join } from "node:path";

const SETGID = 0o2000;
const RW_MASK = 0o660;
const EXEC_MASK = 0o110;

const getPermissionMask = ({ isDirectory }: { isDirectory: boolean }): number =>
  RW_MASK | (isDirectory ? SETGID | EXEC_MASK : 0);

/**
 * Sets the group of a volume and of everything in it to the pod's fsGroup.
 * @param policy with "OnRootMismatch" nothing is done if the volume's top directory has the right
 *   group already; the default is "Always"
 */
export async function setOwnership(
  path: string,
  gid: number,
  policy: string | undefined,
): Promise<void> {
  const root = await lstat(path);
  const mask = getPermissionMask({ isDirectory: true });
  if (policy === "OnRootMismatch" && root.gid === gid && (root.mode & mask) === mask) return;
  await chownRecursive(path, gid);
}

/**
 * Sets the group of a file, or of a directory recursively. The directory itself comes last, so its
 * group indicates that everything else is done.
 */
async function chownRecursive(path: string, gid: number): Promise<void> {
  const found = await lstat(path);
  if (found.isSymbolicLink()) return;
  if (found.isDirectory()) {
    for (const name of await readdir(path)) await chownRecursive(join(path, name), gid);
  }
  // Some files can't be changed, such as snapshots or those on a server with root squashing. The
  // pod still starts.
  await lchown(path, found.uid, gid).catch(() => {});
  await chmod(
    path,
    (found.mode & 0o7777) | getPermissionMask({ isDirectory: found.isDirectory() }),
  ).catch(() => {});
}
