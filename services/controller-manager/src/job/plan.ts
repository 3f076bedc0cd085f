import type { Pod, Stored } from "@flotilla/api";
import { pickYoungest } from "../replicaset/ranking.ts";
import { waitAfterMs, waitAtIndexMs } from "./backoff.ts";
import { isTerminatingActive, replacesOnlyFailed } from "./pods.ts";
import type { JobView } from "./view.ts";

/** Maximum number of pods that one reconciliation creates or deletes. */
const BURST_PODS = 500;

/**
 * The pods that an unfinished Job creates or deletes. It never does both at once; surplus pods are
 * deleted first.
 */
export interface PodPlan {
  remove: Stored<Pod>[];
  /** One entry for each new pod: its completion index, or undefined if the Job is not indexed. */
  create: (number | undefined)[];
  /** Remaining failure backoff before pods can be created. */
  waitMs?: number;
}

export function planPods(view: JobView): PodPlan {
  const { job, active, nowMs } = view;
  const desired = job.spec?.suspend ? 0 : desiredActive(view);
  const remove = surplus(view, Math.max(0, active.length - desired)).slice(
    0,
    job.spec?.suspend ? undefined : BURST_PODS,
  );
  if (remove.length > 0) return { remove, create: [] };
  const missing = Math.min(
    desired - active.length - (replacesOnlyFailed(job) ? view.terminating : 0),
    BURST_PODS,
  );
  if (missing <= 0) return { remove: [], create: [] };
  if (view.failedIndexes) return planByIndex(view, missing);
  const waitMs = waitAfterMs(view.streak, nowMs);
  if (waitMs > 0) return { remove: [], create: [], waitMs };
  return {
    remove: [],
    create: view.indexed ? pendingIndexes(view, missing) : Array(missing).fill(undefined),
  };
}

/**
 * Returns how many pods should be running: at most parallelism, and at most as many as there are
 * completions left. Without a number of completions, no more pods are needed after the first
 * success.
 */
function desiredActive({ job, completions, succeeded, active }: JobView): number {
  const parallelism = job.spec.parallelism!;
  if (completions === undefined) return succeeded > 0 ? active.length : parallelism;
  return Math.min(parallelism, Math.max(0, completions - succeeded));
}

/**
 * Chooses the pods to delete. First come those without a valid index or with one that another pod
 * has, then the least useful ones.
 */
function surplus(view: JobView, atLeast: number): Stored<Pod>[] {
  const invalidIndex = view.indexed
    ? view.active.filter((pod) => view.indexOf(pod) === undefined)
    : [];
  const atIndex = new Map<number, Stored<Pod>[]>();
  for (const pod of view.indexed ? view.active : []) {
    const index = view.indexOf(pod);
    if (index !== undefined) atIndex.set(index, [...(atIndex.get(index) ?? []), pod]);
  }
  const duplicates = [...atIndex.values()].flatMap((pods) =>
    pods.length > 1 ? pickYoungest(pods, pods.length - 1) : [],
  );
  const first = new Set([...invalidIndex, ...duplicates]);
  const others = view.active.filter((pod) => !first.has(pod));
  return [...first, ...pickYoungest(others, Math.max(0, atLeast - first.size))];
}

function pendingIndexes(view: JobView, count: number): number[] {
  const { job, pods, active, succeededIndexes, failedIndexes } = view;
  const occupied = replacesOnlyFailed(job)
    ? [...active, ...pods.filter(isTerminatingActive)]
    : active;
  const taken = succeededIndexes.union(view.collectIndexes(occupied));
  return (failedIndexes ? taken.union(failedIndexes) : taken).missing(count, view.completions!);
}

/**
 * Plans the pods of a Job that counts failures per index. Each index only waits because of its own
 * failures.
 */
function planByIndex(view: JobView, count: number): PodPlan {
  const waits = pendingIndexes(view, count).map((index) => ({
    index,
    waitMs: waitAtIndexMs(view.awaitingSuccessor.get(index), view.nowMs),
  }));
  const later = waits.filter(({ waitMs }) => waitMs > 0).map(({ waitMs }) => waitMs);
  const create = waits.filter(({ waitMs }) => waitMs === 0).map(({ index }) => index);
  return { remove: [], create, ...(later.length > 0 ? { waitMs: Math.min(...later) } : {}) };
}
