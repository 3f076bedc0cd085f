import type { Job, Pod, Stored } from "@flotilla/api";
import { matchPodFailurePolicy } from "./failure-policy.ts";
import type { Outcome } from "./outcome.ts";
import { isFailed, isTracked } from "./pods.ts";
import type { JobView } from "./view.ts";

export type JobStatus = NonNullable<Job["status"]>;

/** Limits the list of uids in the status to 20 KB, and the duration of one reconciliation. */
const MAX_UNCOUNTED = 500;

/**
 * The result of counting a Job's finished pods. A finished pod is counted in three steps, so that
 * it is counted exactly once even after a crash between them:
 * 1. Its uid is added to status.uncountedTerminatedPods.
 * 2. Its finalizer is removed.
 * 3. Its uid is removed from the list, and status.succeeded or status.failed is incremented.
 *  Successes of an indexed Job need no list, because the completed indexes already contain them.
 */
export interface Count {
  status: JobStatus;
  /** Pods whose finalizer must be removed after the status has been written. */
  release: Stored<Pod>[];
  /** False if more pods are left for the next reconciliation. */
  all: boolean;
}

export function countPods(view: JobView, status: JobStatus, outcome: Outcome | undefined): Count {
  const tracked = view.pods.filter(isTracked);
  const cleaned = cleanUncountedPods(status, new Set(tracked.map((pod) => pod.metadata.uid)));
  const succeeded = new Set(cleaned.uncountedTerminatedPods?.succeeded);
  const failed = new Set(cleaned.uncountedTerminatedPods?.failed);
  const release: Stored<Pod>[] = [];
  const removable = tracked.filter((pod) => isRemovable(view, pod, outcome));
  for (const pod of removable) {
    if (succeeded.size + failed.size >= MAX_UNCOUNTED || release.length >= MAX_UNCOUNTED) break;
    release.push(pod);
    const uid = pod.metadata.uid;
    if (pod.status?.phase === "Succeeded") {
      if (!view.indexed && !failed.has(uid)) succeeded.add(uid);
    } else if (countsAsFailed(view, pod, outcome)) {
      failed.add(uid);
    }
  }
  const uncounted = {
    ...(succeeded.size > 0 ? { succeeded: [...succeeded] } : {}),
    ...(failed.size > 0 ? { failed: [...failed] } : {}),
  };
  const next = { ...cleaned, ...indexCounts(view), uncountedTerminatedPods: uncounted };
  return { status: next, release, all: release.length === removable.length };
}

/**
 * Takes the third step: pods in the list that have no finalizer any more are added to the counts.
 */
export function cleanUncountedPods(
  status: JobStatus,
  uidsWithFinalizer: ReadonlySet<string>,
): JobStatus {
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  const left = {
    succeeded: succeeded.filter((uid) => uidsWithFinalizer.has(uid)),
    failed: failed.filter((uid) => uidsWithFinalizer.has(uid)),
  };
  const increment = (before: number | undefined, by: number) =>
    by === 0 ? before : (before ?? 0) + by;
  return {
    ...status,
    succeeded: increment(status.succeeded, succeeded.length - left.succeeded.length),
    failed: increment(status.failed, failed.length - left.failed.length),
    uncountedTerminatedPods: {
      ...(left.succeeded.length > 0 ? { succeeded: left.succeeded } : {}),
      ...(left.failed.length > 0 ? { failed: left.failed } : {}),
    },
  };
}

function indexCounts({ indexed, succeededIndexes, failedIndexes }: JobView): Partial<JobStatus> {
  if (!indexed) return {};
  const completedIndexes = succeededIndexes.toString();
  return {
    succeeded: succeededIndexes.size,
    completedIndexes,
    ...(failedIndexes ? { failedIndexes: failedIndexes.toString() } : {}),
  };
}

/**
 * Returns whether the pod may lose its finalizer. A failed pod must stay until its successor has
 * been created, which inherits its number of failures.
 */
function isRemovable(view: JobView, pod: Pod, outcome: Outcome | undefined): boolean {
  if (view.job.metadata.deletionTimestamp || outcome || pod.status?.phase === "Succeeded") {
    return true;
  }
  const index = view.indexOf(pod);
  return (
    isFailed(pod, view.job) && (index === undefined || view.awaitingSuccessor.get(index) !== pod)
  );
}

/** Returns whether the pod counts as failed. If the whole Job fails, its remaining pods do, too. */
function countsAsFailed(view: JobView, pod: Pod, outcome: Outcome | undefined): boolean {
  if (view.indexed && view.indexOf(pod) === undefined) return false;
  return (
    (isFailed(pod, view.job) || outcome?.success === false) &&
    matchPodFailurePolicy(view.job, pod).counts
  );
}
