import { findCondition, transitionTime } from "@flotilla/api";
import { rfc3339, split } from "@flotilla/base";
import { durationToMs } from "../kinds/duration.ts";
import type { StatusCheckSpec } from "./types.ts";

export type Outcome = "Success" | "Failure";

export interface StatusCheckStatus {
  startTime: string;
  completionTime?: string;
  /** How often it was checked. */
  count: number;
  records: { startTime: string; outcome: Outcome }[];
  conditions: StatusCheckCondition[];
}

export interface StatusCheckCondition {
  type: "Completed" | "DurationExceed" | "FailureThresholdExceed" | "SuccessThresholdExceed";
  status: "True" | "False";
  reason: string;
  lastProbeTime: string;
  lastTransitionTime: string;
}

export const begin = (now_ms: number): StatusCheckStatus => ({ startTime: rfc3339(now_ms), count: 0, records: [], conditions: [] });

export const isTrue = ({ conditions }: StatusCheckStatus, type: StatusCheckCondition["type"]): boolean =>
  conditions.some((condition) => condition.type === type && condition.status === "True");

/** Returns when a check's duration expires (Unix time), or Infinity if it has none. */
export const durationEnd_ms = ({ duration }: StatusCheckSpec, { startTime }: StatusCheckStatus): number =>
  duration === undefined ? Number.POSITIVE_INFINITY : Date.parse(startTime) + durationToMs(duration);

/** Returns when to check again (Unix time); undefined if the check is completed. */
export function nextCheck_ms({ intervalSeconds }: StatusCheckSpec, status: StatusCheckStatus): number | undefined {
  if (isTrue(status, "Completed")) return undefined;
  const last = status.records.at(-1);
  return last ? Date.parse(last.startTime) + intervalSeconds * 1000 : Date.parse(status.startTime);
}

/**
 * Records the outcome of a check, or only evaluates the time if there is none. A status check completes when its duration expires, when it
 * reaches the failure threshold, or, if it is synchronous, when it reaches the success threshold.
 * @param started_ms when the check started (Unix time)
 */
export function advance(
  spec: StatusCheckSpec,
  status: StatusCheckStatus,
  check: { outcome: Outcome; started_ms: number } | undefined,
  now_ms: number,
): StatusCheckStatus {
  const created = check ? [{ startTime: rfc3339(check.started_ms), outcome: check.outcome }] : [];
  // The thresholds apply to the latest records, so keep at least that many.
  const kept = Math.max(spec.recordsHistoryLimit, spec.failureThreshold, spec.successThreshold);
  const records = [...status.records, ...created].slice(-kept);
  const inRow = (outcome: Outcome, wanted: number) =>
    records.length >= wanted && records.slice(-wanted).every((record) => record.outcome === outcome);
  const over = now_ms >= durationEnd_ms(spec, status);
  const failed = inRow("Failure", spec.failureThreshold);
  const succeeded = inRow("Success", spec.successThreshold);
  const completed = over || failed || (spec.mode === "Synchronous" && succeeded);
  const now = rfc3339(now_ms);
  const condition = (type: StatusCheckCondition["type"], holds: boolean, reason: string): StatusCheckCondition => {
    const before = findCondition(status.conditions, type);
    const value = holds ? "True" : "False";
    return {
      type,
      status: value,
      reason: holds ? reason : "",
      lastProbeTime: now,
      lastTransitionTime: transitionTime(before, value, now_ms),
    };
  };
  const why = over ? "StatusCheckDurationExceed" : failed ? "StatusCheckFailureThresholdExceed" : "StatusCheckSuccessThresholdExceed";
  return {
    startTime: status.startTime,
    ...(completed ? { completionTime: status.completionTime ?? now } : {}),
    count: status.count + created.length,
    records,
    conditions: [
      condition("Completed", completed, why),
      condition("DurationExceed", over, "StatusCheckDurationExceed"),
      condition("FailureThresholdExceed", failed, "StatusCheckFailureThresholdExceed"),
      condition("SuccessThresholdExceed", succeeded, "StatusCheckSuccessThresholdExceed"),
    ],
  };
}

/** Whether a response has the status that is wanted, which is a number such as "200" or a range such as "200-299". */
export function matchesStatus(status: number, { statusCode }: StatusCheckSpec["http"]["criteria"]): boolean {
  const [low, high = low] = split(statusCode, "-");
  return status >= Number(low) && status <= Number(high);
}
