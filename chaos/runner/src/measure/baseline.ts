// Tells a workload's ordinary failures, such as conflicts between transactions, from those that a fault has left behind.
import type { Sample, Series } from "./samples.ts";

/** The loads and workloads run this long between the steady state and the first fault, to show what is normal. */
export const BASELINE_MS = 2000;
/** The rate of failures is measured over this many operations. */
const WINDOW_SIZE = 40;
const STANDARD_ERRORS = 2;

/**
 * Returns a workload's series without the failures that are like those of its baseline: they have the same error, and
 * aren't significantly more frequent. Other series are returned as they are.
 * @param faultsEndedMs the rate is measured separately after it, so that an outage doesn't count against what follows it
 */
export function omitOrdinaryFailures(series: Series, steadyMs: number, faultsEndedMs: number): Series {
  if (series.kind !== "workload") return series;

  const baseline = series.samples.filter(({ end_ms }) => end_ms >= steadyMs && end_ms < steadyMs + BASELINE_MS);
  const failures = baseline.filter(({ error }) => error !== undefined);
  const rate = failures.length / baseline.length;
  if (failures.length === 0 || rate === 1) return series;

  const knownErrors = new Set(failures.map(classifyError));
  const during: boolean[] = [];
  const after: boolean[] = [];
  const samples = series.samples.filter((sample) => {
    if (sample.end_ms < steadyMs) return true;
    const recent = sample.start_ms < faultsEndedMs ? during : after;
    if (recent.push(sample.error !== undefined) > WINDOW_SIZE) recent.shift();
    if (sample.error === undefined) return true;

    // The second bound keeps a baseline of few operations from excusing an outage.
    const standardError = Math.sqrt(rate * (1 - rate) * (1 / recent.length + 1 / baseline.length));
    const maxRate = Math.min(rate + STANDARD_ERRORS * standardError, (1 + rate) / 2);
    return recent.filter(Boolean).length / recent.length > maxRate || !knownErrors.has(classifyError(sample));
  });
  return { ...series, samples };
}

/** Drops the name of the operation, and words with digits such as the ID of a transaction. An HTTP status stays. */
function classifyError({ error = "" }: Sample): string {
  return error
    .split(" ")
    .filter((word, i, words) => i > 0 && (!/\d/.test(word) || words[i - 1] === "HTTP"))
    .join(" ");
}
