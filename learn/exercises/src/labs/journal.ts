import type { Lab } from "./lab.ts";

/**
 * An event in a run. Only the journal of these entries is stored; all other state is derived from
 * it.
 */
export type Entry = { atMs: number } & (
  | {
      type: "started";
      run: string;
      lab: string;
      student: string;
      values: Record<string, string | number>;
      failoverShortcuts?: string[];
    }
  | { type: "answered"; question: string; value: string }
  | { type: "hinted"; step: string }
  | { type: "recorded"; name: string; value: unknown }
  | { type: "done"; step: string }
);

export interface Run {
  student: string;
  startedMs: number;
  values: Record<string, string | number>;
  /** The cluster's failover shortcuts that were on at the start. */
  failoverShortcuts: string[];
  /** Index of the current step. Equals the number of steps once the lab is complete. */
  step: number;
  /** The last answer to each question, and how many there were. */
  answers: Map<string, { value: string; tries: number }>;
  /** What was recorded, and when, in seconds since the start. */
  recorded: Record<string, unknown>;
  at: Record<string, number>;
  /** How many hints were read for each step. */
  hints: Map<string, number>;
  endedMs: number;
}

/**
 * Returns how long the learner has taken until the last finished step, in minutes with one decimal.
 */
export const getMinutes = ({ startedMs, endedMs }: Run): number =>
  Math.round((endedMs - startedMs) / 6000) / 10;

/**
 * Rebuilds a run's state from its journal. Ignores entries that don't belong to the current step,
 * because two processes may write the same entry concurrently.
 * @throws Error if the first entry is not "started"
 */
export function replay(lab: Lab, entries: readonly Entry[]): Run {
  const [first, ...rest] = entries;
  if (first?.type !== "started") {
    throw new Error("the lab journal has no start entry; restart the lab with: flotilla lab reset");
  }
  const { atMs: startedMs, student, values, failoverShortcuts = [] } = first;
  const run: Run = {
    student,
    startedMs,
    values,
    failoverShortcuts,
    step: 0,
    answers: new Map(),
    recorded: {},
    at: {},
    hints: new Map(),
    endedMs: startedMs,
  };
  for (const entry of rest) apply(lab, run, entry);
  return run;
}

function apply(lab: Lab, run: Run, entry: Entry): void {
  const step = lab.spec.steps[run.step];
  if (!step) return;

  switch (entry.type) {
    case "answered": {
      const known = [...step.predict, ...step.ask].some(({ name }) => name === entry.question);
      if (known) {
        run.answers.set(entry.question, {
          value: entry.value,
          tries: (run.answers.get(entry.question)?.tries ?? 0) + 1,
        });
      }
      return;
    }
    case "hinted":
      if (entry.step === step.name) run.hints.set(step.name, (run.hints.get(step.name) ?? 0) + 1);
      return;
    case "recorded":
      if (entry.name in run.recorded || !step.record.some(({ name }) => name === entry.name)) {
        return;
      }
      run.recorded[entry.name] = entry.value;
      run.at[entry.name] = (entry.atMs - run.startedMs) / 1000;
      return;
    case "done":
      if (entry.step !== step.name) return;
      run.step++;
      run.endedMs = entry.atMs;
      return;
    case "started":
      return;
  }
}
