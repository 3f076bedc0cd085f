/**
 * Parses the schedules of CronJobs: five fields, descriptors such as "@daily", and "@every". The
 * syntax and the messages match ParseStandard in github.com/robfig/cron v3. Times are in the time
 * zone of the schedule.
 */

import { assert, hasLength, parseDurationNanos, zip } from "@flotilla/base";
import { FACTORY_ZONE } from "./zone.ts";

export class CronError extends Error {
  override name = "CronError";
}

/**
 * The minutes, hours, days and months that match. `any…` says that a field for days is "*". If
 * neither of the two fields for days is "*", a day matches if one of them does. Otherwise both must
 * match.
 */
export interface CronSchedule {
  /**
   * The seconds at which the schedule fires. This is only 0, unless the schedule has a field for
   * seconds.
   */
  readonly seconds: ReadonlySet<number>;
  readonly minutes: ReadonlySet<number>;
  readonly hours: ReadonlySet<number>;
  readonly daysOfMonth: ReadonlySet<number>;
  readonly months: ReadonlySet<number>;
  /** 0 is Sunday. */
  readonly daysOfWeek: ReadonlySet<number>;
  readonly anyDayOfMonth: boolean;
  readonly anyDayOfWeek: boolean;
}

/**
 * A schedule such as "@every 1h30m". It gives the interval between runs, which is at least a
 * second.
 */
export interface CronInterval {
  readonly everyMs: number;
}

export interface CronOptions {
  /** Allows a sixth field in front, for the seconds. CronJobs have none. */
  readonly seconds?: boolean;
}

interface Bounds {
  min: number;
  max: number;
  names?: readonly string[];
}

const SECONDS: Bounds = { min: 0, max: 59 };
const MINUTES: Bounds = { min: 0, max: 59 };
const HOURS: Bounds = { min: 0, max: 23 };
const DAYS: Bounds = { min: 1, max: 31 };
const MONTHS: Bounds = {
  min: 1,
  max: 12,
  names: "jan feb mar apr may jun jul aug sep oct nov dec".split(" "),
};
const WEEKDAYS: Bounds = { min: 0, max: 6, names: "sun mon tue wed thu fri sat".split(" ") };
const FIELDS = [MINUTES, HOURS, DAYS, MONTHS, WEEKDAYS];

const DESCRIPTORS: Record<string, string> = {
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
  "@monthly": "0 0 1 * *",
  "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@hourly": "0 * * * *",
};

/**
 * Parses a schedule. It skips a leading "TZ=…" or "CRON_TZ=…", because the caller decides about the
 * time zone.
 * @throws CronError
 */
export function parseCron(text: string, options: CronOptions = {}): CronSchedule | CronInterval {
  if (text === "") throw new CronError("empty spec string");
  const spec = /^(?:CRON_)?TZ=/.test(text) ? withoutZone(text) : text;
  if (spec.startsWith("@every ")) return { everyMs: parseEvery(spec) };
  const expanded = spec.startsWith("@") ? DESCRIPTORS[spec] : spec;
  if (expanded === undefined) throw new CronError(`unrecognized descriptor: ${spec}`);

  const parts: string[] = expanded.match(/\S+/g) ?? [];
  const seconds =
    (options.seconds && parts.length === FIELDS.length + 1 ? parts.shift() : undefined) ?? "0";
  if (parts.length !== FIELDS.length) {
    throw new CronError(
      `expected exactly ${FIELDS.length} fields, found ${parts.length}: [${parts.join(" ")}]`,
    );
  }

  const fields = zip(parts, FIELDS).map(([part, field]) => parseField(part, field));
  assert(hasLength(fields, 5), "a schedule has five fields");
  const [minutes, hours, daysOfMonth, months, daysOfWeek] = fields;
  return {
    seconds: parseField(seconds, SECONDS).values,
    minutes: minutes.values,
    hours: hours.values,
    daysOfMonth: daysOfMonth.values,
    months: months.values,
    daysOfWeek: daysOfWeek.values,
    anyDayOfMonth: daysOfMonth.any,
    anyDayOfWeek: daysOfWeek.any,
  };
}

