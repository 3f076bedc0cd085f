import { type CronInterval, type CronOptions, type CronSchedule, parseCron } from "./schedule.ts";
import { type LocalTime, Zone } from "./zone.ts";

const SECOND_MS = 1000;
const MINUTE_MS = 60_000;
/** Some schedules never fire, such as "30 February". The search stops after this many years, as in robfig/cron. */
const YEARS_MAX = 5;
/** If more runs than this were missed, an event warns the user. */
const MISSED_MAX = 100;

/** Computes the scheduled times of a cron expression, with the rules of github.com/robfig/cron (v3). */
export class Schedule {
  private readonly rule: CronSchedule | CronInterval;
  readonly zone: Zone;

  /**
   * A time zone in the schedule itself ("TZ=…") takes precedence over `timeZone`.
   * @throws CronError if the schedule is invalid; RangeError if the time zone is unknown
   */
  constructor(text: string, timeZone: string | undefined, options?: CronOptions) {
    this.rule = parseCron(text, options);
    this.zone = new Zone(/^(?:CRON_)?TZ=(\S+)/.exec(text)?.[1] ?? timeZone ?? "UTC");
  }

  /** Returns the first scheduled time after `after_ms`, or undefined if there is none. */
  next_ms(after_ms: number): number | undefined {
    const rule = this.rule;
    if ("every_ms" in rule) return Math.floor(after_ms / 1000) * 1000 + rule.every_ms;
    let at_ms = (Math.floor(after_ms / SECOND_MS) + 1) * SECOND_MS;
    const first = this.zone.local(at_ms);
    for (let local = first; local.year <= first.year + YEARS_MAX; local = this.zone.local(at_ms)) {
      const { year, month, day, hour, minute } = local;
      const second = Math.floor((at_ms % MINUTE_MS) / SECOND_MS);
      if (!rule.months.has(month)) at_ms = this.zone.startOfDay_ms(year, month + 1, 1);
      else if (!dayMatches(rule, local)) at_ms = this.zone.startOfDay_ms(year, month, day + 1);
      else if (!rule.hours.has(hour)) at_ms += (60 - minute) * MINUTE_MS - second * SECOND_MS;
      else if (!rule.minutes.has(minute)) at_ms += MINUTE_MS - second * SECOND_MS;
      else {
        const next = [...rule.seconds].filter((each) => each >= second).sort((a, b) => a - b)[0];
        if (next !== undefined) return at_ms + (next - second) * SECOND_MS;
        at_ms += MINUTE_MS - second * SECOND_MS;
      }
    }
    return undefined;
  }

  /** Returns the latest scheduled time after `after_ms` and not after `now_ms`. `tooMany` is true if there were more than MISSED_MAX. */
  latest(after_ms: number, now_ms: number): { due_ms?: number; tooMany: boolean } {
    const { last, count } = this.scan(after_ms, now_ms, MISSED_MAX + 1);
    const tooMany = count > MISSED_MAX;
    if (!tooMany || last === undefined) return { ...(last === undefined ? {} : { due_ms: last }), tooMany };
    const rule = this.rule;
    if ("every_ms" in rule) return { due_ms: last + Math.floor((now_ms - last) / rule.every_ms) * rule.every_ms, tooMany };
    // Only the last one counts, so search backwards from now with a window that doubles each time.
    for (let back_ms = MINUTE_MS; now_ms - back_ms > last; back_ms *= 2) {
      const near = this.scan(now_ms - back_ms, now_ms, Number.POSITIVE_INFINITY);
      if (near.count > 0 && near.last !== undefined) return { due_ms: near.last, tooMany };
    }
    return { due_ms: this.scan(last, now_ms, Number.POSITIVE_INFINITY).last ?? last, tooMany };
  }

  private scan(after_ms: number, until_ms: number, countMax: number): { last: number | undefined; count: number } {
    let last: number | undefined;
    let count = 0;
    for (let at_ms = this.next_ms(after_ms); at_ms !== undefined && at_ms <= until_ms && count < countMax; at_ms = this.next_ms(at_ms)) {
      last = at_ms;
      count++;
    }
    return { last, count };
  }
}

/** Whether the day of the month or the day of the week matches. If one of them is a star, both must match. */
function dayMatches(rule: CronSchedule, { day, weekday }: LocalTime): boolean {
  const ofMonth = rule.daysOfMonth.has(day);
  const ofWeek = rule.daysOfWeek.has(weekday);
  return rule.anyDayOfMonth || rule.anyDayOfWeek ? ofMonth && ofWeek : ofMonth || ofWeek;
}
