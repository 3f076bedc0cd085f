/**
 * Implements "%s has %d".format([…]) of cel-go's strings extension in version 2, with the clauses
 * s, d, f, e, b, o, x, X and %%.
 */
import { EvaluationError } from "../errors.ts";
import { formatDuration, formatTimestamp } from "../time.ts";
import {
  Duration,
  getTypeName,
  ListValue,
  MapValue,
  Timestamp,
  TypeValue,
  Uint,
  type Value,
} from "../values.ts";
import { doubleText } from "./conversions.ts";

const CLAUSE = /%(?:%|(?:\.(\d+))?(.))|%/gs;
const MAX_PRECISION = 100;

const INTEGERS = ["int", "uint"];
const TIMES = ["google.protobuf.Timestamp", "google.protobuf.Duration"];

interface Verb {
  types: readonly string[];
  /** The error about other types. */
  only: string;
  // biome-ignore lint/suspicious/noExplicitAny: the arguments are checked against a signature at run time
  write(value: any, precision?: number): string;
}

const HEX = {
  types: [...INTEGERS, "string", "bytes"],
  only: "only integers, byte buffers, and strings can be formatted as hex",
};
type VerbName = "s" | "d" | "f" | "e" | "b" | "o" | "x" | "X";
const VERBS: Record<VerbName, Verb> = {
  s: {
    types: [
      ...INTEGERS,
      ...TIMES,
      "string",
      "bool",
      "bytes",
      "double",
      "map",
      "list",
      "type",
      "null",
      "null_type",
    ],
    only: "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps",
    write: formatValue,
  },
  d: {
    types: INTEGERS,
    only: "decimal clause can only be used on integers",
    write: (value) => inBase(value, 10),
  },
  f: {
    types: ["double"],
    only: "fixed-point clause can only be used on doubles",
    write: (value, precision = 6) => formatFixedPoint(value, precision),
  },
  e: {
    types: ["double"],
    only: "scientific clause can only be used on doubles",
    write: scientific,
  },
  b: {
    types: [...INTEGERS, "bool"],
    only: "only integers and bools can be formatted as binary",
    write: (value) => inBase(value, 2),
  },
  o: {
    types: INTEGERS,
    only: "octal clause can only be used on integers",
    write: (value) => inBase(value, 8),
  },
  x: { ...HEX, write: hex },
  X: { ...HEX, write: (value) => hex(value).toUpperCase() },
};

/** @throws EvaluationError if the clause is unknown, or if no argument is left for it */
function checkClause(
  verb: string | undefined,
  index: number,
  count: number,
): asserts verb is VerbName {
  if (index >= count) throw new EvaluationError(`index ${index} out of range`);
  if (verb === undefined) throw new EvaluationError("unexpected end of string");
  if (!Object.hasOwn(VERBS, verb)) {
    throw new EvaluationError(
      `could not parse formatting clause: unrecognized formatting clause "${verb}"`,
    );
  }
}

/**
 * Yields the letter of each clause.
 * @param count the number of arguments
 * @throws EvaluationError
 */
export function* parseClauses(text: string, count: number): Generator<VerbName> {
  let index = 0;
  for (const [matched, , verb] of text.matchAll(CLAUSE)) {
    if (matched === "%%") continue;
    checkClause(verb, index++, count);
    yield verb;
  }
}

/**
 * Returns an error message if the clause can't format a value of this type.
 * @param mayBeSpecial whether a string may be the name of a double, such as "NaN"
 */
export function typeProblem(
  verb: VerbName,
  type: string,
  { mayBeSpecial }: { mayBeSpecial: boolean },
): string | undefined {
  const { types, only } = VERBS[verb];
  const fits =
    types.includes(type) || (type === "string" && mayBeSpecial && types.includes("double"));
  return fits ? undefined : `error during formatting: ${only}, was given ${type}`;
}

