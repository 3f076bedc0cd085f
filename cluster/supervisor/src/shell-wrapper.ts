import { childrenOf, commandLine, type ProcessId, readStat } from "@flotilla/process/proc.ts";

/**
 * Start of a command line that runs a program as the child of a shell. Only a child can be in another process namespace than the
 * process that flotillad started (setns(2)).
 */
export const BELOW_SHELL = ["sh", "-c", '"$@"; exit $?', "sh"];

/** Returns the program's process if `started` is such a shell, or else `started` itself. */
export function programOf(started: ProcessId): ProcessId {
  if (!commandLine(started.pid).startsWith(`${BELOW_SHELL.join("\0")}\0`)) return started;
  const [child] = childrenOf(started.pid);
  return (child === undefined ? undefined : readStat(child)) ?? started;
}
