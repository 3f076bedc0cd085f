import { NodeServiceRequest_Action as Action } from "@flotilla/rpc/node";
import { Command, Option } from "commander";
import { Journal, type JournalEntry, shortLine } from "./journal.ts";
import { findUnit, type NodeToolDeps } from "./units.ts";

const FOLLOW_POLL_MS = 200;
const DEFAULT_LINES = 10;
/** The number of lines that journalctl's --pager-end implies. */
const PAGER_END_LINES = 1000;
const DAY_MS = 86_400_000;

const UNITS_MS: [RegExp, number][] = [
  [/^(s|sec|seconds?|)$/, 1000],
  [/^(m|min|minutes?)$/, 60_000],
  [/^(h|hr|hours?)$/, 3_600_000],
  [/^(d|days?)$/, DAY_MS],
  [/^(w|weeks?)$/, 7 * DAY_MS],
];

/** Parses a time span such as "1h 30min". Returns NaN if it is invalid. */
function parseSpanMs(text: string): number {
  const parts = [...text.matchAll(/(\d+) *([a-z]*) */gy)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== text) return Number.NaN;
  const unitMs = (unit: string) => UNITS_MS.find(([names]) => names.test(unit))?.[1] ?? Number.NaN;
  return parts.reduce((sum, [, count, unit = ""]) => sum + Number(count) * unitMs(unit), 0);
}

/**
 * Parses the timestamps of systemd.time(7), such as "10 min ago", "-1h", "today" and "2026-01-02
 * 15:04".
 * @throws Error
 */
export function parseTimestamp(text: string, nowMs: number): number {
  const midnightMs = new Date(nowMs).setHours(0, 0, 0, 0);
  const named: Record<string, number> = {
    now: nowMs,
    today: midnightMs,
    yesterday: midnightMs - DAY_MS,
  };
  const span = /^-(.+)$/.exec(text)?.[1] ?? /^(.+) ago$/.exec(text)?.[1];
  const [, hours, minutes, seconds = "0"] = /^(\d\d?):(\d\d)(?::(\d\d))?$/.exec(text) ?? [];
  let timeMs = named[text] ?? Number.NaN;
  if (span) {
    timeMs = nowMs - parseSpanMs(span);
  } else if (hours) {
    timeMs = new Date(nowMs).setHours(Number(hours), Number(minutes), Number(seconds), 0);
  } else if (/^\d{4}-\d\d-\d\d/.test(text)) {
    timeMs = Date.parse(text.includes(":") ? text : `${text} 00:00`);
  }
  if (Number.isNaN(timeMs)) throw new Error(`Failed to parse timestamp: ${text}`);
  return timeMs;
}

interface Options {
  unit: string[];
  lines?: string | true;
  follow?: boolean;
  pagerEnd?: boolean;
  reverse?: boolean;
  since?: string;
  until?: string;
  output: "short" | "cat";
}

function lineCount({ lines, follow, pagerEnd, since }: Options): number {
  if (lines === "all") return Number.POSITIVE_INFINITY;
  if (lines === true) return DEFAULT_LINES;
  if (lines !== undefined && !/^\d+$/.test(lines)) {
    throw new Error(`Failed to parse lines '${lines}'`);
  }
  if (lines !== undefined) return Number(lines);
  if (pagerEnd) return PAGER_END_LINES;
  return follow && !since ? DEFAULT_LINES : Number.POSITIVE_INFINITY;
}

async function show(deps: NodeToolDeps, options: Options): Promise<void> {
  const sinceMs = options.since ? parseTimestamp(options.since, deps.nowMs()) : 0;
  const untilMs = options.until
    ? parseTimestamp(options.until, deps.nowMs())
    : Number.POSITIVE_INFINITY;
  const count = lineCount(options);
  const all = await deps.services(Action.LIST, "");
  const journal = new Journal(
    deps,
    options.unit.length === 0
      ? all
      : options.unit.map((name) => findUnit(all, name)).filter((unit) => unit !== undefined),
  );
  const read = () => journal.read().filter(({ timeMs }) => timeMs >= sinceMs && timeMs <= untilMs);
  const format = (entry: JournalEntry) =>
    options.output === "cat" ? `${entry.message}\n` : shortLine(entry, deps.hostname);
  const entries = read();
  const last = entries.slice(Math.max(0, entries.length - count));
  if (last.length === 0 && !options.follow) deps.print("-- No entries --\n");
  deps.print((options.reverse ? last.toReversed() : last).map(format).join(""));
  while (options.follow) {
    await deps.sleep(FOLLOW_POLL_MS);
    for (const entry of read()) deps.print(format(entry));
  }
}

/** Creates the journalctl(1) command for the logs of the kubelet and the container runtime. */
export const journalctl = (deps: NodeToolDeps): Command =>
  new Command("journalctl")
    .description("Query the logs of the node's services.")
    .option(
      "-u, --unit <unit>",
      "Show logs from the specified unit",
      (unit, units: string[]) => [...units, unit],
      [],
    )
    .option("-f, --follow", "Follow the journal")
    .option("-n, --lines [integer]", "Number of journal entries to show")
    .option("-S, --since <date>", "Show entries not older than the specified date")
    .option("-U, --until <date>", "Show entries not newer than the specified date")
    .option("-e, --pager-end", `Show the last ${PAGER_END_LINES} entries`)
    .option("-r, --reverse", "Show the newest entries first")
    .addOption(
      new Option("-o, --output <mode>", "Change journal output mode")
        .choices(["short", "cat"])
        .default("short"),
    )
    .option("-x, --catalog", "Add message explanations where available (these services have none)")
    .option("-l, --full", "Do not ellipsize fields (always on)")
    .option("--no-pager", "Do not pipe output into a pager (always on)")
    .action((options: Options) => show(deps, options));
