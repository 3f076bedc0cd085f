import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isAlive, type ProcessId, readStat } from "@flotilla/process/proc.ts";

/** This file identifies the process that watches the lab. */
const watcherFile = (folder: string): string => join(folder, "watcher.json");

function watcher(folder: string): ProcessId | undefined {
  const file = watcherFile(folder);
  try {
    const found = JSON.parse(readFileSync(file, "utf8")) as ProcessId;
    return isAlive(found) ? found : undefined;
  } catch (error) {
    if (existsSync(file) && !(error instanceof SyntaxError)) throw error;
    return undefined; // no watcher, or another process is writing the file
  }
}

/** Whether another process is already watching the lab. @param dir the cluster's lab state directory */
export const isWatched = (folder: string): boolean => ![undefined, process.pid].includes(watcher(folder)?.pid);

/** Tries to become the lab's only watcher. Returns whether this process is the watcher. */
export function claimWatch(folder: string): boolean {
  const found = watcher(folder);
  if (found) return found.pid === process.pid;
  writeFileSync(watcherFile(folder), JSON.stringify(readStat(process.pid)));
  return true;
}

export function releaseWatch(folder: string): void {
  if (!isWatched(folder)) rmSync(watcherFile(folder), { force: true });
}
