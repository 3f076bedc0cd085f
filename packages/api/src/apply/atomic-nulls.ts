/**
 * Go serializes some unset fields as null, such as apiGroup in references. Inside an atomic value
 * such a null is significant: applying the value without it is a change, and therefore a conflict
 * if another manager owns the value.
 */
import { cloneJson } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";
import { getStruct, type StructType } from "../schema/schema.ts";
import type { Shape } from "../schema/shape.ts";
import { addNulls, unsetNulls } from "../schema/unset.ts";
import { memberShape } from "./typed.ts";

const affected = new WeakMap<StructType, boolean>();

/** Returns whether structs nested in this type can have such nulls. */
function isAffected(type: StructType): boolean {
  const known = affected.get(type);
  if (known !== undefined) return known;
  // Types can be recursive.
  affected.set(type, false);
  const found = [...type.fields.values()].some(({ ref }) => {
    const inner = ref === undefined ? undefined : getStruct(ref);
    return inner && (unsetNulls(inner).length > 0 || isAffected(inner));
  });
  affected.set(type, found);
  return found;
}

function withAllNulls(shape: Shape, value: unknown): unknown {
  if (shape.kind !== "struct" || !isObject(value)) return value;
  const copy = cloneJson(value);
  addNulls(shape.type, copy);
  return copy;
}

/**
 * Returns the stored value with those nulls added inside atomic values. Doesn't mutate the
 * argument.
 */
export function withAtomicNulls(shape: Shape, value: unknown): unknown {
  if (shape.kind === "list-map" && Array.isArray(value)) {
    return value.map((item) => withAtomicNulls(shape.item, item));
  }
  if (shape.kind === "list" && Array.isArray(value)) {
    return value.map((item) => withAllNulls(shape.item, item));
  }
  if (!isObject(value)) return value;
  if (shape.kind === "struct" && shape.atomic) return withAllNulls(shape, value);
  if (shape.kind !== "struct" || !isAffected(shape.type)) return value;
  const members = Object.entries(value).map(([name, inner]) => {
    const member = memberShape(shape, name);
    return [name, member ? withAtomicNulls(member, inner) : inner];
  });
  return Object.fromEntries(members);
}
