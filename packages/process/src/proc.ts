import { readdirSync, readFileSync, readlinkSync } from "node:fs";

/**
 * Identifies a process. The start time (proc(5): /proc/PID/stat field 22) tells it apart from a later process with the same
 * number.
 */
export interface ProcessId {
  pid: number;
  start_ticks: string;
}

export interface ProcStat extends ProcessId {
  state: string;
  ppid: number;
  pgrp: number;
  session: number;
  cpu_ticks: number;
  rss_pages: number;
}

/**
 * Parses one line of /proc/PID/stat. The command's name in it may contain blanks and brackets. Returns undefined if the line is
 * malformed.
 */
export function parseStat(line: string): ProcStat | undefined {
  const open = line.indexOf("(");
  const close = line.lastIndexOf(")");
  if (open < 0 || close < 0) return undefined;
  const rest = line.slice(close + 2).split(" ");
  return {
    pid: Number(line.slice(0, open)),
    state: rest[0]!,
    ppid: Number(rest[1]),
    pgrp: Number(rest[2]),
    session: Number(rest[3]),
    cpu_ticks: Number(rest[11]) + Number(rest[12]),
    start_ticks: rest[19]!,
    rss_pages: Number(rest[21]),
  };
}

/** Returns undefined if there is no such process. "self" also works in a pid namespace that has the /proc of another one. */
export function readStat(pid: number | "self"): ProcStat | undefined {
  try {
    return parseStat(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return undefined;
  }
}

/**
 * Whether a process still runs. A zombie doesn't. If no file descriptor is free to check this, the answer is true, because it
 * would be worse to start a second process.
 */
export function isAlive(id: ProcessId | undefined): boolean {
  if (!id) return false;
  try {
    const stat = parseStat(readFileSync(`/proc/${id.pid}/stat`, "utf8"));
    return stat !== undefined && stat.start_ticks === id.start_ticks && stat.state !== "Z" && stat.state !== "X";
  } catch (error) {
    return isShortage(error);
  }
}

/** Whether an error means that this process or the whole system has too many open files. */
function isShortage(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === "EMFILE" || code === "ENFILE";
}

/** Sends a signal to a process, unless it has ended. A later process with the same number gets no signal. */
export function signal(id: ProcessId | undefined, name: NodeJS.Signals | number): void {
  if (!id || !isAlive(id)) return;
  try {
    process.kill(id.pid, name);
  } catch {
    // the process has just ended
  }
}

/** Returns the processes that any thread of a process has started. */
export function childrenOf(pid: number): number[] {
  try {
    const lists = readdirSync(`/proc/${pid}/task`).map((thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8"));
    return lists.join("").split(" ").filter(Boolean).map(Number);
  } catch {
    return []; // the process has ended
  }
}

/** Returns the identity of a namespace, e.g. "net:[4026531840]", or undefined if the process has ended. */
export function namespaceOf(pid: number | "self", kind: string): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/${kind}`);
  } catch {
    return undefined;
  }
}

/** Whether this process runs in a user namespace, where root has fewer rights (user_namespaces(7)). */
export function inUserNamespace(): boolean {
  try {
    return !/^\s*0\s+0\s+4294967295\s*$/.test(readFileSync("/proc/self/uid_map", "utf8"));
  } catch {
    return false;
  }
}

/**
 * Whether this process can become other users and join their groups. The user namespace of somebody without root may have only one
 * user (see subordinate-ids.ts).
 */
export function hasOtherUsers(pid: number | "self" = "self"): boolean {
  try {
    const lines = readFileSync(`/proc/${pid}/uid_map`, "utf8").trim().split("\n");
    const count = lines.reduce((sum, line) => sum + Number(line.trim().split(/\s+/)[2]), 0);
    return count > 1 && readFileSync(`/proc/${pid}/setgroups`, "utf8").trim() === "allow";
  } catch {
    return !inUserNamespace();
  }
}

/** Returns a process's arguments, each followed by a NUL character, or "" if the process has ended. */
export function commandLine(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "latin1");
  } catch {
    return "";
  }
}

/** The kernel counts in /proc/PID/stat in hundredths of a second (USER_HZ). */
const TICK_MS = 10;
const PAGE_BYTES = 4096;

/** Returns the CPU time that a process has used since its start, and its resident memory. */
export const usageOf = ({ cpu_ticks, rss_pages }: ProcStat): { cpu_ns: number; memory_bytes: number } => ({
  cpu_ns: cpu_ticks * TICK_MS * 1e6,
  memory_bytes: rss_pages * PAGE_BYTES,
});

/** Returns the Unix time at which a process was started, good to 10 ms. @param now_ms the current Unix time */
export function startTime_ms({ start_ticks }: ProcessId, now_ms: number): number {
  const up_ms = Number.parseFloat(readFileSync("/proc/uptime", "utf8")) * 1000;
  return Math.round(now_ms - up_ms + Number(start_ticks) * TICK_MS);
}
