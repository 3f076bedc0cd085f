import { stat } from "node:fs/promises";
import { dirname } from "node:path";

/**
 * Returns whether another file system begins at this directory. This is cheaper than reading the
 * mount table, but misses bind mounts.
 */
export async function isMountPoint(path: string): Promise<boolean> {
  const [self, parent] = await Promise.all([stat(path), stat(dirname(path))]);
  return self.dev !== parent.dev;
}
