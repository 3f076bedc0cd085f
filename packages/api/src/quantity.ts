/**
 * Quantities such as "100m", "1Gi" and "1e3" (upstream: apimachinery/pkg/api/resource, Quantity).
 * Values are integers in nano units, so no precision is lost. The canonical form uses the largest
 * suffix that leaves an integer.
 */

import { setMember } from "./json-equal.ts";

export type QuantityFormat = "DecimalSI" | "BinarySI" | "DecimalExponent";

export interface Quantity {
  /** The value times 10^9. Parsing rounds finer fractions away from zero. */
  readonly nanos: bigint;
  readonly format: QuantityFormat;
}

export const QUANTITY_ERRORS = {
  format:
    "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'",
  numeric: "unable to parse numeric part of quantity",
  suffix: "unable to parse quantity's suffix",
} as const;

/** Thrown when a string is not a valid quantity. The message is upstream's. */
export class QuantityError extends Error {
  override name = "QuantityError";
}

/** Thrown when a quantity has too many digits for Flotilla. Upstream would parse it. */
export class QuantitySizeError extends QuantityError {}

const NANO = 1_000_000_000n;
/** Binary quantities such as 9Ei are capped at 2^63-1, as in upstream. */
const LIMIT = (2n ** 63n - 1n) * NANO;
/**
 * Arithmetic on longer numbers is superlinear, so they are rejected. The largest real quantities
 * have 19 digits.
 */
const MAX_DIGITS = 128;
const SHAPE = /^([+-]?)([0-9]*)(?:\.([0-9]*))?([eEinumkKMGTP]*)([-+]?[0-9]*)$/;

/** The power of ten for each suffix. */
const DECIMAL: Record<string, number> = {
  n: -9,
  u: -6,
  m: -3,
  "": 0,
  k: 3,
  M: 6,
  G: 9,
  T: 12,
  P: 15,
  E: 18,
};
/** The power of two for each suffix. */
const BINARY: Record<string, number> = { Ki: 10, Mi: 20, Gi: 30, Ti: 40, Pi: 50, Ei: 60 };
const DECIMAL_SUFFIX = new Map(Object.entries(DECIMAL).map(([suffix, power]) => [power, suffix]));
const BINARY_SUFFIXES = ["", ...Object.keys(BINARY)];

export const parseQuantity = (text: string): Quantity => toQuantity(split(text));

function toQuantity({ negative, integer, fraction, scale }: Parts): Quantity {
  let nanos = scaled(BigInt(integer + fraction), scale, fraction.length);
  if (scale.format === "BinarySI" && nanos > LIMIT) nanos = LIMIT;
  return { nanos: negative ? -nanos : nanos, format: scale.format };
}

interface Parts {
  negative: boolean;
  /** The digits before the point, without leading zeros. */
  integer: string;
  fraction: string;
  scale: Scale;
}

function split(text: string): Parts {
  const match = SHAPE.exec(text);
  if (!match || text === "") throw new QuantityError(QUANTITY_ERRORS.format);
  const [, sign, integer = "", fraction = "", letters = "", digits = ""] = match;
  const scale = parseScale(letters, digits);
  // Upstream parses "k" and "." as 0. Only the largest binary suffixes require a number.
  if (integer + fraction === "" && scale.two > 40) throw new QuantityError(QUANTITY_ERRORS.numeric);
  if (integer.length + fraction.length > MAX_DIGITS || scale.ten > MAX_DIGITS) {
    throw new QuantitySizeError(QUANTITY_ERRORS.numeric);
  }
  return { negative: sign === "-", integer: integer.replace(/^0+/, ""), fraction, scale };
}

/** The number of digits that always fit in an int64. */
const MAX_SHORT_DIGITS = 18;

/**
 * Returns whether upstream preserves the original string, even if there is a shorter one: 1.234
 * does not become 1234m.
 */
function keepsText({ integer, fraction, scale }: Parts): boolean {
  const digits = (integer || "0") + fraction;
  if (scale.format === "BinarySI") {
    const short = digits.length + Math.trunc((scale.two * 3) / 10) < 15;
    return short && fraction === "" && Number(digits) % 8 !== 0;
  }
  const power = scale.ten - fraction.length;
  return (
    digits.length <= MAX_SHORT_DIGITS &&
    power >= -9 &&
    power % 3 === 0 &&
    digits[0] !== "0" &&
    !digits.endsWith("000")
  );
}

interface Scale {
  format: QuantityFormat;
  ten: number;
  two: number;
}

function parseScale(letters: string, digits: string): Scale {
  if (digits === "") {
    const ten = DECIMAL[letters];
    if (ten !== undefined) return { format: "DecimalSI", ten, two: 0 };
    const two = BINARY[letters];
    if (two !== undefined) return { format: "BinarySI", ten: 0, two };
  } else if ((letters === "e" || letters === "E") && /[0-9]/.test(digits)) {
    const ten = Number(digits);
    // With an even smaller exponent, the result is rounded up to 1n all the same.
    return { format: "DecimalExponent", ten: Math.max(-2 * MAX_DIGITS, ten), two: 0 };
  }
  throw new QuantityError(QUANTITY_ERRORS.suffix);
}

