/**
 * Checks JSON values of scalar types and brings them into their canonical form. The messages match
 * Go's decoders.
 */
import { isInt64, normalizeInt64, parseDuration } from "@flotilla/base";
import { canonicalQuantity, QuantityError } from "../quantity.ts";
import type { Scalar } from "./schema.ts";
import { canonicalTime } from "./times.ts";

/** Thrown when a value doesn't fit its scalar type. The message is the same as in Go's decoder. */
export class ScalarError extends Error {}

/**
 * The result for a value with the wrong JSON type. The caller makes the error, because it knows the
 * field.
 */
export const MISMATCH = Symbol("mismatch");

const CHECKS: Record<Scalar, (value: unknown) => unknown> = {
  string: (value) => (typeof value === "string" ? value : MISMATCH),
  bool: (value) => (typeof value === "boolean" ? value : MISMATCH),
  int32: (value) =>
    Number.isInteger(value) && value === ((value as number) | 0) ? value : MISMATCH,
  int64: (value) => (Number.isSafeInteger(value) ? value : checkLong(value)),
  float64: (value) =>
    typeof value === "number" ? value : typeof value === "bigint" ? Number(value) : MISMATCH,
  bytes: checkBytes,
  quantity: checkQuantity,
  intstr: (value) =>
    typeof value === "string" || (Number.isInteger(value) && value === ((value as number) | 0))
      ? value
      : MISMATCH,
  time: (value) => checkTime(value, "seconds"),
  microtime: (value) => checkTime(value, "microseconds"),
  duration: checkDuration,
  raw: (value) => value,
  json: (value) => value,
  fields: (value) => (typeof value === "object" ? value : MISMATCH),
  // conform.ts checks the fields of the schema itself, and the items of lists.
  schemaOrArray: schemaOrList,
  schemaOrBool: (value) =>
    typeof value === "boolean" || (typeof value === "object" && !Array.isArray(value))
      ? value
      : MISMATCH,
  schemaOrStrings: schemaOrList,
};

/**
 * Returns the value if it is an object or a list, and null otherwise. Upstream reads anything else
 * as a union that is there but holds nothing, and writes that as null.
 */
function schemaOrList(value: unknown): unknown {
  return typeof value === "object" ? value : null;
}

export function checkScalar(scalar: Scalar, value: unknown): unknown {
  return CHECKS[scalar](value);
}

/** Checks integers beyond 2^53. One written as 1e18 becomes a bigint too. */
function checkLong(value: unknown): unknown {
  if (typeof value === "bigint") return value;
  return Number.isInteger(value) && isInt64(BigInt(value as number))
    ? normalizeInt64(BigInt(value as number))
    : MISMATCH;
}

function checkQuantity(value: unknown): unknown {
  try {
    return canonicalQuantity(
      (typeof value === "object" ? JSON.stringify(value) : String(value)).trim(),
    );
  } catch (error) {
    if (error instanceof QuantityError) throw new ScalarError(error.message, { cause: error });
    throw error;
  }
}

const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;

function checkBytes(value: unknown): unknown {
  if (typeof value !== "string") return MISMATCH;
  const text = /[\r\n]/.test(value) ? value.replace(/[\r\n]/g, "") : value;
  if (text.length % 4 === 0 && BASE64.test(text)) return text;
  const bad = text.search(/[^A-Za-z0-9+/]/);
  throw new ScalarError(
    `illegal base64 data at input byte ${bad >= 0 ? bad : text.length - (text.length % 4)}`,
  );
}

function checkTime(value: unknown, precision: "seconds" | "microseconds"): unknown {
  if (typeof value !== "string") return MISMATCH;
  try {
    return canonicalTime(value, precision === "microseconds");
  } catch (error) {
    throw new ScalarError((error as Error).message, { cause: error });
  }
}

function checkDuration(value: unknown): unknown {
  if (typeof value !== "string") return MISMATCH;
  if (parseDuration(value) === undefined) {
    throw new ScalarError(`time: invalid duration ${JSON.stringify(value)}`);
  }
  return value;
}
