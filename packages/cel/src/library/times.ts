/** The functions for the parts of timestamps and durations. Without a time zone they use UTC. */
import { EvaluationError } from "../errors.ts";
import { type Library, method, type Overload } from "../functions.ts";
import type { Timestamp } from "../values.ts";

const MILLI = 1_000_000n;
/** Looking up a named time zone takes as long as reading this many characters. */
const ZONE_LOOKUP_CHARS = 20_000;

/** Returns a Date whose UTC fields show the local time in this zone. */
function localDate(time: Timestamp, zone: string): Date {
  const rest = time.nanos % MILLI;
  const utcMs = Number((time.nanos - (rest < 0n ? rest + MILLI : rest)) / MILLI);
  return new Date(utcMs + offsetMs(zone, utcMs));
}

function offsetMs(zone: string, utcMs: number): number {
  if (zone === "" || zone === "UTC") return 0;
  const fixed = /^([+-]?)(\d\d):(\d\d)$/.exec(zone);
  if (fixed) {
    return (fixed[1] === "-" ? -1 : 1) * (Number(fixed[2]) * 60 + Number(fixed[3])) * 60_000;
  }
  try {
    const parts = new Intl.DateTimeFormat("en-US", {
      timeZone: zone,
      timeZoneName: "longOffset",
    }).formatToParts(new Date(utcMs));
    const zoneName = parts.find(({ type }) => type === "timeZoneName");
    const named = zoneName && /GMT([+-])(\d\d):(\d\d)/.exec(zoneName.value);
    return named
      ? (named[1] === "-" ? -1 : 1) * (Number(named[2]) * 60 + Number(named[3])) * 60_000
      : 0;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new EvaluationError(`unknown time zone ${zone}`, { cause: error });
  }
}

const dayOfYear = (date: Date): number =>
  Math.floor(
    (Date.UTC(date.getUTCFullYear(), date.getUTCMonth(), date.getUTCDate()) -
      Date.UTC(date.getUTCFullYear(), 0, 1)) /
      86_400_000,
  );

const DATE_PARTS: Record<string, (date: Date) => number> = {
  getFullYear: (date) => date.getUTCFullYear(),
  getMonth: (date) => date.getUTCMonth(),
  getDate: (date) => date.getUTCDate(),
  getDayOfMonth: (date) => date.getUTCDate() - 1,
  getDayOfWeek: (date) => date.getUTCDay(),
  getDayOfYear: dayOfYear,
  getHours: (date) => date.getUTCHours(),
  getMinutes: (date) => date.getUTCMinutes(),
  getSeconds: (date) => date.getUTCSeconds(),
  getMilliseconds: (date) => date.getUTCMilliseconds(),
};

const DURATION_PARTS: Record<string, (nanos: bigint) => bigint> = {
  getHours: (nanos) => nanos / 3_600_000_000_000n,
  getMinutes: (nanos) => nanos / 60_000_000_000n,
  getSeconds: (nanos) => nanos / 1_000_000_000n,
  getMilliseconds: (nanos) => nanos / MILLI,
};

export const TIMES: Library = [
  ...Object.entries(DATE_PARTS).flatMap(([name, part]): Overload[] => [
    method(name, "timestamp -> int", ([time]) => BigInt(part(localDate(time, "")))),
    method(name, "timestamp, string -> int", ([time, zone], evaluation) => {
      if (zone !== "UTC" && /^[A-Za-z]/.test(zone)) evaluation.work(ZONE_LOOKUP_CHARS);
      return BigInt(part(localDate(time, zone)));
    }),
  ]),
  ...Object.entries(DURATION_PARTS).map(([name, part]) =>
    method(name, "duration -> int", ([duration]) => part(duration.nanos)),
  ),
];
