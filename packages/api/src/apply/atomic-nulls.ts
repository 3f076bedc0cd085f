/**
 * Go writes some unset fields as null, such as apiGroup in references. Within a value that managers own only as a whole, such a null
 * counts: applying the value without it is a change, and so a conflict if somebody else owns the value.
 */
import { cloneJson } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";
import { type StructType, structOf } from "../schema/schema.ts";
import type { Shape } from "../schema/shape.ts";
import { addNulls, unsetNulls } from "../schema/unset.ts";
import { memberShape } from "./typed.ts";

const affected = new WeakMap<StructType, boolean>();

/** Returns whether the inner objects of this type can have nulls. */
function isAffected(type: StructType): boolean {
  const known = affected.get(type);
  if (known !== undefined) return known;
  // Types can contain themselves.
  affected.set(type, false);
  const found = [...type.fields.values()].some(({ ref }) => {
    const inner = ref === undefined ? undefined : structOf(ref);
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

/** Returns the stored value with the nulls in values that have a single owner. The argument isn't changed. */
export function withAtomicNulls(shape: Shape, value: unknown): unknown {
  if (shape.kind === "list-map" && Array.isArray(value)) return value.map((item) => withAtomicNulls(shape.item, item));
  if (shape.kind === "list" && Array.isArray(value)) return value.map((item) => withAllNulls(shape.item, item));
  if (!isObject(value)) return value;
  if (shape.kind === "struct" && shape.atomic) return withAllNulls(shape, value);
  if (shape.kind !== "struct" || !isAffected(shape.type)) return value;
  const members = Object.entries(value).map(([name, inner]) => {
    const member = memberShape(shape, name);
    return [name, member ? withAtomicNulls(member, inner) : inner];
  });
  return Object.fromEntries(members);
}
