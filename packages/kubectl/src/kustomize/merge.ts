/**
 * Merges patches as kustomize does. The API server differs: it appends new list items after the
 * existing ones.
 */

import { isObject, jsonEqual } from "@flotilla/api";
import { type Field, findStruct, type StructType } from "@flotilla/api/schema/schema.ts";
import { CommandError } from "../errors.ts";

type Obj = Record<string, unknown>;
const DIRECTIVE = "$patch";

const withoutDirective = ({ [DIRECTIVE]: _, ...rest }: Obj): Obj => rest;

const withoutNulls = (items: unknown[]): unknown[] => items.filter((item) => item !== null);

/**
 * Returns the result of a strategic merge patch, without changing `live`.
 * @returns undefined if the patch deletes the object
 */
export function mergePatch(type: StructType | undefined, live: Obj, patch: Obj): Obj | undefined {
  if (patch[DIRECTIVE] === "delete") return undefined;
  if (patch[DIRECTIVE] === "replace") return withoutDirective(patch);
  const result = { ...live };
  for (const [name, value] of Object.entries(withoutDirective(patch))) {
    const now = mergedMember(type?.fields.get(name), live[name], value);
    if (now === undefined) {
      delete result[name];
    } else {
      result[name] = now;
    }
  }
  return result;
}

function mergedMember(field: Field | undefined, live: unknown, value: unknown): unknown {
  if (value === null) return undefined;
  if (isObject(value)) {
    const inner =
      field?.container === "one" && field.ref !== undefined ? findStruct(field.ref) : undefined;
    return mergePatch(inner, isObject(live) ? live : {}, value);
  }
  if (!Array.isArray(value) || !Array.isArray(live) || !field?.patchStrategies.includes("merge")) {
    return value;
  }
  return mergedList(field, withoutNulls(live), withoutNulls(value));
}

function mergedList(field: Field, live: readonly unknown[], patch: readonly unknown[]): unknown[] {
  const key = field.patchMergeKey;
  if (key === undefined || field.ref === undefined) {
    return [...live, ...patch.filter((item) => !live.some((other) => jsonEqual(other, item)))];
  }
  const type = findStruct(field.ref);
  if (![...live, ...patch].every(isObject)) {
    throw new CommandError(`can't merge ${field.json}: its items must be objects`);
  }
  if ((patch as Obj[]).some((item) => item[DIRECTIVE] === "replace")) {
    return patch.filter((item) => isObject(item) && item[DIRECTIVE] !== "replace");
  }
  /** Secondary keys, such as a port's protocol, must match too if both items have them. */
  const keys = [key, ...field.listMapKeys.filter((other) => other !== key)];
  const isSame = (one: Obj, other: Obj) =>
    keys.every(
      (name) => one[name] === other[name] || (name !== key && !(name in one && name in other)),
    );
  const left = [...live] as Obj[];
  const first = (patch as Obj[]).flatMap((item) => {
    const at = left.findIndex((other) => isSame(other, item));
    const [old = {}] = at < 0 ? [] : left.splice(at, 1);
    return mergePatch(type, old, item) ?? [];
  });
  return [...first, ...left];
}
