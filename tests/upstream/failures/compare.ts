import { median } from "../../perf/bench/measure.ts";
import type { Sample } from "./clients.ts";

/** What the clients of one run have seen. */
export interface Observation {
  /** Each name ends with its unit, "%" or "s". */
  figures: Record<string, number>;
  /** Kinds of errors, such as "write: 500 etcdserver: request timed out", and exits. */
  errors: string[];
  /** The seconds from the failure until something was first seen, in the order of the writes. */
  milestones: Record<string, number>;
}

export interface Row {
  name: string;
  upstream: string;
  flotilla: string;
  isAlike: boolean;
}

const TOLERANCE = 0.25;
/** In seconds or percent. Ten requests a second can't measure a smaller difference. */
const RESOLUTION = 0.5;

export const round = (value: number): number => Math.round(value * 10) / 10;

/**
 * Computes each client's share of failed requests, and its outage: the longest time without a
 * success.
 */
export function summarize(clients: Record<string, Sample[]>): Omit<Observation, "milestones"> {
  const figures: Observation["figures"] = {};
  const errors = new Set<string>();

  for (const [name, unsorted] of Object.entries(clients)) {
    const samples = unsorted.toSorted((a, b) => a.endMs - b.endMs);
    const failed = samples.filter(({ error }) => error);
    for (const { error } of failed) errors.add(`${name}: ${error}`);

    // After the last request has been sent, a silence is the client's own.
    const startsMs = samples.map(({ startMs }) => startMs);
    const lastMs = Math.max(...startsMs);
    const successesMs = samples.flatMap(({ error, endMs }) =>
      error || endMs > lastMs ? [] : endMs,
    );
    const boundsMs = [Math.min(...startsMs), ...successesMs, lastMs];
    const gapsMs = boundsMs.map((atMs, i) => atMs - (boundsMs[i - 1] ?? atMs));
    figures[`${name}: failed, %`] = round((100 * failed.length) / samples.length);
    figures[`${name}: outage, s`] = round(Math.max(...gapsMs) / 1000);
  }

  return { figures, errors: [...errors] };
}

/** Compares the runs of one scenario. */
export function compareRuns(upstream: Observation[], flotilla: Observation[]): Row[] {
  const listNames = (list: (run: Observation) => string[]) => [
    ...new Set([...upstream, ...flotilla].flatMap(list)),
  ];
  const compareField = (field: "figures" | "milestones") =>
    listNames((run) => Object.keys(run[field])).map((name) => {
      const collect = (runs: Observation[]) => runs.map((run) => run[field][name]);
      const label = field === "milestones" ? `${name}, at s` : name;
      return compareValues(label, collect(upstream), collect(flotilla));
    });

  const errors = listNames((run) => run.errors).map((name): Row => {
    const count = (runs: Observation[]) => runs.filter((run) => run.errors.includes(name)).length;
    const format = (runs: Observation[]) => `${count(runs)} of ${runs.length} runs`;
    const isAlike = count(upstream) > 0 && count(flotilla) > 0;
    return { name, upstream: format(upstream), flotilla: format(flotilla), isAlike };
  });

  return [
    ...compareField("figures"),
    ...errors,
    ...compareField("milestones"),
    ...findInversions(upstream, flotilla),
  ];
}

/** One per run. A milestone that a run didn't reach is undefined. */
type Values = (number | undefined)[];

/** They are alike if Flotilla's median is within upstream's range, or within 25% of its median. */
function compareValues(name: string, upstream: Values, flotilla: Values): Row {
  const row = { name, upstream: formatValues(upstream), flotilla: formatValues(flotilla) };
  const theirs = upstream.filter((value) => value !== undefined);
  const ours = flotilla.filter((value) => value !== undefined);
  if (theirs.length === 0 || ours.length === 0) return { ...row, isAlike: false };

  const margin = Math.max(median(theirs) * TOLERANCE, RESOLUTION);
  const low = Math.min(...theirs, median(theirs) - margin);
  const high = Math.max(...theirs, median(theirs) + margin);
  return { ...row, isAlike: median(ours) >= low && median(ours) <= high };
}

function formatValues(values: Values): string {
  const seen = values.filter((value) => value !== undefined);
  if (seen.length === 0) return "never";

  const [low, high] = [Math.min(...seen), Math.max(...seen)];
  const range = low < high ? ` (${low} to ${high})` : "";
  const runs = seen.length < values.length ? ` in ${seen.length} of ${values.length} runs` : "";
  return `${round(median(seen))}${range}${runs}`;
}

/** Finds milestones that always have one order upstream, and always the other in Flotilla. */
function findInversions(upstream: Observation[], flotilla: Observation[]): Row[] {
  const precedes = (runs: Observation[], first: string, second: string) =>
    runs.every(({ milestones }) => {
      const order = Object.keys(milestones);
      return order.includes(first) && order.indexOf(first) < order.indexOf(second);
    });

  const names = Object.keys(upstream[0]?.milestones ?? {});
  return names.flatMap((first) => {
    const second = names.find(
      (each) => precedes(upstream, first, each) && precedes(flotilla, each, first),
    );
    const name = `"${first}" precedes "${second}"`;
    return second ? { name, upstream: "always", flotilla: "never", isAlike: false } : [];
  });
}
