/** Validates that lists with x-kubernetes-list-type set or map have no duplicates. */
import type { FieldErrors } from "../field-error.ts";
import { isObject } from "../schema/conform.ts";
import { getMember, memberPath, type Structural } from "./structural.ts";

export function validateLists(
  schema: Structural,
  value: unknown,
  path: string,
  errors: FieldErrors,
): void {
  if (Array.isArray(value)) {
    uniqueItems(schema, value, path, errors);
    if (schema.items) {
      for (const [index, item] of value.entries()) {
        validateLists(schema.items, item, `${path}[${index}]`, errors);
      }
    }
  } else if (isObject(value)) {
    for (const name of Object.keys(value)) {
      const member = getMember(schema, name);
      if (member) validateLists(member, value[name], memberPath(schema, path, name), errors);
    }
  }
}

function uniqueItems(
  { listType, mapKeys }: Structural,
  items: readonly unknown[],
  path: string,
  errors: FieldErrors,
): void {
  if (listType !== "set" && listType !== "map") return;
  const nonObject =
    listType === "map" ? items.findIndex((item) => item !== null && !isObject(item)) : -1;
  if (nonObject >= 0) {
    return errors.invalid(
      `${path}[${nonObject}]`,
      items[nonObject],
      "must be an object for an array of list-type map",
    );
  }
  const seen = new Set<string>();
  const reported = new Set<string>();
  for (const [index, item] of items.entries()) {
    const identity = listType === "set" ? item : pickKeys(item, mapKeys);
    const text = canonical(identity);
    if (seen.has(text) && !reported.has(text)) {
      reported.add(text);
      errors.duplicate(`${path}[${index}]`, identity);
    }
    seen.add(text);
  }
}

function pickKeys(item: unknown, keys: readonly string[]): Record<string, unknown> {
  return Object.fromEntries(
    keys
      .map((key) => [key, isObject(item) ? item[key] : undefined])
      .filter(([, value]) => value !== undefined),
  );
}

/** Returns a string that is the same for equal values, regardless of key order. */
function canonical(value: unknown): string {
  return JSON.stringify(value, (_, inner) =>
    isObject(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
      : inner,
  );
}
