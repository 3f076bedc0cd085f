import { readFileSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
import { PROCESS_GONE_OR_FOREIGN, type ProcessId, readStat } from "@flotilla/process/proc.ts";

/** Stands for a process that has exited before it could be identified. */
const EXITED: ProcessId = { pid: 0, startTicks: "" };

export function identify(pid: number | undefined): ProcessId {
  const stat = pid === undefined ? undefined : readStat(pid);
  return stat ? { pid: stat.pid, startTicks: stat.startTicks } : EXITED;
}

/** Returns the PIDs that a process has in this PID namespace and in the nested ones. */
export function readPids(pid: number): string[] {
  const status =
    unlessErrorCode(PROCESS_GONE_OR_FOREIGN, () => readFileSync(`/proc/${pid}/status`, "utf8")) ??
    "";
  return /^NSpid:\t(.*)$/m.exec(status)?.[1]?.split("\t") ?? [];
}
