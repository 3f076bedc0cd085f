import { isPodReady, type Pod } from "@flotilla/api";
import { withSuspension } from "./conditions.ts";
import { earlyOutcome, isDone, type Outcome } from "./outcome.ts";
import { planPods } from "./plan.ts";
import type { JobPodControl } from "./pod-work.ts";
import type { JobStatus } from "./tracking.ts";
import type { JobView } from "./view.ts";

/**
 * The result of one reconciliation's changes to the pods: how many are left, and how the Job
 * continues.
 */
export interface PodChanges {
  active: number;
  ready: number;
  terminating: number;
  outcome?: Outcome | undefined;
  status: JobStatus;
  waitMs?: number | undefined;
  error?: unknown;
}

/**
 * Creates and deletes the pods of a Job.
 * @param current whether the cache shows all pods that were created and deleted before
 */
export async function changePods(
  work: JobPodControl,
  key: string,
  view: JobView,
  current: boolean,
): Promise<PodChanges> {
  const { job, nowMs } = view;
  const status = job.status ?? {};
  const counts = { active: view.active.length, ready: view.ready, terminating: view.terminating };

  const outcome = earlyOutcome(view);
  if (outcome) {
    const { deleted, error } = await work.remove(key, job, view.active, "counted");
    // The Job can't finish yet if pods are left or the cache may be missing some of them.
    const allDeleted = deleted.length === view.active.length && current;
    return {
      ...without(counts, deleted),
      status,
      error,
      outcome: allDeleted ? outcome : undefined,
    };
  }

  if (!current || job.metadata.deletionTimestamp) {
    // New pods appear in the cache one after the other. The status keeps its old count until all of
    // them have arrived.
    const active = current ? counts.active : (status.active ?? counts.active);
    return {
      ...counts,
      active,
      status,
      outcome: current ? isDone(view, counts.active) : undefined,
    };
  }

  const plan = planPods(view);
  const { deleted, error: deleteError } = await work.remove(key, job, plan.remove, "forgotten");
  const { created: createdCount, error = deleteError } = await work.create(key, view, plan.create);

  const left = without(counts, deleted);
  const active = left.active + createdCount;
  const done = isDone(view, active);
  const next = done ? status : withSuspension(status, job.spec?.suspend === true, nowMs);
  return { ...left, active, outcome: done, status: next, waitMs: plan.waitMs, error };
}

function without(
  counts: Pick<PodChanges, "active" | "ready" | "terminating">,
  deleted: Pod[],
): typeof counts {
  const ready = deleted.filter(isPodReady).length;
  return {
    active: counts.active - deleted.length,
    ready: counts.ready - ready,
    terminating: counts.terminating + deleted.length,
  };
}
