// Tells a workload's ordinary failures, such as conflicts between transactions, from those that a
// fault has left behind.
import { isFailure, type Sample, type Series } from "./samples.ts";

/**
 * The loads and workloads run this long between the steady state and the first fault, to show what
 * is normal.
 */
export const BASELINE_MS = 2000;
/** The rate of failures is measured over this many operations. */
const WINDOW_SIZE = 40;
const STANDARD_ERRORS = 2;

/**
 * Returns a workload's series without the failures that resemble the failures in its baseline: they
 * have the same error, and aren't significantly more frequent. Other series are returned as they
 * are.
 * @param faultsEndedMs the rate is measured separately after it, so that an outage doesn't count
 *   against what follows it
 */
export function omitOrdinaryFailures(
  series: Series,
  steadyMs: number,
  faultsEndedMs: number,
): Series {
  if (series.kind !== "workload") return series;

  const baseline = series.samples.filter(
    ({ endMs }) => endMs >= steadyMs && endMs < steadyMs + BASELINE_MS,
  );
  const knownErrors = new Set(baseline.filter(isFailure).map(classifyError));
  if (knownErrors.size === 0) return series;

  // Reads that succeed must not make up for writes that all fail.
  const ordinary = new Set(
    [isRead, (sample: Sample) => !isRead(sample)].flatMap((isOfKind) => {
      const samples = series.samples.filter(
        (sample) => sample.endMs >= steadyMs && isOfKind(sample),
      );
      const during = samples.filter(({ startMs }) => startMs < faultsEndedMs);
      const after = samples.filter(({ startMs }) => startMs >= faultsEndedMs);
      return [during, after].flatMap((period) =>
        findOrdinaryFailures(period, baseline.filter(isOfKind), knownErrors),
      );
    }),
  );
  return { ...series, samples: series.samples.filter((sample) => !ordinary.has(sample)) };
}

const isRead = ({ operation }: Sample): boolean => operation === "read" || operation === "dequeue";

/** Compares the operations up to each failure with the baseline, by a two-proportion z-test. */
function findOrdinaryFailures(
  samples: Sample[],
  baseline: Sample[],
  knownErrors: ReadonlySet<string>,
): Sample[] {
  const known = baseline.filter(isFailure);
  const rate = known.length / baseline.length;
  if (baseline.length === 0 || rate === 1) return [];

  return samples.filter((sample, i) => {
    if (!isFailure(sample) || !knownErrors.has(classifyError(sample))) return false;

    const recent = samples.slice(Math.max(0, i + 1 - WINDOW_SIZE), i + 1);
    const failed = recent.filter(isFailure).length;
    const pooled = (failed + known.length) / (recent.length + baseline.length);
    const standardError = Math.sqrt(
      pooled * (1 - pooled) * (1 / recent.length + 1 / baseline.length),
    );

    // The second bound keeps a baseline of few operations from excusing an outage.
    return (
      failed / recent.length <= Math.min(rate + STANDARD_ERRORS * standardError, (1 + rate) / 2)
    );
  });
}

/**
 * Drops the name of the operation, and words with digits such as the ID of a transaction. An HTTP
 * status stays.
 */
function classifyError({ error = "" }: Sample): string {
  return error
    .split(" ")
    .filter((word, i, words) => i > 0 && (!/\d/.test(word) || words[i - 1] === "HTTP"))
    .join(" ");
}
