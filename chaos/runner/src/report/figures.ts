import { METRICS, type MetricName } from "../measure/metrics.ts";
import { format, getMinimum, limits } from "../measure/verdict.ts";
import type { Outcome } from "../run/run-all.ts";

/** A row in the table of metrics. All strings are formatted for display. */
export interface Figure {
  name: MetricName;
  label: string;
  limit: string;
  limitMs?: number;
  median: string;
  /** The lowest and the highest value, or "" if there is only one. */
  spread: string;
  /** The values of all runs. */
  runs: string[];
  values: number[];
  kept: boolean;
}

/** Returns a row for each metric that at least one run has, in the order in which things happen. */
export function figures({ experiment, runs }: Pick<Outcome, "experiment" | "runs">): Figure[] {
  const set = new Map(limits(experiment.spec.expect));
  const rows: Figure[] = [];
  for (const name of Object.keys(METRICS) as MetricName[]) {
    const values = runs.map(({ metrics }) => metrics[name]).filter((value) => value !== undefined);
    if (values.length === 0) continue;

    const limit = set.get(name);
    const written = experiment.spec.expect[name] ?? "";
    const minimum = getMinimum(experiment.spec.expect, name);
    const texts = values.map((value) => format(name, value));
    const low = format(name, Math.min(...values));
    const high = format(name, Math.max(...values));

    rows.push({
      name,
      label: METRICS[name],
      limit:
        typeof written === "object"
          ? `${minimum} to ${format(name, written.max)}`
          : String(written),
      ...(limit === undefined ? {} : { limitMs: limit }),
      median: format(name, median(values)),
      spread: low === high ? "" : `${low} – ${high}`,
      runs: texts,
      values,
      kept:
        limit === undefined ||
        values.every((value) => value <= limit && (minimum === 0 || value >= minimum)),
    });
  }
  return rows;
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const low = sorted[(sorted.length - 1) >> 1]!;
  const high = sorted[sorted.length >> 1]!;
  return low === high ? low : (low + high) / 2;
}
