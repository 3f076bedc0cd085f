import { readFile } from "node:fs/promises";

/** Returns the paths at which something is mounted, in the order in which the mounts were made. */
export async function mountPoints(): Promise<string[]> {
  const mounts = await readFile("/proc/self/mounts", "utf8").catch(() => "");
  return mounts.split("\n").map((line) => line.split(" ")[1]?.replaceAll("\\040", " ") ?? "");
}
