/**
 * Checks how a schema uses the keywords of OpenAPI and the extensions of Kubernetes, also inside
 * allOf, anyOf, oneOf and not.
 */
import type { FieldErrors } from "../field-error.ts";
import { hasSentEmpty } from "../schema/as-sent.ts";
import { isObject } from "../schema/conform.ts";
import type { JsonSchema } from "./structural.ts";
import { validateListTypes } from "./validate-lists.ts";
import { validateRules } from "./validate-rules.ts";

const TYPES = ["array", "boolean", "integer", "number", "object", "string"];
/** Every object has these fields, whatever its schema says. */
const OBJECT_FIELDS = new Set(["metadata", "kind", "apiVersion"]);
const EMBEDDED = "x-kubernetes-embedded-resource";
/** Keywords that aren't supported, and whether they may be there if they are empty. */
const UNSUPPORTED: readonly [string, boolean][] = [
  ["id", true],
  ["additionalItems", false],
  ["patternProperties", true],
  ["definitions", true],
  ["dependencies", false],
  ["$ref", false],
];

interface SchemaContext {
  isRoot: boolean;
  /**
   * Whether the schema describes the metadata, kind or apiVersion of an object, or a part of it.
   */
  inMetadata: boolean;
  /** Why there must be no default, or undefined if there may be one. */
  noDefault: string | undefined;
}

export const ROOT: SchemaContext = { isRoot: true, inMetadata: false, noDefault: undefined };

export function validateKeywords(
  schema: JsonSchema,
  path: string,
  context: SchemaContext,
  errors: FieldErrors,
): void {
  const {
    properties = {},
    additionalProperties,
    "x-kubernetes-preserve-unknown-fields": preserve,
  } = schema;

  supported(schema, path, context, errors);
  if (schema["uniqueItems"]) {
    errors.forbidden(
      `${path}.uniqueItems`,
      "uniqueItems cannot be set to true since the runtime complexity becomes quadratic",
    );
  }
  if (
    Object.keys(properties).length > 0 &&
    additionalProperties !== undefined &&
    additionalProperties !== true
  ) {
    errors.forbidden(
      `${path}.additionalProperties`,
      "additionalProperties and properties are mutual exclusive",
    );
  }

  for (const [inner, name, where] of subschemas(schema, context)) {
    validateKeywords(inner, `${path}.${name}`, where, errors);
  }
  if (preserve === false) {
    errors.invalid(
      `${path}.x-kubernetes-preserve-unknown-fields`,
      false,
      "must be true or undefined",
    );
  }

  validateListTypes(schema, path, errors);
  validateRules(schema, path, errors);
}

function supported(
  schema: JsonSchema,
  path: string,
  { inMetadata, noDefault }: SchemaContext,
  errors: FieldErrors,
): void {
  const { type, items } = schema;
  if (type && !TYPES.includes(type)) errors.notSupported(`${path}.type`, type, TYPES);
  if (schema["default"] !== undefined && noDefault !== undefined) {
    errors.forbidden(`${path}.default`, `must not be set ${noDefault}`);
  }
  for (const [key, mayBeEmpty] of UNSUPPORTED) {
    const value = schema[key];
    const isEmpty = value === "" || (isObject(value) && Object.keys(value).length === 0);
    const isSet = value !== undefined || hasSentEmpty(schema, key);
    if (isSet && !(mayBeEmpty && (isEmpty || value === undefined))) {
      errors.forbidden(`${path}.${key}`, `${key} is not supported`);
    }
  }
  if (type === "null") {
    errors.forbidden(`${path}.type`, "type cannot be set to null, use nullable as an alternative");
  }
  if (Array.isArray(items)) {
    errors.forbidden(`${path}.items`, "items must be a schema object and not an array");
  }
  if (inMetadata && schema[EMBEDDED]) {
    errors.forbidden(`${path}.${EMBEDDED}`, "must not be used inside of resource meta");
  }
}

/** Yields a schema's subschemas with their names, in the order of upstream's errors. */
function* subschemas(
  schema: JsonSchema,
  context: SchemaContext,
): Generator<[JsonSchema, name: string, SchemaContext]> {
  const { additionalProperties, items } = schema;
  const nested = { ...context, isRoot: false };
  // A schema that is null counts as an empty one, as in Go.
  const entries = (key: string) =>
    Object.entries((schema[key] ?? {}) as Record<string, JsonSchema | null>).map(
      ([name, part]) => [name, part ?? {}] as const,
    );

  if (isObject(additionalProperties)) {
    const noDefault = "inside additionalProperties applying to object metadata";
    yield [
      additionalProperties,
      "additionalProperties",
      context.inMetadata ? { ...nested, noDefault } : nested,
    ];
  }
  for (const [name, property] of entries("properties")) {
    const isMetadata = (context.isRoot || schema[EMBEDDED]) && OBJECT_FIELDS.has(name);
    const noDefault = context.isRoot ? `in top-level ${name}` : nested.noDefault;
    yield [
      property,
      `properties[${name}]`,
      isMetadata ? { isRoot: false, inMetadata: true, noDefault } : nested,
    ];
  }

  if (isObject(schema["not"])) yield [schema["not"], "not", nested];
  for (const key of ["allOf", "oneOf", "anyOf"]) {
    for (const [index, part] of entries(key)) yield [part, `${key}[${index}]`, nested];
  }
  for (const [name, definition] of entries("definitions")) {
    yield [definition, `definitions[${name}]`, nested];
  }
  if (isObject(items)) {
    yield [items, "items", nested];
  } else {
    for (const [index, item] of entries("items")) yield [item, `items[${index}]`, nested];
  }
  for (const [name, dependency] of entries("dependencies")) {
    if (!Array.isArray(dependency)) yield [dependency, `dependencies[${name}]`, nested];
  }
}
