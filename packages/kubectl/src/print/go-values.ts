/** The values of templates, with the types that Go gives them. */
import { isObject } from "@flotilla/api";

export type NumberType = "int" | "int64" | "uint8" | "float64";

/**
 * A number created by the template. Numbers in objects are int64, or float64 if they have a
 * fraction.
 */
export class GoNumber {
  readonly value: number;
  readonly type: NumberType;

  constructor(value: number, type: NumberType) {
    this.value = value;
    this.type = type;
  }
}

/** Returns undefined if this isn't a number. */
export function toGoNumber(
  value: unknown,
): { value: number | bigint; type: NumberType } | undefined {
  if (value instanceof GoNumber) return value;
  if (typeof value === "bigint") return { value, type: "int64" };
  return typeof value === "number"
    ? { value, type: Number.isInteger(value) ? "int64" : "float64" }
    : undefined;
}

/** Returns the name of a value's Go type, such as "map[string]interface {}". */
export function getGoType(value: unknown): string {
  if (value === null || value === undefined) return "interface {}";
  if (Array.isArray(value)) return "[]interface {}";
  return (
    toGoNumber(value)?.type ??
    (isObject(value) ? "map[string]interface {}" : typeof value === "boolean" ? "bool" : "string")
  );
}

/**
 * Returns whether a Go template treats the value as true. Everything is true except false, 0, nil
 * and empty values.
 */
export function isTrue(value: unknown): boolean {
  if (Array.isArray(value)) return value.length > 0;
  const number = toGoNumber(value);
  if (number) return Number(number.value) !== 0;
  return isObject(value) ? Object.keys(value).length > 0 : Boolean(value);
}
