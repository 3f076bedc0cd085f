import { findCondition, transitionTime } from "@flotilla/api";
import { rfc3339, split } from "@flotilla/base";
import { durationToMs } from "../kinds/duration.ts";
import type { StatusCheckSpec } from "./types.ts";

export type Outcome = "Success" | "Failure";

export interface StatusCheckStatus {
  startTime: string;
  completionTime?: string;
  /** The number of checks so far. */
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

export const initialStatus = (nowMs: number): StatusCheckStatus => ({
  startTime: rfc3339(nowMs),
  count: 0,
  records: [],
  conditions: [],
});

export const isTrue = (
  { conditions }: StatusCheckStatus,
  type: StatusCheckCondition["type"],
): boolean =>
  conditions.some((condition) => condition.type === type && condition.status === "True");

/** Returns when a check's duration expires (Unix time), or Infinity if it has none. */
export const durationEndMs = (
  { duration }: StatusCheckSpec,
  { startTime }: StatusCheckStatus,
): number =>
  duration === undefined
    ? Number.POSITIVE_INFINITY
    : Date.parse(startTime) + durationToMs(duration);

/** Returns when to check again (Unix time); undefined if the check is completed. */
export function nextCheckMs(
  { intervalSeconds }: StatusCheckSpec,
  status: StatusCheckStatus,
): number | undefined {
  if (isTrue(status, "Completed")) return undefined;
  const last = status.records.at(-1);
  return last ? Date.parse(last.startTime) + intervalSeconds * 1000 : Date.parse(status.startTime);
}

/**
 * Records the outcome of a check, or only evaluates the time if there is none. A status check
 * completes when its duration expires, when it reaches the failure threshold, or, if it is
 * synchronous, when it reaches the success threshold.
 * @param startedMs when the check started (Unix time)
 */
export function advance(
  spec: StatusCheckSpec,
  status: StatusCheckStatus,
  check: { outcome: Outcome; startedMs: number } | undefined,
  nowMs: number,
): StatusCheckStatus {
  const created = check ? [{ startTime: rfc3339(check.startedMs), outcome: check.outcome }] : [];

  // The thresholds apply to the latest records, so keep at least that many.
  const kept = Math.max(spec.recordsHistoryLimit, spec.failureThreshold, spec.successThreshold);
  const records = [...status.records, ...created].slice(-kept);

  const hasConsecutive = (outcome: Outcome, threshold: number) =>
    records.length >= threshold &&
    records.slice(-threshold).every((record) => record.outcome === outcome);
  const expired = nowMs >= durationEndMs(spec, status);
  const failed = hasConsecutive("Failure", spec.failureThreshold);
  const succeeded = hasConsecutive("Success", spec.successThreshold);
  const completed = expired || failed || (spec.mode === "Synchronous" && succeeded);

  const now = rfc3339(nowMs);
  const condition = (
    type: StatusCheckCondition["type"],
    holds: boolean,
    reason: string,
  ): StatusCheckCondition => {
    const before = findCondition(status.conditions, type);
    const value = holds ? "True" : "False";
    return {
      type,
      status: value,
      reason: holds ? reason : "",
      lastProbeTime: now,
      lastTransitionTime: transitionTime(before, value, nowMs),
    };
  };

  const why = expired
    ? "StatusCheckDurationExceed"
    : failed
      ? "StatusCheckFailureThresholdExceed"
      : "StatusCheckSuccessThresholdExceed";
  return {
    startTime: status.startTime,
    ...(completed ? { completionTime: status.completionTime ?? now } : {}),
    count: status.count + created.length,
    records,
    conditions: [
      condition("Completed", completed, why),
      condition("DurationExceed", expired, "StatusCheckDurationExceed"),
      condition("FailureThresholdExceed", failed, "StatusCheckFailureThresholdExceed"),
      condition("SuccessThresholdExceed", succeeded, "StatusCheckSuccessThresholdExceed"),
    ],
  };
}

/**
 * Returns whether a status code matches the criteria: a single code such as "200", or a range such
 * as "200-299".
 */
export function matchesStatus(
  status: number,
  { statusCode }: StatusCheckSpec["http"]["criteria"],
): boolean {
  const [low, high = low] = split(statusCode, "-");
  return status >= Number(low) && status <= Number(high);
}
