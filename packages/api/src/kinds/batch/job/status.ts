/**
 * Validates Job status updates (upstream: ValidateJobUpdateStatus). External controllers can write
 * the status too, so it must be consistent, and a finished Job must stay finished (KEP-4368).
 * Unchanged fields aren't revalidated.
 */
import type { FieldErrors } from "../../../field-error.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { isConditionTrue } from "../../../meta/conditions.ts";
import { FIELD_IMMUTABLE, nonNegative } from "../../../validation/common.ts";
import type { Job } from "../types.ts";
import { countIndexes, firstShared, IndexListError } from "./indexes.ts";

type Status = NonNullable<Job["status"]>;

const COUNTS = ["active", "succeeded", "failed", "ready", "terminating"] as const;
/** Once one of these conditions is true, it stays so. */
const TERMINAL = ["Failed", "Complete", "FailureTarget"] as const;

type Conditions = Record<
  "Complete" | "Failed" | "FailureTarget" | "SuccessCriteriaMet" | "finished",
  boolean
>;

/** What the rules compare. */
interface Transition {
  spec: NonNullable<Job["spec"]>;
  status: Status;
  now: Conditions;
  /** Returns whether one of these fields or conditions differs from the stored object. */
  changed(...names: (keyof Status | keyof Conditions)[]): boolean;
}

export function validateJobStatus(job: Job, old: Job, errors: FieldErrors): void {
  const { spec, status = {} } = job;
  for (const name of COUNTS) nonNegative(`status.${name}`, status[name], errors);
  validateUncounted(status, errors);

  const now = summarizeConditions(job);
  const before = summarizeConditions(old);
  const changed: Transition["changed"] = (...names) =>
    names.some((name) => {
      if (name in now) return now[name as keyof Conditions] !== before[name as keyof Conditions];
      return !jsonEqual(status[name as keyof Status] ?? 0, old.status?.[name as keyof Status] ?? 0);
    });
  const transition = { spec, status, now, changed };

  validateCompletion(transition, errors);
  validatePods(transition, errors);
  validateIndexes(transition, errors);
  validateCounts(transition, errors);
  validateSuccess(transition, errors);

  for (const type of TERMINAL) {
    if (before[type] && !now[type]) {
      errors.invalidOmitValue(
        "status.conditions",
        `cannot disable the terminal ${type}=True condition`,
      );
    }
  }
  validateProgress(transition, old.status ?? {}, errors);
  if (before.SuccessCriteriaMet && !now.SuccessCriteriaMet) {
    errors.invalidOmitValue(
      "status.conditions",
      "cannot disable the SuccessCriteriaMet=True condition",
    );
  }
  if (before.Complete && !before.SuccessCriteriaMet && now.SuccessCriteriaMet) {
    errors.invalidOmitValue(
      "status.conditions",
      "cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions",
    );
  }
}

function summarizeConditions({ status }: Job): Conditions {
  // A type may be in the list more than once, and then one true entry is enough.
  const isTrue = (type: string) =>
    (status?.conditions ?? []).some((each) => each.type === type && each.status === "True");
  const Complete = isTrue("Complete");
  const Failed = isTrue("Failed");
  return {
    Complete,
    Failed,
    FailureTarget: isTrue("FailureTarget"),
    SuccessCriteriaMet: isTrue("SuccessCriteriaMet"),
    finished: Complete || Failed,
  };
}

function validateUncounted({ uncountedTerminatedPods: pods }: Status, errors: FieldErrors): void {
  const seen = new Set<string>();
  for (const name of ["succeeded", "failed"] as const) {
    for (const [index, uid] of (pods?.[name] ?? []).entries()) {
      const at = `status.uncountedTerminatedPods.${name}[${index}]`;
      if (uid === "") {
        errors.invalid(at, uid, "must not be empty");
      } else if (seen.has(uid)) {
        errors.duplicate(at, uid);
      }
      seen.add(uid);
    }
  }
}

function validateCompletion({ status, now, changed }: Transition, errors: FieldErrors): void {
  const { startTime, completionTime } = status;
  const reject = (problem: string) => errors.invalidOmitValue("status.conditions", problem);
  if (now.Complete && now.Failed && changed("Complete", "Failed")) {
    reject("cannot set Complete=True and Failed=true conditions");
  }
  if (now.Complete && now.FailureTarget && changed("Complete", "FailureTarget")) {
    reject("cannot set Complete=True and FailureTarget=true conditions");
  }

  if (changed("Complete", "completionTime")) {
    if (completionTime && !now.Complete) {
      errors.invalid(
        "status.completionTime",
        completionTime,
        "cannot set completionTime when there is no Complete=True condition",
      );
    }
    if (!completionTime && now.Complete) {
      errors.required("status.completionTime", "completionTime is required for Complete jobs");
    }
  }
  if (
    startTime &&
    completionTime &&
    Date.parse(completionTime) < Date.parse(startTime) &&
    changed("startTime", "completionTime")
  ) {
    errors.invalid(
      "status.completionTime",
      completionTime,
      "must be equal to or after `startTime`",
    );
  }

  if (now.Failed && !now.FailureTarget && changed("Failed", "failedIndexes")) {
    reject("cannot set Failed=True condition without the FailureTarget=true condition");
  }
  if (now.Complete && !now.SuccessCriteriaMet && changed("Complete", "SuccessCriteriaMet")) {
    reject("cannot set Complete=True condition without the SuccessCriteriaMet=true condition");
  }
}

