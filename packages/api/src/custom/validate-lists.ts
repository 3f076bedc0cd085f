/**
 * Validates x-kubernetes-list-type and x-kubernetes-map-type, which apply, ratcheting and CEL rules
 * use to identify list items.
 */

import type { FieldErrors } from "../field-error.ts";
import { internalItems } from "../internal/form.ts";
import { asSent } from "../schema/as-sent.ts";
import { isObject } from "../schema/conform.ts";
import { repeatedIndexes } from "../validation/repeats.ts";
import type { JsonSchema } from "./structural.ts";

const LIST_TYPES = ["atomic", "set", "map"];
const MAP_TYPES = ["atomic", "granular"];
const KEYS = "x-kubernetes-list-map-keys";

export function validateListTypes(schema: JsonSchema, path: string, errors: FieldErrors): void {
  const { "x-kubernetes-list-type": listType, "x-kubernetes-map-type": mapType, items } = schema;
  const keys: string[] = schema[KEYS] ?? [];
  if (mapType !== undefined) {
    mustBe("object", "x-kubernetes-map-type is specified", schema, path, errors);
    if (!MAP_TYPES.includes(mapType)) {
      errors.notSupported(`${path}.x-kubernetes-map-type`, mapType, MAP_TYPES);
    }
  }
  if (listType !== undefined) {
    const isArray = mustBe("array", "x-kubernetes-list-type is specified", schema, path, errors);
    if (isArray && listType === "set" && isObject(items)) {
      validateAtomicItems(items, `${path}.items`, errors);
    }
    if (!LIST_TYPES.includes(listType)) {
      errors.notSupported(`${path}.x-kubernetes-list-type`, listType, LIST_TYPES);
    }
  }
  if (keys.length > 0 && listType !== "map") {
    const why = `must be map if ${KEYS} is non-empty`;
    if (listType === undefined) {
      errors.required(`${path}.x-kubernetes-list-type`, why);
    } else {
      errors.invalid(`${path}.x-kubernetes-list-type`, listType, why);
    }
  }
  if (listType === "map") validateKeys(keys, items ?? asSent(schema, "items"), path, errors);
  if ((listType === "map" || listType === "set") && isObject(items)) {
    validateNotNullable(listType, keys, items, `${path}.items`, errors);
  }
}

function mustBe(
  type: string,
  condition: string,
  schema: JsonSchema,
  path: string,
  errors: FieldErrors,
): boolean {
  if (schema["type"] === type) return true;
  const why = `must be ${type} if ${condition}`;
  if (schema["type"]) {
    errors.invalid(`${path}.type`, schema["type"], why);
  } else {
    errors.required(`${path}.type`, why);
  }
  return false;
}

/** Checks that the items of a set are atomic, because they are compared as a whole. */
function validateAtomicItems(items: JsonSchema, path: string, errors: FieldErrors): void {
  const why = "must be atomic as item of a list with x-kubernetes-list-type=set";
  const { type, "x-kubernetes-list-type": listType, "x-kubernetes-map-type": mapType } = items;
  if (type === "array" && listType !== undefined && listType !== "atomic") {
    errors.invalid(`${path}.x-kubernetes-list-type`, listType, why);
  }
  // Upstream's message shows the list type here, too.
  if (type === "object" && mapType !== "atomic") {
    errors.invalid(`${path}.x-kubernetes-map-type`, listType, why);
  }
}

/**
 * Validates the keys of a list map. The keys of a list map must be scalars that every item has, so
 * that they identify the items.
 */
function validateKeys(
  keys: readonly string[],
  items: unknown,
  path: string,
  errors: FieldErrors,
): void {
  if (keys.length === 0) {
    errors.required(`${path}.${KEYS}`, "must not be empty if x-kubernetes-list-type is map");
  }
  if (items === undefined) {
    return errors.required(`${path}.items`, "must have a schema if x-kubernetes-list-type is map");
  }
  if (!isObject(items)) {
    return errors.invalid(
      `${path}.items`,
      internalItems(items),
      "must only have a single schema if x-kubernetes-list-type is map",
    );
  }

  const { type, properties = {} } = items as JsonSchema;
  if (type !== "object") {
    return errors.invalid(
      `${path}.items.type`,
      type ?? "",
      "must be object if parent array's x-kubernetes-list-type is map",
    );
  }

  const repeated = repeatedIndexes(keys);
  for (const [index, key] of keys.entries()) {
    const inner = Object.hasOwn(properties, key) ? properties[key].type : undefined;
    if (!Object.hasOwn(properties, key)) {
      errors.invalid(`${path}.${KEYS}`, keys, "entries must all be names of item properties");
    } else if (inner === "object" || inner === "array") {
      errors.invalid(
        `${path}.items.properties[${key}].type`,
        type,
        "must be a scalar type if parent array's x-kubernetes-list-type is map",
      );
    }
    if (repeated.has(index)) {
      errors.invalid(`${path}.${KEYS}`, keys, "must not contain duplicate entries");
    }
  }
}

/** Checks that items and their keys always have a value. */
function validateNotNullable(
  listType: string,
  keys: readonly string[],
  items: JsonSchema,
  path: string,
  errors: FieldErrors,
): void {
  const { nullable, properties = {}, required = [] } = items;
  if (nullable) {
    errors.forbidden(
      `${path}.nullable`,
      `cannot be nullable when x-kubernetes-list-type is ${listType}`,
    );
  }
  if (listType !== "map") return;
  const requiredNames = new Set(required);
  for (const key of keys) {
    if (!Object.hasOwn(properties, key)) continue;
    const at = `${path}.properties[${key}]`;
    if (properties[key].default === undefined && !requiredNames.has(key)) {
      errors.required(
        `${at}.default`,
        `this property is in ${KEYS}, so it must have a default or be a required property`,
      );
    }
    if (properties[key].nullable) {
      errors.forbidden(`${at}.nullable`, `this property is in ${KEYS}, so it cannot be nullable`);
    }
  }
}
