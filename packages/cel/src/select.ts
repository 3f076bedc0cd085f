/** Reads members at run time: a.b, has(a.b), a[b] and their optional forms. */
import { EvaluationError } from "./errors.ts";
import { getTypeName, ListValue, MapValue, Optional, Uint, type Value } from "./values.ts";

export function selectField(operand: Value, field: string, optional: boolean): Value {
  if (operand instanceof Optional) {
    return operand.value === undefined
      ? operand
      : asOptional(selectField(operand.value, field, true));
  }
  const value = lookUp(operand, field);
  if (optional) return new Optional(value);
  if (value === undefined) throw new EvaluationError(`no such key: ${field}`);
  return value;
}

export function testField(operand: Value, field: string): boolean {
  if (operand instanceof Optional) {
    return operand.value !== undefined && testField(operand.value, field);
  }
  return lookUp(operand, field) !== undefined;
}

export function readIndex(operand: Value, index: Value): Value {
  if (operand instanceof Optional) {
    return operand.value === undefined ? operand : readOptionalIndex(operand.value, index);
  }
  const found = lookUp(operand, index);
  if (found !== undefined) return found;
  if (operand instanceof ListValue) {
    throw new EvaluationError(`index out of bounds: ${String(position(index))}`);
  }
  throw new EvaluationError(`no such key: ${index instanceof Uint ? index.value : String(index)}`);
}

export function readOptionalIndex(operand: Value, index: Value): Value {
  if (operand instanceof Optional) {
    return operand.value === undefined ? operand : readOptionalIndex(operand.value, index);
  }
  return new Optional(lookUp(operand, index));
}

/**
 * Returns a member of a map or a list, or undefined if there is none. Values that are neither maps
 * nor lists have no members. So `has(oldObject.spec)` is false if there is no old object.
 */
function lookUp(operand: Value, index: Value): Value | undefined {
  if (operand instanceof MapValue) return operand.get(index);
  if (!(operand instanceof ListValue)) return undefined;
  const at = position(index);
  return at >= 0n && at < BigInt(operand.size) ? operand.at(Number(at)) : undefined;
}

/** Returns an index as an integer. Doubles and uints are allowed if they are integral. */
function position(index: Value): bigint {
  if (typeof index === "bigint") return index;
  if (index instanceof Uint) return index.value;
  if (typeof index === "number" && Number.isInteger(index)) return BigInt(index);
  if (typeof index === "number") {
    throw new EvaluationError(`unsupported index value ${index} in list`);
  }
  throw new EvaluationError(`unsupported index type '${getTypeName(index)}' in list`);
}

const asOptional = (value: Value): Optional =>
  value instanceof Optional ? value : new Optional(value);
