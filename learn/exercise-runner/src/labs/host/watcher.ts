import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isAlive, type ProcessId, readStat } from "@flotilla/process/proc.ts";

/** Returns the path of the file that identifies the process that watches the lab. */
const watcherFile = (dir: string): string => join(dir, "watcher.json");

function watcher(dir: string): ProcessId | undefined {
  const file = watcherFile(dir);
  try {
    const found = JSON.parse(readFileSync(file, "utf8")) as ProcessId;
    return isAlive(found) ? found : undefined;
  } catch (error) {
    if (existsSync(file) && !(error instanceof SyntaxError)) throw error;
    return undefined; // no watcher, or another process is writing the file
  }
}

/**
 * Returns whether another process is already watching the lab.
 * @param dir the cluster's lab state directory
 */
export const isWatched = (dir: string): boolean =>
  ![undefined, process.pid].includes(watcher(dir)?.pid);

/** Tries to become the lab's only watcher. Returns whether this process is the watcher. */
export function claimWatch(dir: string): boolean {
  const found = watcher(dir);
  if (found) return found.pid === process.pid;
  writeFileSync(watcherFile(dir), JSON.stringify(readStat(process.pid)));
  return true;
}

export function releaseWatch(dir: string): void {
  if (!isWatched(dir)) rmSync(watcherFile(dir), { force: true });
}
