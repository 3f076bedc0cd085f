import { UsageError } from "@flotilla/control/errors.ts";
import type { LiveTable, LogLine } from "@flotilla/recording";
import { NotFoundError, type RouteHandler } from "./http/handler.ts";

const LINES = 200;
const MAX_LINES = 10_000;
const MAX_READ_BYTES = 1024 * 1024;
/** How much of a log is read to find the lines of a past time. Kubelets rotate logs at 10 MiB. */
const MAX_HISTORY_BYTES = 12 * 1024 * 1024;

/** The CRI log prefix "<time> <stream> <tag> ". */
const CRI_LINE = /^(\d{4}-\S+) (?:stdout|stderr) [FP] (.*)$/s;

const stripCriPrefix = (line: string): string => CRI_LINE.exec(line)?.[2] ?? line;

export interface LogRequest {
  /** The log's source, as "process/NODE/COMPONENT" or "pod/NAMESPACE/NAME". */
  key: string;
  node: string;
  container: string | undefined;
  maxBytes: number;
}

/**
 * Returns the end of a log file.
 * @throws NotFoundError
 */
export type ReadLog = (request: LogRequest) => string | Promise<string>;

/** Serves the last log lines of a process or pod. It reads files, so no API server is needed. */
export function logRoutes(live: LiveTable, readLog: ReadLog): Record<string, RouteHandler> {
  const read = (query: URLSearchParams, maxBytes: number) => {
    const key = query.get("key") ?? "";
    const [type, first, second] = key.split("/");
    const node = type === "process" ? first : live.get<"pod">(`pod/${first}/${second}`)?.node;
    if (!node) throw new NotFoundError(`${key} has not written a log yet`);
    return readLog({ key, node, container: query.get("container") ?? undefined, maxBytes });
  };

  return {
    "GET logs": async (query) => {
      const lines = Number(query.get("lines") ?? LINES);
      if (!Number.isInteger(lines) || lines < 1 || lines > MAX_LINES) {
        throw new UsageError(`lines: use a number from 1 to ${MAX_LINES}`);
      }
      const text = await read(query, MAX_READ_BYTES);
      return text
        .split("\n")
        .slice(-lines - 1)
        .map(stripCriPrefix)
        .join("\n");
    },
    "GET lines": async (query) => {
      const until = Number(query.get("until") ?? Number.POSITIVE_INFINITY);
      if (Number.isNaN(until)) throw new UsageError("until: use a time in Unix milliseconds");
      const text = await read(query, query.has("until") ? MAX_HISTORY_BYTES : MAX_READ_BYTES);
      return linesUntil(text, until, LINES);
    },
  };
}

/**
 * Returns the last `count` lines written up to `until`.
 * @param text a log in CRI format, or JSON lines with a `time` field as Docker and the cluster's
 *   components write them. Lines without a time inherit the time of the previous line
 */
export function linesUntil(text: string, until: number, count: number): LogLine[] {
  const lines = text.split("\n").filter((line) => line !== "");
  // Logs may have a hundred thousand lines, so this is a binary search.
  let from = 0;
  let to = lines.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (timeAt(lines, middle) <= until) {
      from = middle + 1;
    } else {
      to = middle;
    }
  }
  const first = Math.max(0, from - count);
  return lines
    .slice(first, from)
    .map((line, i) => ({ at: timeAt(lines, first + i), text: formatLine(line) }));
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
function formatLine(line: string): string {
  const plain = stripCriPrefix(line);
  const entry = parseFields(plain);
  // Docker's json-file format
  if (typeof entry?.["log"] === "string") return formatLine(entry["log"].trimEnd());
  if (typeof entry?.["msg"] !== "string") return plain;
  const { level, time, component, msg, ...fields } = entry;
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${valueText(value)}`);
  return [...(level === "info" ? [] : [`${level}:`]), msg, ...pairs].join(" ");
}

/**
 * Formats the value of a log field. Of an error, it shows only the message, because the stack would
 * crowd out the other lines.
 */
function valueText(value: unknown): string {
  const message = (value as { message?: unknown } | null)?.message;
  if (typeof message === "string") return message;
  return typeof value === "string" ? value : JSON.stringify(value);
}

function parseFields(line: string): Record<string, unknown> | undefined {
  if (!line.startsWith("{")) return undefined;
  try {
    return JSON.parse(line);
  } catch {
    return undefined; // the first line of an excerpt may be incomplete
  }
}