function withoutZone(text: string): string {
  const blank = text.indexOf(" ");
  const zone = text.slice(text.indexOf("=") + 1, blank < 0 ? undefined : blank);
  if (!isTimeZone(zone)) {
    throw new CronError(`provided bad location ${zone}: unknown time zone ${zone}`);
  }
  return blank < 0 ? "" : text.slice(blank).trim();
}

/**
 * Node.js knows more names of three letters, such as "PST", but only these are in the time zone
 * database.
 */
const SHORT_ZONES = "CET EET EST GMT HST MET MST PRC ROC ROK UCT UTC WET".split(" ");

/**
 * Returns whether the time zone database has this name. Node.js ignores the case of letters, but
 * the database doesn't.
 */
export function isTimeZone(name: string): boolean {
  if (name === FACTORY_ZONE) return true;
  if (/(^|\/)[^A-Z]|^SystemV\//.test(name) || (name.length === 3 && !SHORT_ZONES.includes(name))) {
    return false;
  }
  try {
    const { timeZone } = new Intl.DateTimeFormat("en", { timeZone: name }).resolvedOptions();
    // If it isn't the same name in another case, it is an alias.
    return timeZone === name || timeZone.toLowerCase() !== name.toLowerCase();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return false;
  }
}

const MAX_DURATION_NANOS = 2 ** 63;

function parseEvery(spec: string): number {
  const text = spec.slice("@every ".length);
  const nanos = parseDurationNanos(text);
  if (nanos === undefined || Math.abs(Number(nanos)) > MAX_DURATION_NANOS) {
    throw new CronError(
      `failed to parse duration ${spec}: time: invalid duration ${JSON.stringify(text)}`,
    );
  }
  return Math.max(1, Number(nanos / 1_000_000_000n)) * 1000;
}

function parseField(text: string, bounds: Bounds): { values: Set<number>; any: boolean } {
  const values = new Set<number>();
  let any = false;
  for (const expression of text.split(",").filter((part) => part !== "")) {
    if (addRange(expression, bounds, values)) any = true;
  }
  return { values, any };
}

/**
 * Adds the values of an expression to the set: "*", "?", "5", "1-5" or "mon-fri", each with an
 * optional "/step". Returns whether the expression means every value.
 */
function addRange(expression: string, bounds: Bounds, values: Set<number>): boolean {
  const [range = "", step, ...more] = expression.split("/");
  const [low = "", high, ...rest] = range.split("-");
  const star = low === "*" || low === "?";
  const start = star ? bounds.min : parseValue(low, bounds);
  if (!star && rest.length > 0) throw new CronError(`too many hyphens: ${expression}`);
  let end = star ? bounds.max : high === undefined ? start : parseValue(high, bounds);
  if (more.length > 0) throw new CronError(`too many slashes: ${expression}`);
  const stride = step === undefined ? 1 : parseNumber(step);
  if (step !== undefined && high === undefined) end = bounds.max; // "5/15" means "5-max/15"
  if (start < bounds.min) {
    throw new CronError(
      `beginning of range (${start}) below minimum (${bounds.min}): ${expression}`,
    );
  }
  if (end > bounds.max) {
    throw new CronError(`end of range (${end}) above maximum (${bounds.max}): ${expression}`);
  }
  if (start > end) {
    throw new CronError(
      `beginning of range (${start}) beyond end of range (${end}): ${expression}`,
    );
  }
  if (stride === 0) throw new CronError(`step of range should be a positive number: ${expression}`);
  for (let value = start; value <= end; value += stride) values.add(value);
  return star && stride === 1;
}

function parseValue(text: string, bounds: Bounds): number {
  const named = bounds.names?.indexOf(text.toLowerCase()) ?? -1;
  return named >= 0 ? named + bounds.min : parseNumber(text);
}

function parseNumber(text: string): number {
  if (!/^[+-]?\d+$/.test(text)) {
    throw new CronError(
      `failed to parse int from ${text}: strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`,
    );
  }
  const value = Number(text);
  if (value < 0) throw new CronError(`negative number (${value}) not allowed: ${text}`);
  return value;
}
