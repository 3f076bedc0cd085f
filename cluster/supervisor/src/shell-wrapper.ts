import { commandLine, listChildren, type ProcessId, readStat } from "@flotilla/process/proc.ts";

/**
 * The command prefix that runs a process as the child of a shell. setns(2) on a PID namespace only
 * affects children.
 */
export const SHELL_WRAPPER = ["sh", "-c", '"$@"; exit $?', "sh"];

/** Returns the wrapped process if `started` is such a shell, and otherwise `started` itself. */
export function wrappedProcess(started: ProcessId): ProcessId {
  if (!commandLine(started.pid).startsWith(`${SHELL_WRAPPER.join("\0")}\0`)) return started;
  const [child] = listChildren(started.pid);
  return (child === undefined ? undefined : readStat(child)) ?? started;
}
