import type { Pod, Stored } from "@flotilla/api";
import { FAILURES, finishedAtMs, IGNORED_FAILURES, inheritedCount } from "./pods.ts";

/** Upstream's DefaultJobPodFailureBackOff and MaxJobPodFailureBackOff. */
const BACKOFF_MS_INITIAL = 10_000;
const MAX_BACKOFF_MS = 600_000;

/** Failures of a Job's pods since the last success. */
export interface FailureStreak {
  failures: number;
  lastMs: number;
}

export const NO_FAILURES: FailureStreak = { failures: 0, lastMs: 0 };

/**
 * Returns the streak after these pods have finished. Only failures after the last success count.
 */
export function continueStreak(
  before: FailureStreak,
  succeeded: Stored<Pod>[],
  failed: Stored<Pod>[],
): FailureStreak {
  const lastSuccessMs = Math.max(Number.NEGATIVE_INFINITY, ...succeeded.map(finishedAtMs));
  const later = failed.map(finishedAtMs).filter((atMs) => atMs > lastSuccessMs);
  const streak = succeeded.length > 0 ? NO_FAILURES : before;
  return later.length === 0
    ? streak
    : { failures: streak.failures + later.length, lastMs: Math.max(...later) };
}

/**
 * Returns how long to wait before the next pod is created: 10 s after the first failure, doubled
 * with each further one, at most 10 minutes.
 */
export function waitAfterMs({ failures, lastMs }: FailureStreak, nowMs: number): number {
  if (failures === 0) return 0;
  return Math.max(
    0,
    lastMs + Math.min(BACKOFF_MS_INITIAL * 2 ** (failures - 1), MAX_BACKOFF_MS) - nowMs,
  );
}

/**
 * Returns how long to wait before the next pod for one index is created, for Jobs that count
 * failures per index.
 * @param last the pod that failed last for this index
 */
export function waitAtIndexMs(last: Stored<Pod> | undefined, nowMs: number): number {
  if (!last) return 0;
  const failures = inheritedCount(last, FAILURES) + inheritedCount(last, IGNORED_FAILURES) + 1;
  return waitAfterMs({ failures, lastMs: finishedAtMs(last) }, nowMs);
}