function scaled(mantissa: bigint, scale: Scale, fractionDigits: number): bigint {
  const ten = scale.ten + 9 - fractionDigits;
  const base = mantissa << BigInt(scale.two);
  if (ten >= 0) return base * 10n ** BigInt(ten);
  const divisor = 10n ** BigInt(-ten);
  return (base + divisor - 1n) / divisor; // round up, so that a request is never reduced
}

/** Returns the canonical string. For example, formatQuantity(parseQuantity("1000m")) is "1". */
export function formatQuantity(quantity: Quantity): string {
  const { nanos } = quantity;
  if (nanos === 0n) return "0";
  const negative = nanos < 0n;
  const magnitude = negative ? -nanos : nanos;
  const text =
    quantity.format === "BinarySI" && magnitude % NANO === 0n && magnitude >= 1024n * NANO
      ? binaryText(magnitude / NANO)
      : decimalText(magnitude, quantity.format === "DecimalExponent");
  return negative ? `-${text}` : text;
}

function binaryText(value: bigint): string {
  let index = 0;
  while (index < BINARY_SUFFIXES.length - 1 && value % 1024n === 0n) {
    value /= 1024n;
    index++;
  }
  return `${value}${BINARY_SUFFIXES[index]}`;
}

function decimalText(nanos: bigint, exponential: boolean): string {
  const digits = String(nanos);
  let end = digits.length;
  let power = -9;
  while (digits.endsWith("000", end) && (exponential || power < 18)) {
    end -= 3;
    power += 3;
  }
  const number = digits.slice(0, end);
  if (!exponential) return `${number}${DECIMAL_SUFFIX.get(power)}`;
  return power === 0 ? number : `${number}e${power}`;
}

/**
 * Returns the string that the API serves: the canonical form, unless upstream preserves what the
 * client wrote.
 */
export function canonicalQuantity(text: string): string {
  if (/^[1-9][0-9]{0,2}(m|Ki|Mi|Gi|k|M|G)?$/.test(text)) return text;
  const parts = split(text);
  return keepsText(parts) ? text : formatQuantity(toQuantity(parts));
}

const MILLI = 1_000_000n;

/**
 * Rounds a canonical quantity up to milli-units, as upstream does with the resources of pods, nodes
 * and volumes.
 */
export function roundedToMilli(text: string): string {
  // Other quantities have no sub-milli fraction.
  if (typeof text !== "string" || !/[un.]|e-/.test(text)) return text;
  const { nanos, format } = parseQuantity(text);
  return nanos % MILLI === 0n
    ? text
    : formatQuantity({ nanos: divideUp(nanos, MILLI) * MILLI, format });
}

/** Returns -1, 0 or 1. */
export function compareQuantity(a: Quantity, b: Quantity): number {
  return a.nanos < b.nanos ? -1 : a.nanos > b.nanos ? 1 : 0;
}

/**
 * Returns the sum in the format of `a`, or in the format of `b` if `a` is zero, as upstream does.
 */
export function addQuantity(a: Quantity, b: Quantity): Quantity {
  return { nanos: a.nanos + b.nanos, format: a.nanos === 0n ? b.format : a.format };
}

export function subtractQuantity(a: Quantity, b: Quantity): Quantity {
  return { nanos: a.nanos - b.nanos, format: a.nanos === 0n ? b.format : a.format };
}

export const ZERO_QUANTITY: Quantity = { nanos: 0n, format: "DecimalSI" };

/**
 * Returns the value as an integer (bytes of memory, number of pods), rounded up, so that "100m" is
 * 1. undefined and "" are 0.
 */
export function quantityValue(text: string | undefined): number {
  return text ? Number(divideUp(parseQuantity(text).nanos, NANO)) : 0;
}

/** Returns the value in milli-units, such as millicores, rounded up. undefined and "" are 0. */
export function quantityMilliValue(text: string | undefined): number {
  return text ? Number(divideUp(parseQuantity(text).nanos, 1_000_000n)) : 0;
}

function divideUp(value: bigint, by: bigint): bigint {
  const quotient = value / by;
  return value > 0n && value % by !== 0n ? quotient + 1n : quotient;
}

/** A resource list such as {cpu: "1", memory: "1Gi"}. */
export type ResourceList = Record<string, string>;

export function addResourceLists(a: ResourceList, b: ResourceList): ResourceList {
  const sum = { ...a };
  for (const [name, text] of Object.entries(b)) {
    const current = Object.hasOwn(sum, name) ? sum[name] : undefined;
    setMember(
      sum,
      name,
      current === undefined
        ? text
        : formatQuantity(addQuantity(parseQuantity(current), parseQuantity(text))),
    );
  }
  return sum;
}

/** Returns the higher value of each resource. */
export function maxResourceLists(a: ResourceList, b: ResourceList): ResourceList {
  const max = { ...a };
  for (const [name, text] of Object.entries(b)) {
    const current = Object.hasOwn(max, name) ? max[name] : undefined;
    if (current === undefined || compareQuantity(parseQuantity(text), parseQuantity(current)) > 0) {
      setMember(max, name, text);
    }
  }
  return max;
}
