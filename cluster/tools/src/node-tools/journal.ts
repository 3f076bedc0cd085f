import type { NodeService } from "@flotilla/rpc/node";
import type { NodeToolDeps } from "./units.ts";

export interface JournalEntry {
  timeMs: number;
  unit: string;
  message: string;
}

const TIMESTAMP = /\btime"?[:=]"(\d{4}-[^"]+)"/;
const KLOG_HEADER = /^[IWEF](\d\d)(\d\d) (\d\d:\d\d:\d\d\.\d{3})/;
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

const twoDigits = (value: number): string => String(value).padStart(2, "0");
const timeOfDay = (date: Date): string =>
  [date.getHours(), date.getMinutes(), date.getSeconds()].map(twoDigits).join(":");

/** Formats an entry as journalctl's default output does, in local time. */
export function shortLine({ timeMs, unit, message }: JournalEntry, hostname: string): string {
  const date = new Date(timeMs);
  return `${MONTHS[date.getMonth()]} ${twoDigits(date.getDate())} ${timeOfDay(date)} ${hostname} ${unit}: ${message}\n`;
}

/**
 * Rewrites one of our JSON log lines in klog's text format, in which upstream's kubelet logs. Other
 * lines are unchanged.
 */
function klogText(line: string, timeMs: number): string {
  let fields: Record<string, unknown>;
  try {
    fields = JSON.parse(line);
  } catch {
    return line; // not JSON
  }
  if (typeof fields?.["level"] !== "string") return line;
  const { level, msg, time: _time, component: _component, ...keys } = fields;
  const date = new Date(timeMs);
  const severity = level === "error" ? "E" : level === "warn" ? "W" : "I";
  const microseconds = String(date.getMilliseconds() * 1000).padStart(6, "0");
  const header = `${severity}${twoDigits(date.getMonth() + 1)}${twoDigits(date.getDate())} ${timeOfDay(date)}.${microseconds}]`;
  const pairs = Object.entries(keys).map(
    ([key, value]) => `${key}=${JSON.stringify(isLoggedError(value) ? value.message : value)}`,
  );
  return [header, JSON.stringify(msg), ...pairs].join(" ");
}

const isLoggedError = (value: unknown): value is { message: unknown } =>
  typeof value === "object" && value !== null && "message" in value && "stack" in value;

/** Returns when a line was logged, or NaN. klog's header has the local time, without a year. */
function parseTime(line: string, modifiedMs: number): number {
  const [, month, day, time] = KLOG_HEADER.exec(line) ?? [];
  if (!time) return Date.parse(TIMESTAMP.exec(line)?.[1] ?? "");

  const modified = new Date(modifiedMs);
  const year = modified.getFullYear() - (Number(month) > modified.getMonth() + 1 ? 1 : 0);
  return Date.parse(`${year}-${month}-${day}T${time}`);
}

/**
 * Parses complete log lines. A line without a timestamp, such as an error about a flag, gets the
 * timestamp of the next line that has one, or else the time of the file's last write. So `--since`
 * never hides the reason for a crash loop.
 */
export function parseLog(unit: string, text: string, modifiedMs: number): JournalEntry[] {
  const entries: JournalEntry[] = [];
  let timeMs = modifiedMs;
  for (const line of text.split("\n").reverse()) {
    if (line === "") continue;
    timeMs = parseTime(line, modifiedMs) || timeMs;
    entries.push({ timeMs, unit, message: klogText(line, timeMs) });
  }
  return entries.reverse();
}

/** Reads the logs of some services as one journal. */
export class Journal {
  private readonly readLog: NodeToolDeps["readLog"];
  private readonly offsets: Map<NodeService, number>;

  constructor({ readLog }: Pick<NodeToolDeps, "readLog">, services: readonly NodeService[]) {
    this.readLog = readLog;
    this.offsets = new Map(services.map((service) => [service, 0]));
  }

  /** Returns the entries that were written since the last call, oldest first. */
  read(): JournalEntry[] {
    const entries = [...this.offsets].flatMap(([service, offset]) => {
      const { data, start, modifiedMs } = this.readLog(service.logFile, offset);
      const complete = data.subarray(0, data.lastIndexOf("\n") + 1);
      this.offsets.set(service, start + complete.length);
      return parseLog(service.name, complete.toString("utf8"), modifiedMs);
    });
    return entries.sort((a, b) => a.timeMs - b.timeMs);
  }
}
