/**
 * Validation ratcheting (KEP-4008): errors in a stored object don't block updates that leave the
 * invalid fields unchanged.
 */
import { jsonEqual } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";
import type { JsonSchema } from "./structural.ts";

/**
 * Returns an own property, so that names such as "constructor" aren't looked up on the prototype.
 */
export const getOwn = (value: unknown, name: string): unknown =>
  isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;

/** Returns the schema of an object's member, or undefined if there is none. */
export function memberSchema(
  { properties, additionalProperties }: JsonSchema,
  name: string,
): JsonSchema | undefined {
  const member = getOwn(properties, name) ?? additionalProperties;
  return isObject(member) ? member : undefined;
}

/**
 * Returns a function that finds the previous version of an item. Only items of lists of type map
 * have one. They are found by their keys, and the first one counts if several have the same keys.
 */
export function oldItems(list: JsonSchema, old: unknown): (item: unknown) => unknown {
  if (list["x-kubernetes-list-type"] !== "map" || !Array.isArray(old)) return () => undefined;
  const keys: string[] = list["x-kubernetes-list-map-keys"] ?? [];
  const getKey = (item: unknown) => JSON.stringify(keys.map((key) => getOwn(item, key)));
  const byKey = new Map(
    old
      .filter(isObject)
      .reverse()
      .map((item) => [getKey(item), item]),
  );
  return (item) => (isObject(item) ? byKey.get(getKey(item)) : undefined);
}

/**
 * Returns whether an update leaves a value as it was. The order of the items in lists of type map
 * doesn't count. As in upstream, an object with a member that its schema doesn't describe always
 * counts as changed. So does every whole resource, because of its metadata.
 */
export function isUnchanged(schema: JsonSchema | undefined, value: unknown, old: unknown): boolean {
  if (!schema || old === undefined) return false;
  if (isObject(value) && isObject(old)) {
    const names = Object.keys(value);
    const isSame = (name: string) =>
      isUnchanged(memberSchema(schema, name), value[name], getOwn(old, name));
    return names.length === Object.keys(old).length && names.every(isSame);
  }
  if (schema["x-kubernetes-list-type"] !== "map" || !Array.isArray(value) || !Array.isArray(old)) {
    return jsonEqual(value, old);
  }
  const oldItem = oldItems(schema, old);
  return (
    value.length === old.length &&
    value.every((item) => isUnchanged(schema["items"], item, oldItem(item)))
  );
}
