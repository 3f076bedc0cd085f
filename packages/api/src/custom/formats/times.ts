import { parseDuration } from "@flotilla/base";

const DATE = /^(\d{4})-(\d\d)-(\d\d)$/;

export function isDate(text: string): boolean {
  const [year = 0, month = 0, day = 0] = DATE.exec(text)?.slice(1).map(Number) ?? [];
  const leap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return (
    day > 0 && day <= ([31, leap ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month - 1] ?? 0)
  );
}

const TIME_OF_DAY = /^(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:.\d+)?(?:z|[+-]\d\d:\d\d)$/u;

/** Returns whether a text is a date and a time with its zone (RFC 3339). */
export function isDateTime(text: string): boolean {
  const [date = "", time = ""] = text.toLowerCase().split("t");
  return isDate(date) && TIME_OF_DAY.test(time);
}

/** Scala's form, such as "5 Days" and "1h 30 minutes", which has no fractions. */
const SCALA_DURATION = /^\s*(?:\d+\s*[A-Za-zµ]+\s*)+$/;
const UNIT = /^(?:ns|us|µs|ms|s|m|h|hr|d|w|wk|(?:nano|micro|milli|sec|min|hour|day|week).*)$/i;

export function isDuration(text: string): boolean {
  // Twenty digits are enough to see whether a number is too large.
  for (const [digits] of text.matchAll(/[1-9]\d{18,19}/g)) {
    if (BigInt(digits) >= 2n ** 63n) return false;
  }
  if (parseDuration(text) !== undefined) return true;
  return (
    SCALA_DURATION.test(text) && [...text.matchAll(/[A-Za-zµ]+/g)].some(([unit]) => UNIT.test(unit))
  );
}
