import { Schedule } from "@flotilla/api/kinds/batch/cron-job/starts.ts";
import type { ScheduleSpec } from "./types.ts";

export interface SchedulePlan {
  /** The latest due start time. Earlier missed ones are dropped. */
  due_ms?: number;
  /** The first start after now, if there is one. */
  next_ms?: number;
  /** A start that was missed by more than startingDeadlineSeconds, and is skipped because of that. */
  late_ms?: number;
  /** Whether more than 100 starts were missed, which hints at a wrong clock. */
  tooMany: boolean;
}

/** Decides when a schedule starts something. @param last_ms Unix time of its last start, or of its creation */
export function planSchedule(spec: ScheduleSpec, last_ms: number, now_ms: number): SchedulePlan {
  const schedule = new Schedule(spec.schedule, undefined, { seconds: true });
  const { due_ms, tooMany } = schedule.latest(last_ms, now_ms);
  // "@every 5m" counts from the previous start, not from now.
  const next_ms = schedule.next_ms(due_ms ?? last_ms);
  const limit_ms = (spec.startingDeadlineSeconds ?? Number.POSITIVE_INFINITY) * 1000;
  const plan = {
    // Starts that are too late anyway don't matter.
    tooMany: tooMany && schedule.latest(Math.max(last_ms, now_ms - limit_ms), now_ms).tooMany,
    ...(next_ms === undefined ? {} : { next_ms }),
  };
  if (due_ms === undefined) return plan;
  return now_ms - due_ms > limit_ms ? { ...plan, late_ms: due_ms } : { ...plan, due_ms };
}
