import { findCondition, type Job, type Pod } from "@flotilla/api";
import { matchPodFailurePolicy } from "./failure-policy.ts";
import { IndexSet } from "./indexes.ts";
import { isFailed } from "./pods.ts";
import type { JobView } from "./view.ts";

/**
 * The result of a Job. Its pods must be terminated and counted before the Job becomes Complete or
 * Failed.
 */
export interface Outcome {
  success: boolean;
  reason: string;
  message: string;
}

const failure = (reason: string, message: string): Outcome => ({ success: false, reason, message });

/**
 * Returns the outcome if the Job finishes for a reason other than reaching its completions. An
 * earlier decision is final.
 */
export function earlyOutcome(view: JobView): Outcome | undefined {
  return (
    decidedBefore(view.job) ??
    byFailurePolicy(view) ??
    byLimits(view) ??
    byFailedIndexes(view) ??
    bySuccessPolicy(view)
  );
}

/** Returns the outcome if all the Job's work is done and no pod is running, otherwise undefined. */
export function isDone({ completions, succeeded }: JobView, active: number): Outcome | undefined {
  // Without a number of completions, one success means that the work is done.
  const reached = completions === undefined ? succeeded > 0 : succeeded >= completions;
  if (!reached || active > 0) return undefined;
  return {
    success: true,
    reason: "CompletionsReached",
    message: "Reached expected number of succeeded pods",
  };
}

function decidedBefore({ status }: Job): Outcome | undefined {
  for (const type of ["SuccessCriteriaMet", "FailureTarget"]) {
    const found = findCondition(status?.conditions, type);
    if (found?.status === "True") {
      return {
        success: type === "SuccessCriteriaMet",
        reason: found.reason ?? "",
        message: found.message ?? "",
      };
    }
  }
  return undefined;
}

function byFailurePolicy({ job, pods }: JobView): Outcome | undefined {
  for (const pod of pods) {
    const message = isFailed(pod, job) ? matchPodFailurePolicy(job, pod).failsJob : undefined;
    if (message !== undefined) return failure("PodFailurePolicy", message);
  }
  return undefined;
}

function byLimits(view: JobView): Outcome | undefined {
  const { job, failed, pods } = view;
  const { backoffLimit } = job.spec;
  if (
    backoffLimit !== undefined &&
    (failed > backoffLimit || pastBackoffLimitOnFailure(job, pods, backoffLimit))
  ) {
    return failure("BackoffLimitExceeded", "Job has reached the specified backoff limit");
  }
  const leftMs = deadlineLeftMs(view);
  return leftMs !== undefined && leftMs <= 0
    ? failure("DeadlineExceeded", "Job was active longer than specified deadline")
    : undefined;
}

/**
 * Returns whether container restarts have used up the backoff limit. With the restart policy
 * OnFailure the pod itself never fails, so the restarts of its containers count instead.
 */
function pastBackoffLimitOnFailure({ spec }: Job, pods: Pod[], backoffLimit: number): boolean {
  if (spec.template.spec?.restartPolicy !== "OnFailure") return false;
  const active = pods.filter(
    ({ status }) => status?.phase === "Running" || status?.phase === "Pending",
  );
  const containers = active.flatMap(({ status }) => [
    ...(status?.initContainerStatuses ?? []),
    ...(status?.containerStatuses ?? []),
  ]);
  return (
    containers.reduce((sum, { restartCount }) => sum + restartCount, 0) >= Math.max(1, backoffLimit)
  );
}

/**
 * Returns the milliseconds until activeDeadlineSeconds have passed, or undefined if the Job has no
 * deadline or is suspended.
 */
export function deadlineLeftMs({ job: { spec, status }, nowMs }: JobView): number | undefined {
  const seconds = spec?.activeDeadlineSeconds;
  if (seconds === undefined || !status?.startTime || spec?.suspend) return undefined;
  return Date.parse(status.startTime) + Number(seconds) * 1000 - nowMs;
}

function byFailedIndexes({
  job,
  completions,
  failedIndexes,
  succeededIndexes,
}: JobView): Outcome | undefined {
  const failed = failedIndexes?.size ?? 0;
  const maxFailed = job.spec?.maxFailedIndexes;
  if (failed === 0) return undefined;
  if (maxFailed !== undefined && failed > maxFailed) {
    return failure(
      "MaxFailedIndexesExceeded",
      "Job has exceeded the specified maximal number of failed indexes",
    );
  }
  return completions !== undefined && failed + succeededIndexes.size >= completions
    ? failure("FailedIndexes", "Job has failed indexes")
    : undefined;
}

function bySuccessPolicy({
  job,
  completions,
  succeededIndexes: done,
}: JobView): Outcome | undefined {
  const rules = done.size === 0 ? [] : (job.spec?.successPolicy?.rules ?? []);
  const met = rules.findIndex(
    ({ succeededIndexes, succeededCount: count = Number.POSITIVE_INFINITY }) => {
      if (succeededIndexes === undefined) return done.size >= count;
      const desired = IndexSet.parse(succeededIndexes, completions ?? 0);
      const reached = desired.shared(done);
      return desired.size > 0 && (reached === desired.size || reached >= count);
    },
  );
  return met < 0
    ? undefined
    : { success: true, reason: "SuccessPolicy", message: `Matched rules at index ${met}` };
}
