import type { LogLine } from "@flotilla/recording";

/** The CRI log prefix "<time> <stream> <tag> ". */
const CRI_LINE = /^(\d{4}-\S+) (?:stdout|stderr) [FP] (.*)$/;

/**
 * Returns the last `count` lines written up to `until`.
 * @param text a log in CRI format, or JSON lines with a `time` field as Docker and the cluster's
 *   components write them. Lines without a time inherit that of the previous line
 */
export function linesUntil(text: string, until: number, count: number): LogLine[] {
  const lines = text.split("\n").filter((line) => line !== "");
  // Logs may have a hundred thousand lines, so this is a binary search.
  let from = 0;
  let to = lines.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (timeAt(lines, middle) <= until) from = middle + 1;
    else to = middle;
  }
  const first = Math.max(0, from - count);
  return lines
    .slice(first, from)
    .map((line, i) => ({ at: timeAt(lines, first + i), text: textOf(line) }));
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

/** Formats a line for display: without timestamps, and with JSON fields as name=value. */
function textOf(line: string): string {
  const plain = CRI_LINE.exec(line)?.[2] ?? line;
  const entry = fieldsOf(plain);
  // Docker's json-file format
  if (typeof entry?.["log"] === "string") return textOf(entry["log"].trimEnd());
  if (typeof entry?.["msg"] !== "string") return plain;
  const { level, time, component, msg, ...fields } = entry;
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${valueText(value)}`);
  return [...(level === "info" ? [] : [`${level}:`]), msg, ...pairs].join(" ");
}

/** Errors are logged with their stack, which would crowd out the other lines. */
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
