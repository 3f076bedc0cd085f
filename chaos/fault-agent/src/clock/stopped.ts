import { readdirSync, readFileSync } from "node:fs";
import { type ProcessId, parseStat, readStat, signal } from "@flotilla/process/proc.ts";

const ATTEMPTS = 20;
/** A thread needs far less than a millisecond to stop, and each look at it takes some hundredths of one. */
const LOOKS = 1_000;
/** Stopped, traced, dead, or waiting in the kernel, from where a thread only returns after the process goes on. */
const AT_REST = new Set(["T", "t", "Z", "X", "D"]);

/**
 * Runs `change` while no thread of a process runs. It isn't asynchronous, so that the process goes on after a few milliseconds
 * whatever else happens here.
 * @param isSafe whether the change is possible while a thread is at this address
 * @throws Error if the process can't be stopped
 */
export function whileStopped(id: ProcessId, isSafe: (address: number) => boolean, change: () => void): void {
  const goesOn = readStat(id.pid)?.state !== "T"; // another fault may have stopped it
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    if (goesOn) signal(id, "SIGSTOP");
    try {
      if (!(rests(id.pid) && threadsOf(id.pid).every((thread) => isSafe(addressOf(id.pid, thread))))) continue;
      change();
      return;
    } finally {
      if (goesOn) signal(id, "SIGCONT");
    }
  }
  throw new Error(`process ${id.pid} could not be paused`);
}

const threadsOf = (pid: number): string[] => readdirSync(`/proc/${pid}/task`);

function rests(pid: number): boolean {
  for (let look = 0; look < LOOKS; look++) {
    const states = threadsOf(pid).map((thread) => parseStat(readFileSync(`/proc/${pid}/task/${thread}/stat`, "utf8"))?.state ?? "");
    if (states.every((state) => AT_REST.has(state))) return true;
  }
  return false;
}

/** Returns the address of the instruction with which a thread goes on. It is the last word of this file, see proc(5). */
const addressOf = (pid: number, thread: string): number =>
  Number(readFileSync(`/proc/${pid}/task/${thread}/syscall`, "utf8").trim().split(" ").at(-1));
