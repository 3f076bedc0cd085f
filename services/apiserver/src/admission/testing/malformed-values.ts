/**
 * Generates objects with one malformed field. Every schema field gets the values that clients
 * commonly send by accident.
 */
import { isObject } from "@flotilla/api";
import {
  getStruct,
  isSchemaUnion,
  JSON_SCHEMA,
  type StructType,
} from "@flotilla/api/schema/schema.ts";

export type Path = readonly (string | number)[];

/** Values that a Helm template produces when a loop in it has no items. */
export const EMPTY_VALUES: readonly unknown[] = [[null], { k: null }, {}];
export const WRONG_VALUES: readonly unknown[] = [null, "x", 1, true, [], ...EMPTY_VALUES];

/**
 * Yields the paths of all fields, through the first item of lists and the key "k" of maps. Types in
 * `seen` are omitted.
 */
export function* fieldPaths(
  type: StructType,
  seen: Set<StructType>,
  path: Path = [],
): Generator<Path> {
  if (seen.has(type)) return;
  seen.add(type);
  for (const field of type.fields.values()) {
    const fieldPath = [...path, field.json];
    yield fieldPath;
    const inner = field.ref ?? (isSchemaUnion(field.scalar) ? JSON_SCHEMA : undefined);
    if (inner === undefined) continue;
    const step: Path = { one: [], list: [0], map: ["k"], "map-of-lists": ["k", 0] }[
      field.container
    ];
    yield* fieldPaths(getStruct(inner), seen, [...fieldPath, ...step]);
  }
}

/**
 * Returns a copy of `base` with the value at the path. Parts of `base` that don't fit the path are
 * replaced.
 */
export function withValueAt(base: unknown, [step, ...rest]: Path, value: unknown): unknown {
  if (step === undefined) return value;
  if (typeof step === "number") {
    const list = Array.isArray(base) ? [...base] : [];
    list[step] = withValueAt(list[step], rest, value);
    return list;
  }
  return {
    ...(isObject(base) ? base : {}),
    [step]: withValueAt(isObject(base) ? base[step] : undefined, rest, value),
  };
}
