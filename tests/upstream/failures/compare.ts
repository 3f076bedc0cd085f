import { median } from "../../perf/bench/measure.ts";
import type { Sample } from "./clients.ts";

/** What the clients of one run have seen. */
export interface Observation {
  figures: Record<string, number>;
  /** Kinds of errors, such as "write: 500 etcdserver: request timed out". */
  errors: string[];
}

export interface Row {
  name: string;
  upstream: string;
  flotilla: string;
  isAlike: boolean;
}

const TOLERANCE = 0.25;

/** Computes each client's share of failed requests, and its longest time without a success. */
export function summarize(clients: Record<string, Sample[]>): Observation {
  const figures: Observation["figures"] = {};
  const errors = new Set<string>();

  for (const [name, unsorted] of Object.entries(clients)) {
    const samples = unsorted.toSorted((a, b) => a.endMs - b.endMs);
    const failed = samples.filter(({ error }) => error);
    for (const { error } of failed) errors.add(`${name}: ${error}`);

    const bounds = samples.filter(({ error }, i) => !error || i === 0 || i === samples.length - 1);
    const gapsMs = bounds.map(({ endMs }, i) => endMs - (bounds[i - 1]?.endMs ?? endMs));
    figures[`${name}: failed, %`] = Math.round((100 * failed.length) / samples.length);
    figures[`${name}: outage, s`] = Math.round(Math.max(...gapsMs) / 1000);
  }

  return { figures, errors: [...errors] };
}

/**
 * A figure is alike if Flotilla's median is within upstream's range, or within 25% of upstream's
 * median. A kind of error is alike if both sides have seen it.
 */
export function compareRuns(upstream: Observation[], flotilla: Observation[]): Row[] {
  const figures = Object.keys(upstream[0]?.figures ?? {}).map((name): Row => {
    const collect = (runs: Observation[]) => runs.map((run) => run.figures[name] ?? Number.NaN);
    const theirs = collect(upstream);
    const ours = collect(flotilla);
    const low = Math.min(...theirs, median(theirs) * (1 - TOLERANCE));
    const high = Math.max(...theirs, median(theirs) * (1 + TOLERANCE));
    const isAlike = median(ours) >= low && median(ours) <= high;
    return { name, upstream: theirs.join(" "), flotilla: ours.join(" "), isAlike };
  });

  const kinds = new Set([...upstream, ...flotilla].flatMap(({ errors }) => errors));
  const errors = [...kinds].sort().map((name): Row => {
    const count = (runs: Observation[]) => runs.filter((run) => run.errors.includes(name)).length;
    const format = (runs: Observation[]) => `${count(runs)} of ${runs.length} runs`;
    const isAlike = count(upstream) > 0 && count(flotilla) > 0;
    return { name, upstream: format(upstream), flotilla: format(flotilla), isAlike };
  });

  return [...figures, ...errors];
}
