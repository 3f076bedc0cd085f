// Evaluates the samples of probes and loads. Everything here is a pure function of the samples.
import { isNonEmpty } from "@flotilla/base";
import type { Phase } from "@flotilla/chaos-experiment";
import {
  countedSamples,
  isFailure,
  recovery,
  type Sample,
  type Series,
  seriesLabel,
  type Window,
} from "./samples.ts";
import { format, type Problem } from "./verdict.ts";

/**
 * Everything must work for this long after the faults. A cluster may take some time to detect a
 * failure.
 */
export const HOLD_MS = 3000;
/** An HTTP load must work for this long before the faults. */
const STEADY_HTTP_MS = 1000;

/**
 * Returns whether a probe or load must work in a phase. Loads must work before and after the
 * faults.
 */
export const countsIn = ({ phases }: Series, phase: "before" | "after"): boolean =>
  !phases || phases.includes(phase) || isContinuous(phases);

const isContinuous = (phases: readonly Phase[] | undefined): boolean =>
  phases?.includes("continuous") ?? false;
const title = (series: Series): string =>
  `${["probe", "workload"].includes(series.kind) ? series.kind : "load"} ${seriesLabel(series)}`;

function failure(series: Series, what: string, { error, output }: Sample): Problem {
  return {
    kind: "unavailable",
    reason: `${title(series)} ${what}: ${error}`,
    ...(output ? { output } : {}),
  };
}

/** Reports the probes and loads whose latest attempt has failed. */
export function failingNow(all: readonly Series[]): Problem[] {
  const problems: Problem[] = [];
  for (const series of all) {
    const last = series.samples.at(-1);
    if (last && isFailure(last)) problems.push(failure(series, "fails", last));
  }
  return problems;
}

/**
 * Decides whether the steady state is reached. Returns no problems if it is, and undefined if it is
 * too early to tell.
 * One successful HTTP request isn't enough, because the next may reach a pod that is still
 * starting.
 */
export function beforeFaults(all: readonly Series[]): Problem[] | undefined {
  const counted = all.filter((series) => countsIn(series, "before"));
  const needed = ({ kind, samples }: Series) => {
    if (kind !== "http") return samples.slice(-1);
    const fromMs = (samples.at(-1)?.startMs ?? 0) - STEADY_HTTP_MS;
    const first = samples.findLastIndex(({ endMs }) => endMs <= fromMs);
    return first < 0 ? [] : samples.slice(first);
  };

  const failing: Problem[] = [];
  for (const series of counted) {
    const failed = needed(series).findLast(isFailure);
    if (failed) failing.push(failure(series, "fails", failed));
  }

  return failing.length > 0 || counted.every((series) => needed(series).length > 0)
    ? failing
    : undefined;
}

/**
 * Decides whether the steady state is back. Returns no problems if it is, and undefined if it is
 * too early to tell.
 *
 * A success proves nothing unless its attempt began after the faults had ended: a slow checker may
 * have read its data long before it reports. So each probe and load needs a successful attempt that
 * began `HOLD_MS` after both the end of the faults and the last failure of any of them. This is
 * awaited beyond the deadline, as long as nothing fails.
 *
 *   faults end      last failure      + HOLD_MS
 *   ----|----------------|----------------|-------------
 *    [--ok--]  [--fails--]   [--ok--]  [--ok--]  [--ok--]   only the last attempt decides
 *
 * @param pendingMs when the oldest request without a result began. One client of a load may hang
 *   while the others succeed
 */
export function afterFaults(
  all: readonly Series[],
  endedMs: number,
  deadlineMs: number,
  nowMs: number,
  pendingMs: number,
): Problem[] | undefined {
  const counted = all.filter((series) => countsIn(series, "after"));
  const late: Problem[] = [];
  for (const series of counted) {
    const last = series.samples.findLast(isFailure);
    if (!last || last.startMs < endedMs || nowMs <= deadlineMs) continue;
    if (last === series.samples.at(-1) || last.endMs > deadlineMs) {
      late.push(failure(series, "still fails after the faults", last));
    }
  }

  if (late.length > 0) return late;
  const quietSinceMs = Math.max(
    endedMs,
    ...counted.map(({ samples }) => samples.findLast(isFailure)?.endMs ?? endedMs),
  );
  const proofFromMs = quietSinceMs + HOLD_MS;
  const isProven = counted.every(
    ({ samples }) => (samples.at(-1)?.startMs ?? Number.NEGATIVE_INFINITY) >= proofFromMs,
  );
  return isProven && Math.min(nowMs, pendingMs) >= proofFromMs ? [] : undefined;
}

/** Reports the continuous probes that have failed since the steady state was reached. */
export function brokenContinuous(all: readonly Series[], window: Window): Problem[] {
  const problems: Problem[] = [];
  for (const series of all) {
    if (!isContinuous(series.phases)) continue;
    const since = countedSamples(series, window);
    const failures = since.filter(isFailure);
    if (isNonEmpty(failures)) {
      problems.push(
        failure(series, `failed ${failures.length} of ${since.length} times`, failures[0]),
      );
    }
  }
  return problems;
}

/** Reports the probes and loads that work again, but later than the limit for `recovery` allows. */
export function recoveredLate(
  all: readonly Series[],
  injectedMs: number,
  limitMs: number,
): Problem[] {
  const problems: Problem[] = [];
  for (const series of all) {
    if (series.kind === "workload" || !countsIn(series, "after")) continue;
    const tookMs = recovery(series.samples, injectedMs);
    const last = series.samples.findLast(isFailure);
    if (!last || tookMs === undefined || tookMs <= limitMs) continue;
    problems.push(failure(series, `needed ${format("recovery", tookMs)} to recover from`, last));
  }
  return problems;
}

/**
 * Reports the continuous probes and the loads that made no attempt while the faults were active.
 */
export function unobservedDuring(
  all: readonly Series[],
  injectedMs: number,
  endedMs: number,
): Problem[] {
  return all
    .map((series): Problem | undefined => {
      const isProbe = series.kind === "probe";
      if (isProbe && !isContinuous(series.phases)) return undefined;
      // An in-flight request is affected by a fault, but a probe may have read its data already.
      const overlapsFault = ({ startMs, endMs }: Sample) =>
        (isProbe ? startMs : endMs) >= injectedMs && startMs < endedMs;
      return series.samples.some(overlapsFault)
        ? undefined
        : { kind: "unproven", reason: `${title(series)} made no attempt while the faults lasted` };
    })
    .filter((problem) => problem !== undefined);
}