/**
 * Validates the status of a finished Job. It must have no pods left that run or that must still be
 * counted.
 */
function validatePods({ spec, status, now, changed }: Transition, errors: FieldErrors): void {
  if (!now.finished) return;
  const { active = 0, startTime, uncountedTerminatedPods: uncounted } = status;
  if (active > 0 && changed("finished", "active")) {
    errors.invalid("status.active", active, "active>0 is invalid for finished job");
  }
  const neverStarts = spec.suspend === true && spec.completions === 0;
  if (!startTime && !neverStarts && changed("finished", "startTime")) {
    errors.required("status.startTime", "startTime is required for finished job");
  }
  if (
    (uncounted?.failed?.length || uncounted?.succeeded?.length) &&
    changed("finished", "uncountedTerminatedPods")
  ) {
    errors.invalid("status.uncountedTerminatedPods", uncounted, "must be empty for finished job");
  }
}

function validateIndexes({ spec, status, changed }: Transition, errors: FieldErrors): void {
  const { completions, backoffLimitPerIndex, completionMode } = spec;
  const { completedIndexes: completed = "", failedIndexes: failed } = status;

  const parse = (name: "completedIndexes" | "failedIndexes", text: string) => {
    if (completions === undefined) return;
    try {
      countIndexes(text, completions);
    } catch (error) {
      if (!(error instanceof IndexListError)) throw error;
      errors.invalid(`status.${name}`, text, `error parsing ${name}: ${error.message}`);
    }
  };

  const isCompletedNew = changed("completedIndexes");
  const isFailedNew = changed("failedIndexes");
  if (isCompletedNew) parse("completedIndexes", completed);
  if (isFailedNew && backoffLimitPerIndex !== undefined && failed !== undefined) {
    parse("failedIndexes", failed);
  }

  if (isCompletedNew && completed !== "" && completionMode !== "Indexed") {
    errors.invalid(
      "status.completedIndexes",
      completed,
      "cannot set non-empty completedIndexes when non-indexed completion mode",
    );
  }
  if (isFailedNew && failed !== undefined && backoffLimitPerIndex === undefined) {
    errors.invalid(
      "status.failedIndexes",
      failed,
      "cannot set non-null failedIndexes when backoffLimitPerIndex is null",
    );
  }

  if ((isCompletedNew || isFailedNew) && completions !== undefined && failed !== undefined) {
    const both = firstShared(completed, failed, completions);
    if (both !== undefined) {
      errors.invalid(
        "status.failedIndexes",
        failed,
        `failedIndexes and completedIndexes overlap at index: ${both}`,
      );
    }
  }
}

function validateCounts({ status, now, changed }: Transition, errors: FieldErrors): void {
  const { active = 0, ready, terminating = 0 } = status;
  if (terminating > 0 && now.finished && changed("finished", "terminating")) {
    errors.invalid("status.terminating", terminating, "terminating>0 is invalid for finished job");
  }
  if (ready !== undefined && ready > active && changed("ready", "active")) {
    errors.invalid("status.ready", ready, "cannot set more ready pods than active");
  }
}

function validateSuccess({ spec, now }: Transition, errors: FieldErrors): void {
  const reject = (problem: string) => errors.invalidOmitValue("status.conditions", problem);
  if (now.SuccessCriteriaMet && now.Failed) {
    reject("cannot set SuccessCriteriaMet=True and Failed=true conditions");
  }
  if (now.SuccessCriteriaMet && now.FailureTarget) {
    reject("cannot set SuccessCriteriaMet=True and FailureTarget=true conditions");
  }
  if (spec.successPolicy && now.Complete && !now.SuccessCriteriaMet) {
    reject("cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True");
  }
}

/**
 * Checks that the succeeded and failed counters don't decrease, and that a Job's timestamps are set
 * only once.
 */
function validateProgress({ spec, status }: Transition, before: Status, errors: FieldErrors): void {
  const { failed = 0, succeeded = 0, startTime, completionTime } = status;
  if (failed < (before.failed ?? 0)) {
    errors.invalid("status.failed", failed, "cannot decrease the failed counter");
  }
  // An indexed job can be scaled down, which removes indexes that have succeeded.
  const isScalable = spec.completionMode === "Indexed" && spec.completions === spec.parallelism;
  if (succeeded < (before.succeeded ?? 0) && !isScalable) {
    errors.invalid("status.succeeded", succeeded, "cannot decrease the succeeded counter");
  }
  if (completionTime && before.completionTime && completionTime !== before.completionTime) {
    errors.invalid("status.completionTime", completionTime, FIELD_IMMUTABLE);
  }
  const wasSuspended = isConditionTrue(before.conditions, "Suspended");
  const isResuming =
    wasSuspended &&
    status.conditions?.some(({ type, status: value }) => type === "Suspended" && value === "False");
  if (before.startTime && startTime !== before.startTime && spec.suspend !== true && !isResuming) {
    errors.invalid(
      "status.startTime",
      startTime ?? null,
      "field is immutable for unsuspended job once set",
    );
  }
}
