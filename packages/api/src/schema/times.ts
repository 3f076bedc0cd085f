/** Parses API timestamps like Go's time.Parse, with its error messages. */
import { rfc3339, type Tuple } from "@flotilla/base";

/** A part of a layout: its text in Go, the characters in front of it, and what it matches. */
interface Part {
  name: string;
  before: string;
  match: RegExp;
  range?: [what: string, min: number, max: number];
}

const PARTS: readonly Part[] = [
  { name: "2006", before: "", match: /^\d{4}/ },
  { name: "01", before: "-", match: /^\d\d/, range: ["month", 1, 12] },
  { name: "02", before: "-", match: /^\d\d/ },
  { name: "15", before: "T", match: /^\d\d?/, range: ["hour", 0, 23] },
  { name: "04", before: ":", match: /^\d\d/, range: ["minute", 0, 59] },
  { name: "05", before: ":", match: /^\d\d/, range: ["second", 0, 59] },
];
const FRACTION: Part = { name: ".000000", before: "", match: /^[.,]\d{6}/ };
/** Times without microseconds may have a fraction, too. It is then dropped. */
const ANY_FRACTION: Part = { name: "", before: "", match: /^(?:[.,]\d+)?/ };
const ZONE: Part = { name: "Z07:00", before: "", match: /^(?:Z|[+-]\d\d:\d\d)/ };

const SECONDS = [...PARTS, ANY_FRACTION, ZONE];
const MICROSECONDS = [...PARTS, FRACTION, ZONE];

/** The months and days that every year has. */
const MONTH_AND_DAY =
  /(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])|(?:0[13-9]|1[0-2])-(?:29|30)|(?:0[13578]|1[02])-31/
    .source;
/** Most times already have the form in which they are stored. February 29 is left to the parser. */
const STORED = new RegExp(
  String.raw`^\d{4}-(?:${MONTH_AND_DAY})T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d{6})?Z$`,
);
const FIRST_MS = Date.parse("0000-01-01T00:00:00Z");
const LAST_MS = Date.parse("9999-12-31T23:59:59Z");
/** Go's zero time. It means that there is no time. */
const ZERO = "0001-01-01T00:00:00Z";

/**
 * Returns the timestamp in UTC as it is stored, or undefined for Go's zero time.
 * @param micro whether it is a metav1.MicroTime, which must have six fractional digits
 * @throws Error with Go's message
 */
export function canonicalTime(text: string, micro: boolean): string | undefined {
  const stored = STORED.exec(text);
  if (stored && (stored[1] !== undefined) === micro && !text.startsWith("0001")) return text;
  const [year, month, day, hour, minute, second, fraction, zone] = splitTime(
    text,
    micro ? MICROSECONDS : SECONDS,
  ) as Tuple<string, 8>;
  const date = new Date(0);
  date.setUTCFullYear(Number(year), Number(month) - 1, Number(day));
  if (date.getUTCDate() !== Number(day)) throw outOfRange(text, "day");
  const [hours = 0, minutes = 0] = zone === "Z" ? [] : zone.slice(1).split(":").map(Number);
  if (hours > 24) throw outOfRange(text, "time zone offset hour");
  if (minutes > 60) throw outOfRange(text, "time zone offset minute");
  const offsetMinutes = (zone.startsWith("-") ? -1 : 1) * (hours * 60 + minutes);
  const timeMs =
    date.getTime() +
    ((Number(hour) * 60 + Number(minute) - offsetMinutes) * 60 + Number(second)) * 1000;
  if (timeMs < FIRST_MS || timeMs > LAST_MS) throw outOfRange(text, "year");
  const utc = rfc3339(timeMs);
  if (utc === ZERO && Number(fraction.slice(1)) === 0) return undefined;
  return micro ? `${utc.slice(0, -1)}.${fraction.slice(1)}Z` : utc;
}

function splitTime(text: string, layout: readonly Part[]): string[] {
  const cannotParse = (rest: string, as: string) =>
    new Error(
      `parsing time ${quoted(text)} as "${layout.map(({ before, name }) => before + name).join("")}": cannot parse ${quoted(rest)} as "${as}"`,
    );
  let rest = text;
  const found = layout.map(({ before, name, match, range }) => {
    if (!rest.startsWith(before)) throw cannotParse(rest, before);
    rest = rest.slice(before.length);
    const [part] = match.exec(rest) ?? [];
    if (part === undefined) throw cannotParse(rest, name);
    if (range && (Number(part) < range[1] || Number(part) > range[2])) {
      throw outOfRange(text, range[0]);
    }
    rest = rest.slice(part.length);
    return part;
  });
  if (rest !== "") throw new Error(`parsing time ${quoted(text)}: extra text: ${quoted(rest)}`);
  return found;
}

const outOfRange = (text: string, what: string): Error =>
  new Error(`parsing time ${quoted(text)}: ${what} out of range`);

/**
 * Quotes a string like Go's time errors: bytes outside printable ASCII are shown as `\\x` and two
 * digits.
 */
function quoted(text: string): string {
  const bytes = [...new TextEncoder().encode(text)];
  const shown = bytes.map((byte) => {
    const character = String.fromCharCode(byte);
    if (byte < 0x20 || byte > 0x7f) return `\\x${byte.toString(16).padStart(2, "0")}`;
    return character === '"' || character === "\\" ? `\\${character}` : character;
  });
  return `"${shown.join("")}"`;
}
