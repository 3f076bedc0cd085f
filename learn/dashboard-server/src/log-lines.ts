import type { LogLine } from "@flotilla/recording";

/** The container runtime's "<time> <stream> <tag> " in front of a line. */
const CRI_LINE = /^(\d{4}-\S+) (?:stdout|stderr) [FP] (.*)$/;

/**
 * Returns the last `count` lines that were written until a moment.
 * @param text a log whose lines begin with the container runtime's times, or are JSON with a field `time`, as Docker and the cluster's
 * components write them. Lines without a time belong to the one before
 */
export function linesUntil(text: string, until: number, count: number): LogLine[] {
  const lines = text.split("\n").filter((line) => line !== "");
  // Logs may have a hundred thousand lines, so the last one is found by bisection.
  let [from, to] = [0, lines.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if (timeAt(lines, middle) <= until) from = middle + 1;
    else to = middle;
  }
  const first = Math.max(0, from - count);
  return lines.slice(first, from).map((line, i) => ({ at: timeAt(lines, first + i), text: textOf(line) }));
}

/** The time of a line, or of the last one before it that has one. */
function timeAt(lines: readonly string[], index: number): number {
  for (let i = index; i >= 0; i--) {
    const time = CRI_LINE.exec(lines[i]!)?.[1] ?? /"time":"([^"]+)"/.exec(lines[i]!)?.[1];
    const at = Date.parse(time ?? "");
    if (!Number.isNaN(at)) return at;
  }
  return 0;
}

/** Returns what somebody wants to read: without times, and with the fields of the components' JSON as name=value. */
function textOf(line: string): string {
  const plain = CRI_LINE.exec(line)?.[2] ?? line;
  const entry = fieldsOf(plain);
  if (typeof entry?.["log"] === "string") return textOf(entry["log"].trimEnd()); // Docker's own form
  if (typeof entry?.["msg"] !== "string") return plain;
  const { level, time, component, msg, ...fields } = entry;
  const words = Object.entries(fields).map(([name, value]) => `${name}=${valueText(value)}`);
  return [...(level === "info" ? [] : [`${level}:`]), msg, ...words].join(" ");
}

/** Errors are written with their stack, which would hide all other lines. */
function valueText(value: unknown): string {
  const message = (value as { message?: unknown } | null)?.message;
  if (typeof message === "string") return message;
  return typeof value === "string" ? value : JSON.stringify(value);
}

function fieldsOf(line: string): Record<string, unknown> | undefined {
  if (!line.startsWith("{")) return undefined;
  try {
    return JSON.parse(line);
  } catch {
    return undefined; // the first line of an excerpt may be incomplete
  }
}
