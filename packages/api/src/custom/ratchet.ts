/** Ratcheting (KEP-4008): errors in stored objects do not block updates that leave the wrong fields as they are. */
import { jsonEqual } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";
import type { JsonSchema } from "./structural.ts";

/** Returns an object's own member, so that names such as "constructor" are like all others. */
export const ownMember = (value: unknown, name: string): unknown =>
  isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;

/** Returns the schema of an object's member, or undefined if there is none. */
export function memberSchema({ properties, additionalProperties }: JsonSchema, name: string): JsonSchema | undefined {
  const member = ownMember(properties, name) ?? additionalProperties;
  return isObject(member) ? member : undefined;
}

/** Finds the previous version of an item. Only items of lists of type map have one. They are found by their keys. */
export function oldItem(list: JsonSchema, item: unknown, old: unknown): unknown {
  if (list["x-kubernetes-list-type"] !== "map" || !isObject(item) || !Array.isArray(old)) return undefined;
  const keys: string[] = list["x-kubernetes-list-map-keys"] ?? [];
  return old.find((other) => isObject(other) && keys.every((key) => jsonEqual(other[key], item[key])));
}

/** Returns whether an update leaves a value as it was. The order of the items in lists of type map doesn't count. */
export function isUnchanged(schema: JsonSchema | undefined, value: unknown, old: unknown): boolean {
  if (old === undefined) return false;
  if (schema && isObject(value) && isObject(old)) {
    const names = Object.keys(value);
    const isSame = (name: string) => isUnchanged(memberSchema(schema, name), value[name], ownMember(old, name));
    return names.length === Object.keys(old).length && names.every(isSame);
  }
  if (jsonEqual(value, old)) return true;
  if (!schema || !Array.isArray(value) || !Array.isArray(old)) return false;
  return value.length === old.length && value.every((item) => isUnchanged(schema["items"], item, oldItem(schema, item, old)));
}
