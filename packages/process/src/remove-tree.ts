import { rm } from "node:fs/promises";
import { runMapped } from "./subordinate-ids.ts";

/**
 * Deletes a directory recursively. Rootless clusters leave files owned by subordinate IDs, and
 * overlayfs leaves directories with mode 0. On a permission error, the delete is retried as root in
 * a user namespace.
 */
export async function removeTree(path: string): Promise<void> {
  try {
    await rm(path, { recursive: true, force: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "EACCES" && code !== "EPERM") throw error;
    await runMapped(["rm", "-rf", path]);
  }
}
