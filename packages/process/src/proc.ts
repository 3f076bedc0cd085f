import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { hasAtLeast, hasErrorCode, unlessErrorCode } from "@flotilla/base";

/** Why a file below /proc/PID can't be read: the process has exited, or belongs to another user. */
export const PROCESS_GONE_OR_FOREIGN = ["ENOENT", "ESRCH", "EACCES", "EPERM"];

/**
 * Identifies a process. The start time (proc(5): /proc/PID/stat field 22) guards against PID reuse.
 */
export interface ProcessId {
  pid: number;
  startTicks: string;
}

export interface ProcStat extends ProcessId {
  state: string;
  ppid: number;
  pgrp: number;
  session: number;
  cpuTicks: number;
  rssPages: number;
}

/**
 * Parses /proc/PID/stat, whose command name may contain spaces and parentheses. Returns undefined
 * if the line is malformed.
 */
export function parseStat(line: string): ProcStat | undefined {
  const open = line.indexOf("(");
  const close = line.lastIndexOf(")");
  if (open < 0 || close < 0) return undefined;
  const rest = line.slice(close + 2).split(" ");
  if (!hasAtLeast(rest, 20)) return undefined;
  return {
    pid: Number(line.slice(0, open)),
    state: rest[0],
    ppid: Number(rest[1]),
    pgrp: Number(rest[2]),
    session: Number(rest[3]),
    cpuTicks: Number(rest[11]) + Number(rest[12]),
    startTicks: rest[19],
    rssPages: Number(rest[21]),
  };
}

/**
 * Returns undefined if there is no such process. "self" also works in a pid namespace that has the
 * /proc of another one.
 */
export function readStat(pid: number | "self"): ProcStat | undefined {
  try {
    return parseStat(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    // Any error counts, because callers only report on the process. `isAlive` decides whether it
    // has exited.
    return undefined;
  }
}

/**
 * Returns whether a process still runs. A zombie doesn't. If no file descriptor is free to check
 * this, it returns true, because it would be worse to start a second process.
 */
export function isAlive(id: ProcessId | undefined): boolean {
  if (!id) return false;
  try {
    const line = readFileSync(`/proc/${id.pid}/stat`, "utf8");
    const stat = parseStat(line);
    if (stat === undefined || stat.startTicks !== id.startTicks) return false;
    return stat.state !== "Z" && stat.state !== "X" && !waitsForReaper(id.pid, line);
  } catch (error) {
    return isOutOfFileDescriptors(error);
  }
}

/** A bit of the flags in /proc/PID/stat (field 9): the process is in exit(2). */
const PF_EXITING = 0x4;

/**
 * Returns whether a process has exited, and only waits for other processes to be reaped. The init
 * process of a PID namespace doesn't become a zombie until all others in the namespace have been
 * reaped. That never happens to an orphan in a container whose own init doesn't reap. By then the
 * process has released its files and namespaces and has killed the others, so it counts as exited.
 */
function waitsForReaper(pid: number, statLine: string): boolean {
  const flags = Number(statLine.slice(statLine.lastIndexOf(")") + 2).split(" ")[6]);
  if ((flags & PF_EXITING) === 0 || readNamespaceId(pid, "net") !== undefined) return false;
  // Other threads may still hold the files.
  return readdirSync(`/proc/${pid}/task`).length === 1;
}

/** Returns whether an error means that this process or the whole system has too many open files. */
function isOutOfFileDescriptors(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === "EMFILE" || code === "ENFILE";
}

/**
 * Sends a signal to a process, unless it has exited. Safe against PID reuse. Returns whether it was
 * sent.
 */
export function signal(id: ProcessId | undefined, name: NodeJS.Signals | number): boolean {
  if (!id || !isAlive(id)) return false;
  // The process may have just exited. One that runs as another user can only be stopped by its
  // container runtime.
  return unlessErrorCode(["ESRCH", "EPERM"], () => process.kill(id.pid, name)) ?? false;
}

/** Returns the processes that any thread of a process has started. */
export function listChildren(pid: number): number[] {
  try {
    const lists = readdirSync(`/proc/${pid}/task`).map((thread) =>
      readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8"),
    );
    return lists.join("").split(" ").filter(Boolean).map(Number);
  } catch {
    return []; // the process or one of its threads has exited, or the kernel has no such file
  }
}

/**
 * Returns the identity of a namespace, e.g. "net:[4026531840]", or undefined if the process has
 * exited.
 */
export function readNamespaceId(pid: number | "self", kind: string): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/${kind}`);
  } catch {
    return undefined; // whatever the reason, the process isn't known to be in any namespace
  }
}

/**
 * Returns whether this process runs in a user namespace, where root has fewer privileges
 * (user_namespaces(7)).
 */
export function inUserNamespace(): boolean {
  // A kernel without user namespaces has no such file.
  const map = unlessErrorCode(["ENOENT"], () => readFileSync("/proc/self/uid_map", "utf8"));
  return map !== undefined && !/^\s*0\s+0\s+4294967295\s*$/.test(map);
}

/**
 * Returns whether this process can switch to other users and groups. A rootless user namespace may
 * map only one user (see subordinate-ids.ts).
 */
export function hasOtherUsers(pid: number | "self" = "self"): boolean {
  try {
    const lines = readFileSync(`/proc/${pid}/uid_map`, "utf8").trim().split("\n");
    const count = lines.reduce((sum, line) => sum + Number(line.trim().split(/\s+/)[2]), 0);
    return count > 1 && readFileSync(`/proc/${pid}/setgroups`, "utf8").trim() === "allow";
  } catch (error) {
    if (!hasErrorCode(error, ...PROCESS_GONE_OR_FOREIGN, "EINVAL")) throw error;
    return !inUserNamespace();
  }
}

/** Returns a process's NUL-terminated arguments, or "" if it has exited. */
export function commandLine(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "latin1");
  } catch {
    return ""; // whatever the reason, the process can't be identified by its arguments
  }
}

/** The kernel counts in /proc/PID/stat in hundredths of a second (USER_HZ). */
const TICK_MS = 10;
const PAGE_BYTES = 4096;

/** Returns the CPU time that a process has used since its start, and its resident memory. */
export const readUsage = ({
  cpuTicks,
  rssPages,
}: ProcStat): { cpuNs: number; memoryBytes: number } => ({
  cpuNs: cpuTicks * TICK_MS * 1e6,
  memoryBytes: rssPages * PAGE_BYTES,
});

/**
 * Returns a process's start time in Unix milliseconds, accurate to 10 ms.
 * @param nowMs the current Unix time
 */
export function startTimeMs({ startTicks }: ProcessId, nowMs: number): number {
  const upMs = Number.parseFloat(readFileSync("/proc/uptime", "utf8")) * 1000;
  return Math.round(nowMs - upMs + Number(startTicks) * TICK_MS);
}
