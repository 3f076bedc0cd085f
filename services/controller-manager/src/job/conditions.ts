import { findCondition, type Job } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type { Outcome } from "./outcome.ts";
import type { JobStatus } from "./tracking.ts";

type Conditions = NonNullable<JobStatus["conditions"]>;

const JOB_CONTROLLER_NAME = "kubernetes.io/job-controller";

export const isFinished = ({ status }: Job): boolean =>
  (status?.conditions ?? []).some(
    (each) => (each.type === "Complete" || each.type === "Failed") && each.status === "True",
  );

/** Returns whether another controller manages this Job (KEP-4368). Then we must not change it. */
export const isManagedElsewhere = ({ spec }: Job): boolean =>
  (spec?.managedBy ?? JOB_CONTROLLER_NAME) !== JOB_CONTROLLER_NAME;

/**
 * Returns the conditions with one of them updated. A condition that was never True is not added as
 * False.
 */
function withJobCondition(
  conditions: Conditions,
  type: string,
  status: "True" | "False",
  why: Omit<Outcome, "success">,
  nowMs: number,
): Conditions {
  const { reason, message } = why;
  const old = findCondition(conditions, type);
  if (
    old
      ? old.status === status && old.reason === reason && old.message === message
      : status === "False"
  ) {
    return conditions;
  }
  const time = rfc3339(nowMs);
  const next = { type, status, reason, message, lastProbeTime: time, lastTransitionTime: time };
  return old ? conditions.map((each) => (each === old ? next : each)) : [...conditions, next];
}

/**
 * Updates the Suspended condition. startTime is removed during a suspension and set again on
 * resume, which resets the deadline.
 */
export function withSuspension(status: JobStatus, suspended: boolean, nowMs: number): JobStatus {
  const [reason, message] = suspended
    ? ["JobSuspended", "Job suspended"]
    : ["JobResumed", "Job resumed"];
  const before = status.conditions ?? [];
  const conditions = withJobCondition(
    before,
    "Suspended",
    suspended ? "True" : "False",
    { reason, message },
    nowMs,
  );
  if (conditions === before) return status;
  const { startTime: _, ...rest } = status;
  return { ...rest, conditions, ...(suspended ? {} : { startTime: rfc3339(nowMs) }) };
}

/**
 * Adds the interim condition (SuccessCriteriaMet or FailureTarget) that applies while the Job's
 * pods are still being terminated and counted.
 */
export function withInterimCondition(
  status: JobStatus,
  outcome: Outcome,
  nowMs: number,
): JobStatus {
  const type = outcome.success ? "SuccessCriteriaMet" : "FailureTarget";
  return {
    ...status,
    conditions: withJobCondition(status.conditions ?? [], type, "True", outcome, nowMs),
  };
}

export function withFinishedCondition(
  status: JobStatus,
  outcome: Outcome,
  nowMs: number,
): JobStatus {
  const conditions = withJobCondition(
    status.conditions ?? [],
    outcome.success ? "Complete" : "Failed",
    "True",
    outcome,
    nowMs,
  );
  return { ...status, conditions, ...(outcome.success ? { completionTime: rfc3339(nowMs) } : {}) };
}
