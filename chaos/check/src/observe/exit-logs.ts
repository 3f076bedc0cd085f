// Finds out from their logs why containers have exited.
import type { RequestDeps } from "@flotilla/chaos-runner";
import type { PodRecord } from "../model/records.ts";

const MAX_PODS = 12;
const MAX_LINES = 40;
const MAX_LINE_LENGTH = 200;
const ERROR = /error|fatal|emerg|panic|exception|fail|already|can(no|')t|could not|unable/i;
/** A line of a stack trace, which names files and functions such as `handleError`. */
const FRAME = /^\s+\S/;
const URL_PASSWORD = /(:\/\/[^\s:/@]*:)[^\s@]+@/g;
const NAMED_SECRET = /((?:password|passwd|secret|token)["']?\s?[=:]\s?)\S+/gi;

/**
 * Returns the last line of a log that looks like an error, or else its last line. Passwords are
 * masked, because reports are often published.
 */
export function findTellingLine(log: string): string | undefined {
  const lines = log.trimEnd().split("\n").slice(-MAX_LINES);
  const line = lines.findLast((each) => ERROR.test(each) && !FRAME.test(each)) ?? lines.at(-1);
  const masked = line
    ?.trim()
    .slice(0, 10 * MAX_LINE_LENGTH)
    .replace(URL_PASSWORD, "$1***@")
    .replace(NAMED_SECRET, "$1***");
  return masked?.slice(0, MAX_LINE_LENGTH).toWellFormed() || undefined;
}

/** Sets `logLine` on the last exit of each pod that has restarted a container since `sinceMs`. */
export async function readExitLogs(
  pods: readonly PodRecord[],
  sinceMs: number,
  readLog: RequestDeps["readLog"],
): Promise<void> {
  const restarted = pods.filter(
    ({ termination, exits }) => !termination && exits.some(({ atMs }) => atMs >= sinceMs),
  );
  for (const { namespace, name, exits } of restarted.slice(0, MAX_PODS)) {
    const exit = exits.at(-1);
    if (!exit) continue;
    // The finding is the same without the line, for example if the pod's node is down.
    const log = await readLog(namespace, name, exit.container, { previous: true }).catch(() => "");
    exit.logLine = findTellingLine(log);
  }
}
