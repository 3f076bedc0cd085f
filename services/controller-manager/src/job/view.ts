import { isPodActive, isPodReady, type Job, type Pod, type Stored } from "@flotilla/api";
import { continueStreak, type FailureStreak } from "./backoff.ts";
import { matchPodFailurePolicy } from "./failure-policy.ts";
import { IndexSet } from "./indexes.ts";
import {
  completionIndex,
  FAILURES,
  finishedAtMs,
  IGNORED_FAILURES,
  inheritedCount,
  isFailed,
  isIndexed,
  isTerminatingActive,
  isTracked,
} from "./pods.ts";

/**
 * A Job and its pods, as one reconciliation sees them. Each finished pod is counted once. If it has
 * its tracking finalizer, it is new or in status.uncountedTerminatedPods. Without the finalizer,
 * status.succeeded or status.failed already includes it.
 */
export class JobView {
  readonly job: Stored<Job>;
  readonly pods: Stored<Pod>[];
  readonly nowMs: number;
  readonly completions: number | undefined;
  readonly active: Stored<Pod>[];
  readonly ready: number;
  readonly terminating: number;
  /** Includes the pods that this reconciliation sees for the first time. */
  readonly succeeded: number;
  readonly failed: number;
  readonly streak: FailureStreak;
  readonly indexed: boolean;
  /** Completed indexes of an indexed Job: as in the status, and including the new ones. */
  readonly countedIndexes: IndexSet;
  readonly succeededIndexes: IndexSet;
  /** Failed indexes. Only set if failures are counted per index. */
  readonly failedIndexes: IndexSet | undefined;
  /**
   * For each index, the failed pod whose successor has not been created yet. The successor inherits
   * its number of failures.
   */
  readonly awaitingSuccessor = new Map<number, Stored<Pod>>();

  constructor(job: Stored<Job>, pods: Stored<Pod>[], streak: FailureStreak, nowMs: number) {
    this.job = job;
    this.pods = pods;
    this.nowMs = nowMs;
    this.indexed = isIndexed(job);
    this.completions = job.spec?.completions;

    this.active = pods.filter(isPodActive);
    this.ready = this.active.filter(isPodReady).length;
    this.terminating = pods.filter(isTerminatingActive).length;

    const {
      uncountedTerminatedPods: uncounted,
      succeeded = 0,
      failed = 0,
      completedIndexes,
      failedIndexes,
    } = job.status ?? {};
    const counted = { succeeded: uncounted?.succeeded ?? [], failed: uncounted?.failed ?? [] };

    const tracked = pods.filter((pod) => isTracked(pod) && this.hasValidIndex(pod));
    const finished = tracked.filter((pod) => pod.status?.phase === "Succeeded");
    const failures = tracked.filter((pod) => isFailed(pod, job));
    const newlySucceeded = finished.filter((pod) => !counted.succeeded.includes(pod.metadata.uid));
    const newlyFailed = failures.filter((pod) => !counted.failed.includes(pod.metadata.uid));

    this.countedIndexes = IndexSet.parse(
      this.indexed ? completedIndexes : "",
      this.completions ?? 0,
    );
    this.succeededIndexes = this.indexed
      ? this.countedIndexes.union(this.collectIndexes(finished))
      : IndexSet.EMPTY;

    this.succeeded = this.indexed
      ? this.succeededIndexes.size
      : succeeded + counted.succeeded.length + newlySucceeded.length;
    this.failed =
      failed +
      counted.failed.length +
      newlyFailed.filter((pod) => matchPodFailurePolicy(job, pod).counts).length;
    this.streak = continueStreak(streak, newlySucceeded, newlyFailed);

    if (!this.indexed || job.spec?.backoffLimitPerIndex === undefined) return;
    const known = IndexSet.parse(failedIndexes, this.completions ?? 0);
    this.failedIndexes = known.union(
      this.collectIndexes(failures.filter((pod) => this.failsIndex(pod))),
    );
    this.findAwaiting(failures, this.failedIndexes);
  }

  indexOf(pod: Pod): number | undefined {
    return this.indexed ? completionIndex(pod, this.job) : undefined;
  }

  collectIndexes(pods: Pod[]): IndexSet {
    return IndexSet.of(pods.map((pod) => this.indexOf(pod)).filter((index) => index !== undefined));
  }

  private hasValidIndex(pod: Pod): boolean {
    return !this.indexed || this.indexOf(pod) !== undefined;
  }

  /** Returns whether the pod's index has now failed permanently. */
  private failsIndex(pod: Pod): boolean {
    const { action, counts } = matchPodFailurePolicy(this.job, pod);
    const limit = this.job.spec.backoffLimitPerIndex;
    return (
      action === "FailIndex" ||
      (counts && limit !== undefined && inheritedCount(pod, FAILURES) >= limit)
    );
  }

  private findAwaiting(failures: Stored<Pod>[], failed: IndexSet): void {
    const resolved = this.succeededIndexes.union(failed).union(this.collectIndexes(this.active));
    const count = (pod: Pod) =>
      inheritedCount(pod, FAILURES) + inheritedCount(pod, IGNORED_FAILURES);
    for (const pod of failures) {
      const index = this.indexOf(pod);
      if (index === undefined) continue;
      const other = this.awaitingSuccessor.get(index);
      const isLater =
        !other || (count(other) <= count(pod) && finishedAtMs(other) <= finishedAtMs(pod));
      if (!resolved.has(index) && isLater) this.awaitingSuccessor.set(index, pod);
    }
  }
}
