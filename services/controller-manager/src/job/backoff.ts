import type { Pod, Stored } from "@flotilla/api";
import { FAILURES, finishedAt_ms, IGNORED_FAILURES, inheritedCount } from "./pods.ts";

/** Upstream's DefaultJobPodFailureBackOff and MaxJobPodFailureBackOff. */
const BACKOFF_MS_INITIAL = 10_000;
const BACKOFF_MS_MAX = 600_000;

/** Failures of a Job's pods since the last success. */
export interface FailureStreak {
  failures: number;
  last_ms: number;
}

export const NO_FAILURES: FailureStreak = { failures: 0, last_ms: 0 };

/** Returns the streak after these pods have finished. Only failures after the last success count. */
export function continueStreak(before: FailureStreak, succeeded: Stored<Pod>[], failed: Stored<Pod>[]): FailureStreak {
  const lastSuccess_ms = Math.max(Number.NEGATIVE_INFINITY, ...succeeded.map(finishedAt_ms));
  const later = failed.map(finishedAt_ms).filter((at_ms) => at_ms > lastSuccess_ms);
  const streak = succeeded.length > 0 ? NO_FAILURES : before;
  return later.length === 0 ? streak : { failures: streak.failures + later.length, last_ms: Math.max(...later) };
}

/**
 * Returns how long to wait before the next pod is created: 10 s after the first failure, doubled with each further one, at most
 * 10 minutes.
 */
export function waitAfter_ms({ failures, last_ms }: FailureStreak, now_ms: number): number {
  if (failures === 0) return 0;
  return Math.max(0, last_ms + Math.min(BACKOFF_MS_INITIAL * 2 ** (failures - 1), BACKOFF_MS_MAX) - now_ms);
}

/**
 * Returns how long to wait before the next pod for one index is created, for Jobs that count failures per index.
 * @param last the pod that failed last for this index
 */
export function waitAtIndex_ms(last: Stored<Pod> | undefined, now_ms: number): number {
  if (!last) return 0;
  const failures = inheritedCount(last, FAILURES) + inheritedCount(last, IGNORED_FAILURES) + 1;
  return waitAfter_ms({ failures, last_ms: finishedAt_ms(last) }, now_ms);
}