export function format(text: string, args: ListValue): string {
  let next = 0;
  return text.replace(
    CLAUSE,
    (matched, precision: string | undefined, verb: string | undefined) => {
      if (matched === "%%") return "%";
      checkClause(verb, next, args.size);
      const value = args.at(next++);
      const isSpecial = value === "NaN" || value === "Infinity" || value === "-Infinity";
      const problem = typeProblem(verb, value instanceof MapValue ? "map" : getTypeName(value), {
        mayBeSpecial: isSpecial,
      });
      if (problem) throw new EvaluationError(problem);
      return VERBS[verb].write(
        value,
        precision === undefined ? undefined : Math.min(Number(precision), MAX_PRECISION),
      );
    },
  );
}

/** Writes a number as in American English, with commas between the thousands. */
function formatFixedPoint(value: number | string, precision: number): string {
  const number = Number(value);
  if (!Number.isFinite(number)) return nonFiniteText(number);
  return toFixedEven(number, precision).replace(/\d+/, (matched) =>
    BigInt(matched).toLocaleString("en-US"),
  );
}

/** Writes a number such as 1.500000×10⁰³. Upstream takes the precision for a width. */
function scientific(value: number | string, width = 6): string {
  const number = Number(value);
  if (!Number.isFinite(number)) return nonFiniteText(number).padStart(width);
  const [digits, exponent = ""] = number.toExponential(6).split("e");
  const superscript = exponent
    .slice(1)
    .padStart(2, "0")
    .replace(/\d/g, (digit) => "⁰¹²³⁴⁵⁶⁷⁸⁹".charAt(Number(digit)));
  return `${digits}×10${exponent.startsWith("-") ? "⁻" : ""}${superscript}`.padStart(width);
}

/** Formats a number, rounding half to even as Go does. JavaScript rounds ties up. */
function toFixedEven(number: number, precision: number): string {
  // JavaScript writes larger numbers with an exponent.
  if (Math.abs(number) >= 1e21) return `${BigInt(number)}${(0).toFixed(precision).slice(1)}`;
  const scaled = number * 10 ** precision;
  const truncated = Math.trunc(scaled);
  const tie = Math.abs(scaled - truncated) === 0.5 && scaled / 10 ** precision === number;
  return (tie && truncated % 2 === 0 ? truncated / 10 ** precision : number).toFixed(precision);
}

const nonFiniteText = (value: number): string =>
  Number.isNaN(value) ? "NaN" : value > 0 ? "∞" : "-∞";

const inBase = (value: bigint | boolean | Uint, base: number): string =>
  BigInt(value instanceof Uint ? value.value : value).toString(base);

function hex(value: bigint | Uint | string | Uint8Array): string {
  const bytes = typeof value === "string" ? new TextEncoder().encode(value) : value;
  return bytes instanceof Uint8Array
    ? Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("")
    : inBase(bytes, 16);
}

/** Formats any value for %s. Lists and maps show their elements, and maps are sorted by key. */
function formatValue(value: Value): string {
  if (
    value === null ||
    typeof value === "string" ||
    typeof value === "boolean" ||
    typeof value === "bigint"
  ) {
    return String(value);
  }
  if (typeof value === "number") return doubleText(value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Uint8Array) return new TextDecoder().decode(value);
  if (value instanceof Timestamp) return formatTimestamp(value);
  if (value instanceof Duration) return formatDuration(value);
  if (value instanceof TypeValue) return value.type;
  if (value instanceof ListValue) return `[${Array.from(value, elementText).join(", ")}]`;
  if (!(value instanceof MapValue)) {
    throw new EvaluationError(
      `error during formatting: no formatting function for ${getTypeName(value)}`,
    );
  }
  const entries = value
    .pairs()
    .map(([key, item]) => [elementText(key), elementText(item)] as const);
  entries.sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map((entry) => entry.join(":")).join(", ")}}`;
}

/** Formats a value inside a list or a map, where it is written as in an expression. */
function elementText(value: Value): string {
  if (typeof value === "number" && Number.isFinite(value)) return toFixedEven(value, 6);
  const text = formatValue(value);
  if (typeof value === "string" || typeof value === "number") return JSON.stringify(text);
  if (value instanceof Uint8Array) return `b${JSON.stringify(text)}`;
  if (value instanceof Timestamp) return `timestamp("${text}")`;
  return value instanceof Duration ? `duration("${text}")` : text;
}
