import type { Recorder } from "./recorder.ts";
import type { HistoryOutcome } from "./run.ts";

/** The impact of a fault is measured until this long after it is reverted. */
const AFTER_MS = 1500;
const BAR = 40;

interface FaultPeriod {
  readonly name: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * Returns a report on the runs as Markdown: the verdicts, the cost of each kind of fault, and a
 * timeline of each run.
 */
export function formatReport(outcomes: readonly HistoryOutcome[]): string {
  const wrong = outcomes.filter((o) => o.violations.length > 0);
  const undecided = outcomes.filter((o) => o.undecided !== undefined).length;
  const completed = sum(outcomes.map((o) => o.recorder.operations.filter((x) => x.output).length));
  const unknown = sum(outcomes.map((o) => o.recorder.operations.length)) - completed;

  return [
    "# Histories of real members under faults",
    `${outcomes.length} runs, ${completed} operations completed, ${unknown} with an unknown outcome, ` +
      `${sum(outcomes.map((o) => o.events))} events on ${sum(outcomes.map((o) => o.recorder.streams.length))} watch streams.`,
    wrong.length === 0
      ? "**No violation; no acknowledged write lost.**"
      : `**${wrong.length} runs with violations.**`,
    undecided > 0 ? `${undecided} runs undecided: the search hit its step limit.` : "",
    "## What faults cost",
    "The longest time without an acknowledged write while the fault lasted, and shortly after.",
    table(["fault", "times", "median ms", "worst ms"], costs(outcomes)),
    "## Runs",
    table(
      ["seed", "members", "seconds", "completed", "unknown", "events", "faults", "verdict"],
      outcomes.map(({ options, recorder, events, violations, undecided: open }) => [
        options.seed,
        options.members,
        (options.lengthMs / 1000).toFixed(0),
        recorder.operations.filter((o) => o.output).length,
        recorder.operations.filter((o) => !o.output).length,
        events,
        faultPeriods(recorder).length,
        violations.length > 0 ? "**VIOLATION**" : open ? "undecided" : "linearizable",
      ]),
    ),
    ...outcomes.flatMap(timeline),
  ]
    .filter(Boolean)
    .join("\n\n")
    .concat("\n");
}

function timeline({ options, recorder, violations }: HistoryOutcome): string[] {
  const seconds = Math.ceil(recorder.nowMs() / 1000);
  const writes = Array.from({ length: seconds }, () => 0);
  for (const atMs of listWriteTimes(recorder)) writes[Math.floor(atMs / 1000)]!++;
  const last = Math.max(...recorder.marks.map((m) => m.atMs), options.lengthMs);
  const max = Math.max(...writes, 1);
  const rows = writes.slice(0, Math.ceil(last / 1000) + 1).map((count, second) => {
    const marks = recorder.marks
      .filter((m) => Math.floor(m.atMs / 1000) === second)
      .map((m) => m.what);
    return `${String(second).padStart(4)} s ${String(count).padStart(5)} ${"█".repeat(Math.ceil((count / max) * BAR)).padEnd(BAR)} ${marks.join("; ")}`.trimEnd();
  });
  return [
    `### Seed ${options.seed}, ${options.members} members`,
    ...violations.map((v) => `\`\`\`\n${v}\n\`\`\``),
    ["Writes acknowledged per second:", "```", ...rows, "```"].join("\n"),
  ];
}

function costs(outcomes: readonly HistoryOutcome[]): (string | number)[][] {
  const gaps = new Map<string, number[]>();
  for (const { recorder } of outcomes) {
    const writes = listWriteTimes(recorder);
    for (const period of faultPeriods(recorder)) {
      const list = gaps.get(period.name) ?? [];
      list.push(longestGap(writes, period.fromMs, period.toMs + AFTER_MS));
      gaps.set(period.name, list);
    }
  }
  return [...gaps]
    .map(([name, list]) => [name, list.toSorted((a, b) => a - b)] as const)
    .sort(([, a], [, b]) => median(b) - median(a))
    .map(([name, list]) => [name, list.length, median(list).toFixed(0), list.at(-1)!.toFixed(0)]);
}

/** Returns the times at which writes were acknowledged, in order. */
const listWriteTimes = ({ operations }: Recorder) =>
  operations
    .filter((o) => o.output && o.input.kind !== "get")
    .map((o) => o.return)
    .sort((a, b) => a - b);

function faultPeriods({ marks }: Recorder): FaultPeriod[] {
  return marks
    .map((m, i) => {
      if (!m.what.startsWith("→ ")) return undefined;
      const name = m.what.slice(2);
      const end = marks.slice(i).find((x) => x.what === `← ${name}`);
      return end ? { name, fromMs: m.atMs, toMs: end.atMs } : undefined;
    })
    .filter((span) => span !== undefined);
}

function longestGap(times: readonly number[], fromMs: number, toMs: number): number {
  let before = fromMs;
  let longest = 0;
  for (const at of times) {
    if (at < fromMs) continue;
    longest = Math.max(longest, Math.min(at, toMs) - before);
    if (at > toMs) return longest;
    before = at;
  }
  return Math.max(longest, toMs - before);
}

const table = (head: readonly string[], rows: readonly (readonly (string | number)[])[]) =>
  [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");

const median = (sorted: readonly number[]) => sorted[sorted.length >> 1]!;
const sum = (list: readonly number[]) => list.reduce((a, b) => a + b, 0);
