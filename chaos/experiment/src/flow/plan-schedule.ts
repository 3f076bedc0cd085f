import { Schedule } from "@flotilla/api/kinds/batch/cron-job/starts.ts";
import type { ScheduleSpec } from "./types.ts";

export interface SchedulePlan {
  /** The latest due start time. Earlier missed ones are dropped. */
  dueMs?: number;
  /** The first start after now, if there is one. */
  nextMs?: number;
  /**
   * A start that was missed by more than startingDeadlineSeconds, and is skipped because of that.
   */
  lateMs?: number;
  /** Whether more than 100 starts were missed, which hints at a wrong clock. */
  tooMany: boolean;
}

/**
 * Decides when a schedule starts something.
 * @param lastMs Unix time of its last start, or of its creation
 */
export function planSchedule(spec: ScheduleSpec, lastMs: number, nowMs: number): SchedulePlan {
  const schedule = new Schedule(spec.schedule, undefined, { seconds: true });
  const { dueMs, tooMany } = schedule.latest(lastMs, nowMs);
  // "@every 5m" counts from the previous start, not from now.
  const nextMs = schedule.nextMs(dueMs ?? lastMs);
  const limitMs = (spec.startingDeadlineSeconds ?? Number.POSITIVE_INFINITY) * 1000;
  const plan = {
    // Starts that are too late anyway don't matter.
    tooMany: tooMany && schedule.latest(Math.max(lastMs, nowMs - limitMs), nowMs).tooMany,
    ...(nextMs === undefined ? {} : { nextMs }),
  };
  if (dueMs === undefined) return plan;
  return nowMs - dueMs > limitMs ? { ...plan, lateMs: dueMs } : { ...plan, dueMs };
}
