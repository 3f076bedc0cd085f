import { readdirSync, readFileSync } from "node:fs";
import { type ProcessId, parseStat, readStat, signal } from "@flotilla/process/proc.ts";

const ATTEMPTS = 20;
/**
 * How often to poll until a process has stopped. A thread stops in far less than a millisecond, and
 * each poll takes tens of microseconds.
 */
const MAX_POLLS = 1_000;
/**
 * The states of a thread that can't run: stopped, traced, dead, or in uninterruptible sleep, from
 * which a thread only returns to user space after SIGCONT.
 */
const STOPPED_STATES = new Set(["T", "t", "Z", "X", "D"]);

/**
 * Runs `change` while all threads of a process are stopped. It is synchronous, so the process
 * resumes within milliseconds regardless of the event loop.
 * @param isSafe whether the change is safe while a thread is at this address
 * @throws Error if the process can't be stopped
 */
export function whileStopped(
  id: ProcessId,
  isSafe: (address: number) => boolean,
  change: () => void,
): void {
  const wasRunning = readStat(id.pid)?.state !== "T"; // another fault may have stopped it
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    if (wasRunning) signal(id, "SIGSTOP");
    try {
      if (
        !(
          waitUntilStopped(id.pid) &&
          listThreads(id.pid).every((thread) => isSafe(readInstructionPointer(id.pid, thread)))
        )
      ) {
        continue;
      }
      change();
      return;
    } finally {
      if (wasRunning) signal(id, "SIGCONT");
    }
  }
  throw new Error(`process ${id.pid} could not be paused`);
}

const listThreads = (pid: number): string[] => readdirSync(`/proc/${pid}/task`);

function waitUntilStopped(pid: number): boolean {
  for (let poll = 0; poll < MAX_POLLS; poll++) {
    const states = listThreads(pid).map(
      (thread) => parseStat(readFileSync(`/proc/${pid}/task/${thread}/stat`, "utf8"))?.state ?? "",
    );
    if (states.every((state) => STOPPED_STATES.has(state))) return true;
  }
  return false;
}

/** Returns a thread's instruction pointer, which is the last field of this file; see proc(5). */
const readInstructionPointer = (pid: number, thread: string): number =>
  Number(readFileSync(`/proc/${pid}/task/${thread}/syscall`, "utf8").trim().split(" ").at(-1));
