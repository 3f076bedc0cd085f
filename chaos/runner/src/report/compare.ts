import { table } from "@flotilla/base";
import { METRICS, type MetricName, type Metrics } from "../measure/metrics.ts";
import { format } from "../measure/verdict.ts";
import { shortcutsText } from "./conditions.ts";
import { median } from "./figures.ts";

/** The fields of a JSON report that a comparison needs. */
export interface Result {
  experiment: string;
  distribution?: string;
  failoverShortcuts?: readonly string[];
  flags?: readonly string[];
  proxyMode?: string;
  caveat?: string;
  runs: { metrics: { [K in MetricName]?: number | null } }[];
}

/** The minimum number of runs whose spread is an estimate of the noise. */
const MIN_RUNS = 3;

/**
 * Compares what two reports have measured. A difference counts only if all runs of one are above
 * all runs of the other.
 * @param names how to call the two, such as their file names
 */
export function compare(
  results: readonly [Result, Result],
  names: readonly [string, string],
): string {
  const rows: string[][] = [];
  for (const name of Object.keys(METRICS) as MetricName[]) {
    const a = getValues(results[0], name);
    const b = getValues(results[1], name);
    if (a.length === 0 || b.length === 0) continue;
    rows.push([
      METRICS[name],
      format(name, median(a)),
      format(name, median(b)),
      compareMetric(a, b).text,
    ]);
  }

  if (rows.length === 0) return "The two reports have no metrics in common.\n";
  return [
    table([["", ...names, ""], ...rows]),
    ...shortcutLines(results, names).map((line) => `${line}\n`),
  ].join("");
}

/**
 * Names the components, flags, proxy mode and failover shortcuts of each report that records them.
 */
export const shortcutLines = (results: readonly Result[], names: readonly string[]): string[] =>
  results.flatMap(({ distribution, failoverShortcuts, flags = [], proxyMode, caveat }, i) => [
    ...(distribution ? [`Components in ${names[i]}: ${distribution}`] : []),
    ...(flags.length > 0 ? [`Flags in ${names[i]}: ${flags.join(", ")}`] : []),
    ...(proxyMode ? [`Proxy mode in ${names[i]}: ${proxyMode}${caveat ? `. ${caveat}` : ""}`] : []),
    ...(failoverShortcuts
      ? [`Failover shortcuts in ${names[i]}: ${shortcutsText(failoverShortcuts)}`]
      : []),
  ]);

/** Returns a metric's value in each run. JSON has no Infinity, so "never" is written as null. */
export const getValues = ({ runs }: Result, name: keyof Metrics): number[] =>
  runs
    .map(({ metrics }) => metrics[name])
    .filter((value) => value !== undefined)
    .map((value) => value ?? Number.POSITIVE_INFINITY);

/**
 * Describes how much slower or faster the second is, and whether the difference exceeds the noise.
 */
export function compareMetric(
  a: readonly number[],
  b: readonly number[],
): { text: string; isReal: boolean } {
  if (a.length < MIN_RUNS || b.length < MIN_RUNS) {
    return { text: `too few runs to tell (use --runs ${MIN_RUNS} or more)`, isReal: false };
  }
  const [low, high] = Math.max(...a) < Math.min(...b) ? [a, b] : [b, a];
  if (Math.max(...low) >= Math.min(...high)) {
    return { text: "no difference beyond the noise", isReal: false };
  }
  const ratio = median(high) / median(low);
  const times = Number.isFinite(ratio) ? `${ratio.toFixed(1)} times` : "far";
  return { text: `${times} ${low === a ? "more" : "less"}`, isReal: true };
}
