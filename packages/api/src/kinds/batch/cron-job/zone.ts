/** An instant in local time. Months count from 1, and weekdays from Sunday as 0. */
export interface LocalTime {
  year: number;
  month: number;
  day: number;
  weekday: number;
  hour: number;
  minute: number;
}

/**
 * The time zone database's placeholder for unconfigured systems. It is equivalent to UTC, but Intl
 * doesn't support it.
 */
export const FACTORY_ZONE = "Factory";

/** Converts between UTC and the local time of one time zone, including daylight saving time. */
export class Zone {
  private readonly format: Intl.DateTimeFormat;

  /**
   * Looks up a time zone by its IANA name.
   * @throws RangeError if the time zone database doesn't have this name
   */
  constructor(name: string) {
    const timeZone = name === FACTORY_ZONE ? "UTC" : name;
    const numeric = "numeric";
    this.format = new Intl.DateTimeFormat("en-US", {
      timeZone,
      hourCycle: "h23",
      year: numeric,
      month: numeric,
      day: numeric,
      hour: numeric,
      minute: numeric,
      second: numeric,
    });
  }

  /** Returns the local time as if it were UTC. */
  private shiftedMs(atMs: number): number {
    const parts = this.format.formatToParts(atMs);
    const part = (name: Intl.DateTimeFormatPartTypes) =>
      Number(parts.find(({ type }) => type === name)?.value);
    return Date.UTC(
      part("year"),
      part("month") - 1,
      part("day"),
      part("hour"),
      part("minute"),
      part("second"),
    );
  }

  local(atMs: number): LocalTime {
    const localDate = new Date(this.shiftedMs(atMs));
    return {
      year: localDate.getUTCFullYear(),
      month: localDate.getUTCMonth() + 1,
      day: localDate.getUTCDate(),
      weekday: localDate.getUTCDay(),
      hour: localDate.getUTCHours(),
      minute: localDate.getUTCMinutes(),
    };
  }

  /**
   * Returns the first instant of a day, which is after midnight if daylight saving time begins at
   * midnight. Out-of-range days and months roll over.
   */
  startOfDayMs(year: number, month: number, day: number): number {
    const targetMs = Date.UTC(year, month - 1, day);
    const offsetMs = (atMs: number) => this.shiftedMs(atMs) - atMs;
    const HALF_DAY_MS = 12 * 3_600_000;
    const offsets = [offsetMs(targetMs - 2 * HALF_DAY_MS), offsetMs(targetMs + 2 * HALF_DAY_MS)];
    const starts = offsets.map((offset) => targetMs - offset).sort((a, b) => a - b);
    return starts.find((startMs) => this.shiftedMs(startMs) >= targetMs) ?? Math.max(...starts);
  }

  /** Formats a time such as "2026-01-02T03:04:05+01:00". */
  rfc3339(atMs: number): string {
    const shiftedMs = this.shiftedMs(atMs);
    const offset = Math.round((shiftedMs - Math.floor(atMs / 1000) * 1000) / 60_000);
    const pad = (value: number) => String(Math.floor(Math.abs(value))).padStart(2, "0");
    const suffix =
      offset === 0 ? "Z" : `${offset < 0 ? "-" : "+"}${pad(offset / 60)}:${pad(offset % 60)}`;
    return new Date(shiftedMs).toISOString().slice(0, 19) + suffix;
  }
}
