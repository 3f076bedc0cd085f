/** What Go writes for fields that have never been set. */
import { emptyStruct, isObject } from "./conform.ts";
import { type Field, getStruct, getZero, type StructType } from "./schema.ts";

export function unsetValue(field: Field): unknown {
  const one = field.container === "one";
  if (field.pointer) return field.omitEmpty ? undefined : null;
  if (one && field.ref !== undefined) return emptyStruct(getStruct(field.ref));
  // Quantities and times are structs in Go, which omitempty doesn't omit. Only creationTimestamp
  // has omitzero.
  const isStruct =
    one &&
    ["quantity", "time", "microtime"].includes(field.scalar ?? "") &&
    field.json !== "creationTimestamp";
  if (field.omitEmpty && !isStruct) return undefined;
  return (one ? getZero(field) : undefined) ?? null;
}

/**
 * The members of a type that Go writes as null while they are unset, and those whose own members
 * may be such.
 */
interface Nullable {
  readonly names: readonly string[];
  readonly inner: readonly Field[];
}

const nullables = new WeakMap<StructType, Nullable>();

function getNullableFields(type: StructType): Nullable {
  let known = nullables.get(type);
  if (!known) {
    const fields = [...type.fields.values()];
    const names = fields.filter((field) => unsetValue(field) === null).map(({ json }) => json);
    // While a recursive type is being examined, assume that it has such fields.
    nullables.set(type, { names, inner: fields });
    const hasNulls = (field: Field): boolean => {
      if (field.ref === undefined) return false;
      const { names, inner } = getNullableFields(getStruct(field.ref));
      return names.length > 0 || inner.length > 0;
    };
    known = { names, inner: fields.filter(hasNulls) };
    nullables.set(type, known);
  }
  return known;
}

/**
 * Adds the members that Go writes as null while they are unset, also to all inner objects.
 * @param emptyToo whether empty lists become null, too, as they do by being stored
 */
export function addNulls(type: StructType, tree: Record<string, unknown>, emptyToo = true): void {
  const { names, inner } = getNullableFields(type);
  for (const { json, container, ref } of inner) {
    const value = tree[json];
    if (typeof value !== "object" || value === null || ref === undefined) continue;
    const struct = getStruct(ref);
    for (const one of container === "one" ? [value] : Object.values(value)) {
      if (isObject(one)) addNulls(struct, one, emptyToo);
    }
  }
  for (const name of names) {
    const value = tree[name];
    if (value === undefined || (emptyToo && Array.isArray(value) && value.length === 0)) {
      tree[name] = null;
    }
  }
}

/** Returns the names of the members that Go writes as null while they are unset. */
export const unsetNulls = (type: StructType): readonly string[] => getNullableFields(type).names;

/** Removes nulls and empty lists, which an update may leave out. */
export function dropUnset(type: StructType, tree: Record<string, unknown>): void {
  for (const name in tree) {
    const value = tree[name];
    const field = typeof value === "object" ? type.fields.get(name) : undefined;
    if (field === undefined) continue;
    if (
      value === null ||
      (field.container === "list" && Array.isArray(value) && value.length === 0)
    ) {
      delete tree[name];
    } else if (field.ref !== undefined && typeof value === "object") {
      const inner = getStruct(field.ref);
      for (const one of field.container === "one" ? [value] : Object.values(value)) {
        if (isObject(one)) dropUnset(inner, one);
      }
    }
  }
}
