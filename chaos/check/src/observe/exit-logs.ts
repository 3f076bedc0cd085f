// Finds the lines of logs that say why containers have exited or don't work.
import { beforeFirst } from "@flotilla/base";
import type { RequestDeps } from "@flotilla/chaos-runner";
import type { PodRecord } from "../model/records.ts";

const MAX_PODS = 12;
const MAX_LINES = 40;
const MAX_LINE_LENGTH = 200;
const ERROR = /error|fatal|emerg|panic|exception|fail|already|can(no|')t|could not|unable/i;
/** A line of a stack trace, which names files and functions such as `handleError`. */
const FRAME = /^\s+\S/;
/** What looks like a credential, after the first group: in a URL, a DSN, a header or a setting. */
const CREDENTIALS = [
  /([\w/]:)[^\s:@/]+(?=@)/g,
  /\b(Bearer |Basic )\S+/g,
  /((?:passw(?:or)?d|pwd|secret|token|key)\w*["']?\s?[=:]\s?)\S+/gi,
];

/** Removes the values of the cluster's Secrets. */
type Redact = (text: string) => string;

/** Shortens a line, and masks what looks like a credential, because findings are often published. */
function mask(line: string): string {
  const bounded = line.trim().slice(0, 10 * MAX_LINE_LENGTH);
  return CREDENTIALS.reduce((text, pattern) => text.replace(pattern, "$1***"), bounded)
    .slice(0, MAX_LINE_LENGTH)
    .toWellFormed();
}

/** Returns the last of some lines that looks like an error, without credentials. */
export function findErrorLine(lines: readonly string[]): string | undefined {
  const line = lines.findLast((each) => ERROR.test(each) && !FRAME.test(each));
  return line && mask(line);
}

/** Returns the last of some lines that looks like an error, or else the last line. */
export function findTellingLine(lines: readonly string[]): string | undefined {
  return findErrorLine(lines.slice(-MAX_LINES)) ?? (mask(lines.at(-1) ?? "") || undefined);
}

/**
 * Sets `logLine` on the last exit of each pod that has restarted a container since `sinceMs`, and
 * reduces each `readinessFailure` to one line without credentials.
 */
export async function quoteOutputs(
  pods: readonly PodRecord[],
  sinceMs: number,
  { readLog, redact }: Pick<RequestDeps, "readLog"> & { redact: Redact },
): Promise<void> {
  const restarted = pods.filter(
    ({ termination, exits }) => !termination && exits.some(({ atMs }) => atMs >= sinceMs),
  );
  for (const { namespace, name, exits } of restarted.slice(0, MAX_PODS)) {
    const exit = exits.at(-1);
    if (!exit) continue;
    // The finding is the same without the line, for example if the pod's node is down.
    const log = await readLog(namespace, name, exit.container, { previous: true }).catch(() => "");
    exit.logLine = findTellingLine(redact(log).trimEnd().split("\n"));
  }

  // This comes last, because the recorder sets the field again while the logs are read.
  for (const pod of pods) {
    pod.readinessFailure &&= mask(beforeFirst(redact(pod.readinessFailure), "\n"));
  }
}
