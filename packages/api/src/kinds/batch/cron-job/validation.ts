/** Validates CronJobs (upstream: pkg/apis/batch/validation). */

import type { FieldErrors } from "../../../field-error.ts";
import { byteLength } from "../../../names.ts";
import { nonNegative, oneOf } from "../../../validation/common.ts";
import { podNameWarnings } from "../../core/workload/name-warnings.ts";
import { jobSpecWarnings, validateJobSpec } from "../job/validation.ts";
import type { CronJob } from "../types.ts";
import { CronError, isTimeZone, parseCron } from "./schedule.ts";

/**
 * A Job's name consists of its CronJob's name and an 11-character timestamp suffix, and must have
 * at most 63 characters.
 */
const MAX_NAME_BYTES = 52;
const ZONE_PART = /^[A-Za-z.\-_0-9+]{1,14}$/;
const ZONE_IN_SCHEDULE = "cannot use TZ or CRON_TZ in schedule, use timeZone field instead";

export function validateCronJob(job: CronJob, errors: FieldErrors): void {
  const spec: Partial<NonNullable<CronJob["spec"]>> = job.spec ?? {};
  validateSchedule(spec.schedule ?? "", errors);
  nonNegative("spec.startingDeadlineSeconds", spec.startingDeadlineSeconds, errors);
  validateTimeZone(spec.timeZone, "spec.timeZone", errors);
  oneOf("spec.concurrencyPolicy", spec.concurrencyPolicy, ["Allow", "Forbid", "Replace"], errors);
  const template: Partial<NonNullable<typeof spec.jobTemplate>["spec"]> =
    spec.jobTemplate?.spec ?? {};
  const at = "spec.jobTemplate.spec";
  validateJobSpec(template ?? {}, at, errors);
  if (template?.selector) {
    errors.invalid(`${at}.selector`, template.selector, "`selector` will be auto-generated");
  }
  if (template?.manualSelector) {
    errors.notSupported(`${at}.manualSelector`, template.manualSelector, ["nil", "false"]);
  }
  nonNegative("spec.successfulJobsHistoryLimit", spec.successfulJobsHistoryLimit, errors);
  nonNegative("spec.failedJobsHistoryLimit", spec.failedJobsHistoryLimit, errors);
  if (byteLength(job.metadata.name ?? "") > MAX_NAME_BYTES) {
    errors.invalid("metadata.name", job.metadata.name, "must be no more than 52 characters");
  }
}

function validateSchedule(schedule: string, errors: FieldErrors): void {
  if (schedule === "") return errors.required("spec.schedule");
  try {
    parseCron(schedule);
  } catch (error) {
    if (!(error instanceof CronError)) throw error;
    errors.invalid("spec.schedule", schedule, error.message);
  }
  if (schedule.includes("TZ")) errors.invalid("spec.schedule", schedule, ZONE_IN_SCHEDULE);
}

function validateTimeZone(zone: string | undefined, field: string, errors: FieldErrors): void {
  if (zone === undefined) return;
  if (zone === "") return errors.invalid(field, zone, "timeZone must be nil or non-empty string");
  if (zone.toLowerCase() === "local") {
    return errors.invalid(
      field,
      zone,
      "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones",
    );
  }
  if (!zone.split("/").every((part) => ZONE_PART.test(part)) || !isTimeZone(zone)) {
    errors.invalidIfNew(field, zone, [`unknown time zone ${zone}`]);
  }
}

/**
 * Removes the error about a time zone inside the schedule, if the old CronJob already had one and
 * `timeZone` is unset. Such a time zone is forbidden in new objects, but older ones may keep it,
 * with a warning.
 */
export function validateCronJobUpdate(job: CronJob, old: CronJob, errors: FieldErrors): void {
  if (!old.spec?.schedule?.includes("TZ") || job.spec?.timeZone !== undefined) return;
  const kept = errors.list.filter(
    ({ field, message }) => !(field === "spec.schedule" && message.endsWith(ZONE_IN_SCHEDULE)),
  );
  errors.list.length = 0;
  errors.append(kept);
}

export function cronJobWarnings(job: CronJob, old?: CronJob): string[] {
  const zone = job.spec?.schedule?.includes("TZ")
    ? [
        // Upstream's message names a field that doesn't exist.
        "cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details",
      ]
    : [];
  return [
    ...podNameWarnings(job, old),
    ...jobSpecWarnings(job, old, job.spec?.jobTemplate?.spec, "spec.jobTemplate.spec"),
    ...zone,
  ];
}
