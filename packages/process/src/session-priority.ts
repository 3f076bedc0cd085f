import { readFileSync, writeFileSync } from "node:fs";

/**
 * Sets the scheduling priority of this process and its children. With autogroups, Linux shares CPU
 * time between sessions, and a process's nice value only counts within its session (sched(7)). Does
 * nothing without root, or unless this process is the session leader.
 * @param nice from -20 to 19; the lower, the more CPU time the session gets
 */
export function setSessionPriority(nice: number): void {
  const stat = readFileSync("/proc/self/stat", "utf8");
  const session = stat.slice(stat.lastIndexOf(")") + 2).split(" ")[3];
  if (session !== String(process.pid)) return;
  try {
    writeFileSync("/proc/self/autogroup", String(nice));
  } catch {
    // The kernel has no autogroups, or this process may not raise its priority.
  }
}
