import { readFile, stat } from "node:fs/promises";
import { dirname } from "node:path";

/** Returns the paths at which something is mounted, in the order in which the mounts were made. */
export async function mountPoints(): Promise<string[]> {
  const mounts = await readFile("/proc/self/mounts", "utf8").catch(() => "");
  return mounts.split("\n").map((line) => line.split(" ")[1]?.replaceAll("\\040", " ") ?? "");
}

/** Whether another file system begins at this folder. Unlike a search in `mountPoints`, this also works if the path has links in it. */
export async function isMountPoint(path: string): Promise<boolean> {
  const [own, parent] = await Promise.all([stat(path), stat(dirname(path))]);
  return own.dev !== parent.dev;
}
