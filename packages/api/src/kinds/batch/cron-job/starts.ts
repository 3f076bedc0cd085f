import { type CronInterval, type CronOptions, type CronSchedule, parseCron } from "./schedule.ts";
import { type LocalTime, Zone } from "./zone.ts";

const SECOND_MS = 1000;
const MINUTE_MS = 60_000;
/**
 * Some schedules never fire, such as "30 February". The search stops after this many years, as in
 * robfig/cron.
 */
const MAX_YEARS = 5;
/** If more runs than this were missed, an event warns the user. */
const MAX_MISSED = 100;

/**
 * Computes the scheduled times of a cron expression, with the rules of github.com/robfig/cron (v3).
 */
export class Schedule {
  private readonly rule: CronSchedule | CronInterval;
  readonly zone: Zone;

  /**
   * Parses a schedule. A time zone in the schedule itself ("TZ=…") takes precedence over
   * `timeZone`.
   * @throws CronError if the schedule is invalid; RangeError if the time zone is unknown
   */
  constructor(text: string, timeZone: string | undefined, options?: CronOptions) {
    this.rule = parseCron(text, options);
    this.zone = new Zone(/^(?:CRON_)?TZ=(\S+)/.exec(text)?.[1] ?? timeZone ?? "UTC");
  }

  /** Returns the first scheduled time after `afterMs`, or undefined if there is none. */
  nextMs(afterMs: number): number | undefined {
    const rule = this.rule;
    if ("everyMs" in rule) return Math.floor(afterMs / 1000) * 1000 + rule.everyMs;
    let atMs = (Math.floor(afterMs / SECOND_MS) + 1) * SECOND_MS;
    const first = this.zone.local(atMs);
    for (let local = first; local.year <= first.year + MAX_YEARS; local = this.zone.local(atMs)) {
      const { year, month, day, hour, minute } = local;
      const second = Math.floor((atMs % MINUTE_MS) / SECOND_MS);
      if (!rule.months.has(month)) {
        atMs = this.zone.startOfDayMs(year, month + 1, 1);
      } else if (!dayMatches(rule, local)) {
        atMs = this.zone.startOfDayMs(year, month, day + 1);
      } else if (!rule.hours.has(hour)) {
        atMs += (60 - minute) * MINUTE_MS - second * SECOND_MS;
      } else if (!rule.minutes.has(minute)) {
        atMs += MINUTE_MS - second * SECOND_MS;
      } else {
        const next = [...rule.seconds].filter((each) => each >= second).sort((a, b) => a - b)[0];
        if (next !== undefined) return atMs + (next - second) * SECOND_MS;
        atMs += MINUTE_MS - second * SECOND_MS;
      }
    }
    return undefined;
  }

  /**
   * Returns the latest scheduled time after `afterMs` and not after `nowMs`. `tooMany` is true if
   * there were more than MAX_MISSED.
   */
  latest(afterMs: number, nowMs: number): { dueMs?: number; tooMany: boolean } {
    const { last, count } = this.scan(afterMs, nowMs, MAX_MISSED + 1);
    const tooMany = count > MAX_MISSED;
    if (!tooMany || last === undefined) {
      return { ...(last === undefined ? {} : { dueMs: last }), tooMany };
    }
    const rule = this.rule;
    if ("everyMs" in rule) {
      return { dueMs: last + Math.floor((nowMs - last) / rule.everyMs) * rule.everyMs, tooMany };
    }
    // Only the last one counts, so search backwards from now with a window that doubles each time.
    for (let backMs = MINUTE_MS; nowMs - backMs > last; backMs *= 2) {
      const near = this.scan(nowMs - backMs, nowMs, Number.POSITIVE_INFINITY);
      if (near.count > 0 && near.last !== undefined) return { dueMs: near.last, tooMany };
    }
    return { dueMs: this.scan(last, nowMs, Number.POSITIVE_INFINITY).last ?? last, tooMany };
  }

  private scan(
    afterMs: number,
    untilMs: number,
    countMax: number,
  ): { last: number | undefined; count: number } {
    let last: number | undefined;
    let count = 0;
    for (
      let atMs = this.nextMs(afterMs);
      atMs !== undefined && atMs <= untilMs && count < countMax;
      atMs = this.nextMs(atMs)
    ) {
      last = atMs;
      count++;
    }
    return { last, count };
  }
}

/**
 * Returns whether the day of the month or the day of the week matches. If one of them is a star,
 * both must match.
 */
function dayMatches(rule: CronSchedule, { day, weekday }: LocalTime): boolean {
  const ofMonth = rule.daysOfMonth.has(day);
  const ofWeek = rule.daysOfWeek.has(weekday);
  return rule.anyDayOfMonth || rule.anyDayOfWeek ? ofMonth && ofWeek : ofMonth || ofWeek;
}
