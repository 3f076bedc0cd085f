import { type ProcessId, readStat } from "@flotilla/process/proc.ts";

/** Stands for a process that has exited before it could be identified. */
const EXITED: ProcessId = { pid: 0, startTicks: "" };

export function identify(pid: number | undefined): ProcessId {
  const stat = pid === undefined ? undefined : readStat(pid);
  return stat ? { pid: stat.pid, startTicks: stat.startTicks } : EXITED;
}
