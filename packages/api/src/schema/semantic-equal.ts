/**
 * Semantic equality for built-in types (upstream: equality.Semantic), in which the quantities "1Ki"
 * and "1024" are equal.
 */
import { jsonEqual } from "../json-equal.ts";
import { compareQuantity, parseQuantity } from "../quantity.ts";
import { isObject } from "./conform.ts";
import { type Field, getStruct } from "./schema.ts";

/**
 * Returns whether two values are equal except for how their quantities are written.
 * @param type their type in the schema, such as core/v1.PodSpec
 */
export function semanticEqual(type: string, a: unknown, b: unknown): boolean {
  if (a === b) return true;
  const { fields } = getStruct(type);
  return sameMembers(a, b, (one, other, name) => sameField(fields.get(name), one, other));
}

function sameMembers(
  a: unknown,
  b: unknown,
  same: (one: unknown, other: unknown, name: string) => boolean,
): boolean {
  if (!isObject(a) || !isObject(b)) return jsonEqual(a, b);
  const has = (object: Record<string, unknown>, name: string) =>
    Object.hasOwn(object, name) && object[name] !== undefined;
  return (
    Object.keys(a).every(
      (name) => a[name] === undefined || (has(b, name) && same(a[name], b[name], name)),
    ) && Object.keys(b).every((name) => b[name] === undefined || has(a, name))
  );
}

function sameField(field: Field | undefined, a: unknown, b: unknown): boolean {
  if (field === undefined || (field.ref === undefined && field.scalar !== "quantity")) {
    return jsonEqual(a, b);
  }
  if (field.container === "one") return sameElement(field, a, b);
  if (!Array.isArray(a) || !Array.isArray(b)) {
    return sameMembers(a, b, (one, other) => sameElement(field, one, other));
  }
  return a.length === b.length && a.every((item, index) => sameElement(field, item, b[index]));
}

function sameElement({ ref }: Field, a: unknown, b: unknown): boolean {
  if (ref !== undefined) return semanticEqual(ref, a, b);
  return (
    a === b ||
    (typeof a === "string" &&
      typeof b === "string" &&
      compareQuantity(parseQuantity(a), parseQuantity(b)) === 0)
  );
}
