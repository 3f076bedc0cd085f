/**
 * Checks that a schema is structural (KEP-1979): it specifies every field and its type. Subschemas
 * of allOf, anyOf, oneOf and not may only contain value validations, and only for fields that are
 * defined outside them.
 */
import { FieldErrors } from "../field-error.ts";
import { jsonEqual } from "../json-equal.ts";
import { hasSentEmpty } from "../schema/as-sent.ts";
import { isObject } from "../schema/conform.ts";
import { getOwn } from "./ratchet.ts";
import { compilePattern } from "./regex.ts";
import { innerSchemas, type JsonSchema } from "./structural.ts";
import { spendTime } from "./time-slice.ts";

/** The time that all checks together need for one node of a schema. */
const SCHEMA_MICROSECONDS = 20;

type Level = "root" | "item" | "field";
const WITHOUT_TYPE: Record<Level, string> = {
  root: "must not be empty at the root",
  item: "must not be empty for specified array items",
  field: "must not be empty for specified object fields",
};
const EMBEDDED = "x-kubernetes-embedded-resource";
const PRESERVE = "x-kubernetes-preserve-unknown-fields";
const INT_OR_STRING = "x-kubernetes-int-or-string";
const JUNCTORS = ["allOf", "anyOf", "oneOf"] as const;
/**
 * Keywords that define fields, with the value that they must have inside allOf, anyOf, oneOf and
 * not.
 */
const FORBIDDEN_IN_JUNCTORS: Record<string, "empty" | "undefined" | "false"> = {
  type: "empty",
  default: "undefined",
  title: "empty",
  description: "empty",
  nullable: "false",
  [PRESERVE]: "false",
  [EMBEDDED]: "false",
  [INT_OR_STRING]: "false",
  "x-kubernetes-list-map-keys": "empty",
  "x-kubernetes-list-type": "undefined",
  "x-kubernetes-map-type": "undefined",
  "x-kubernetes-validations": "empty",
};
/**
 * Older generators write this next to x-kubernetes-int-or-string. It is the only type that may be
 * there.
 */
const INT_AND_STRING = [{ type: "integer" }, { type: "string" }];
/**
 * With any of these keywords upstream considers it a different schema, even if the keyword is
 * empty.
 */
const COUNTS_EMPTY = [
  "required",
  "properties",
  "x-kubernetes-list-map-keys",
  "x-kubernetes-validations",
];

const isIntAndString = (anyOf: JsonSchema[] | undefined): boolean =>
  jsonEqual(anyOf, INT_AND_STRING) &&
  !anyOf?.some((one) => COUNTS_EMPTY.some((key) => hasSentEmpty(one, key)));

const isEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === "" ||
  value === false ||
  (Array.isArray(value) && value.length === 0);
/** Returns whether a schema uses a keyword. For some keywords, even an empty string counts. */
const usesKeyword = (schema: JsonSchema, key: string): boolean =>
  FORBIDDEN_IN_JUNCTORS[key] === "undefined" ? schema[key] !== undefined : !isEmpty(schema[key]);

/** Adds the errors sorted by message, as upstream does. */
export function validateStructural(schema: JsonSchema, path: string, errors: FieldErrors): void {
  const found = new FieldErrors();
  definitions(schema, "root", path, found);
  hasDefinitions(schema, schema, path, path, found);
  const getText = (error: { field: string; message: string }) => `${error.field}: ${error.message}`;
  errors.append(found.list.sort((a, b) => (getText(a) < getText(b) ? -1 : 1)));
}

/** Checks a schema that defines fields, and the schemas of its fields and items. */
function definitions(schema: JsonSchema, level: Level, path: string, errors: FieldErrors): void {
  spendTime(SCHEMA_MICROSECONDS);
  const { type = "", items, additionalProperties } = schema;
  const properties: Record<string, JsonSchema> = schema["properties"] ?? {};

  if (type === "array" && items === undefined) {
    errors.required(`${path}.items`, "must be specified");
  }
  if (isObject(items)) definitions(items, "item", `${path}.items`, errors);
  for (const [name, property] of Object.entries(properties)) {
    definitions(property, "field", `${path}.properties[${name}]`, errors);
  }
  if (additionalProperties !== undefined && level === "root") {
    errors.forbidden(`${path}.additionalProperties`, "must not be used at the root");
  }
  if (isObject(additionalProperties)) {
    definitions(additionalProperties, "field", `${path}.additionalProperties`, errors);
  }

  values(schema, path, errors, {
    skipsAnyOf: isIntAndString(schema["anyOf"]),
    skipsFirst: isIntAndString(schema["allOf"]?.[0]?.anyOf),
  });

  if (level === "root" && type !== "" && type !== "object") {
    errors.invalid(`${path}.type`, type, "must be object at the root");
  }
  if (schema[EMBEDDED]) {
    validateEmbeddedResource(schema, path, errors);
  } else if (type === "" && !schema[INT_OR_STRING] && !schema[PRESERVE]) {
    errors.required(`${path}.type`, WITHOUT_TYPE[level]);
  }
  if (schema[INT_OR_STRING]) {
    for (const key of [PRESERVE, EMBEDDED]) {
      if (schema[key]) {
        errors.invalid(`${path}.${key}`, true, `must be false if ${INT_OR_STRING} is true`);
      }
    }
  }
  if (level === "root" || schema[EMBEDDED]) typeAndMetadata(properties, path, errors);
  if (level === "root" && properties["metadata"] && !isPlainMetadata(properties["metadata"])) {
    errors.forbidden(
      `${path}.properties[metadata]`,
      "must not specify anything other than name and generateName, but metadata is implicitly specified",
    );
  }
}

/** Validates the schema of an embedded resource. */
function validateEmbeddedResource(schema: JsonSchema, path: string, errors: FieldErrors): void {
  const { type = "", additionalProperties, properties = {} } = schema;
  const why = `must be object if ${EMBEDDED} is true`;
  if (type === "") {
    errors.required(`${path}.type`, why);
  } else if (type !== "object") {
    errors.invalid(`${path}.type`, type, why);
  }
  if (additionalProperties !== undefined) {
    errors.forbidden(`${path}.additionalProperties`, `must not be used if ${EMBEDDED} is set`);
  }
  if (!schema[PRESERVE] && Object.keys(properties).length === 0) {
    errors.required(
      `${path}.properties`,
      `must not be empty if ${EMBEDDED} is true without ${PRESERVE}`,
    );
  }
}

function typeAndMetadata(
  properties: Record<string, JsonSchema>,
  path: string,
  errors: FieldErrors,
): void {
  for (const [name, expected] of Object.entries({
    kind: "string",
    apiVersion: "string",
    metadata: "object",
  })) {
    const property = properties[name];
    if (property && property["type"] !== expected) {
      errors.invalid(
        `${path}.properties[${name}].type`,
        property["type"] ?? "",
        `must be ${expected}`,
      );
    }
  }
}

function isPlainMetadata(schema: JsonSchema): boolean {
  const { type: _, default: __, properties = {}, ...rest } = schema;
  if (COUNTS_EMPTY.some((key) => key !== "properties" && hasSentEmpty(schema, key))) return false;
  if (rest["additionalProperties"] !== undefined || rest["example"] !== undefined) return false;
  const names = Object.keys(properties as object);
  return (
    names.every((name) => name === "name" || name === "generateName") &&
    !Object.keys(rest).some((key) => usesKeyword(rest, key))
  );
}

/**
 * Checks a schema's value validations.
 * @param skipsAnyOf whether anyOf is just the int-or-string pattern
 * @param skipsFirst the same for the anyOf in the first item of allOf
 */
function values(
  schema: JsonSchema,
  path: string,
  errors: FieldErrors,
  { skipsAnyOf, skipsFirst }: { skipsAnyOf: boolean; skipsFirst: boolean },
): void {
  for (const key of JUNCTORS) {
    if (key === "anyOf" && skipsAnyOf) continue;
    for (const [index, subschema] of ((schema[key] ?? []) as JsonSchema[]).entries()) {
      onlyValues(subschema, `${path}.${key}[${index}]`, errors, {
        skipsAnyOf: skipsFirst && key === "allOf" && index === 0,
      });
    }
  }
  if (isObject(schema["not"])) onlyValues(schema["not"], `${path}.not`, errors);
  const { pattern } = schema;
  if (!pattern) return;
  try {
    compilePattern(pattern);
  } catch (error) {
    errors.invalid(
      `${path}.pattern`,
      pattern,
      `must be a valid regular expression, but isn't: ${(error as Error).message}`,
    );
  }
}

/** Checks a schema inside allOf, anyOf, oneOf or not. */
function onlyValues(
  subschema: JsonSchema,
  path: string,
  errors: FieldErrors,
  { skipsAnyOf = false } = {},
): void {
  const { items, additionalProperties } = subschema;
  const properties: Record<string, JsonSchema> = subschema["properties"] ?? {};
  values(subschema, path, errors, { skipsAnyOf, skipsFirst: false });
  if (isObject(items)) onlyValues(items, `${path}.items`, errors);
  for (const [name, property] of Object.entries(properties)) {
    onlyValues(property, `${path}.properties[${name}]`, errors);
  }
  if (additionalProperties !== undefined && additionalProperties !== false) {
    errors.forbidden(`${path}.additionalProperties`, "must be undefined to be structural");
  }
  for (const [key, instead] of Object.entries(FORBIDDEN_IN_JUNCTORS)) {
    if (usesKeyword(subschema, key)) {
      errors.forbidden(`${path}.${key}`, `must be ${instead} to be structural`);
    }
  }
  if (properties["metadata"]) {
    errors.forbidden(`${path}.properties[metadata]`, "must not be specified in a nested context");
  }
}

/**
 * Checks that `schema` defines every field that the junctors of `subschema` refer to. Upstream only
 * checks the junctors at the root.
 * @param path of `schema`
 * @param at path of `subschema`
 */
function hasDefinitions(
  subschema: JsonSchema,
  schema: JsonSchema,
  path: string,
  at: string,
  errors: FieldErrors,
): void {
  for (const [inner, junctor] of junctorSchemas(subschema)) {
    isDefined(inner, schema, path, `${at}.${junctor}`, errors);
  }
}

function* junctorSchemas(subschema: JsonSchema): Generator<[JsonSchema, string]> {
  if (isObject(subschema["not"])) yield [subschema["not"], "not"];
  for (const key of JUNCTORS) {
    for (const [index, inner] of ((subschema[key] ?? []) as JsonSchema[]).entries()) {
      yield [inner, `${key}[${index}]`];
    }
  }
}

function isDefined(
  subschema: JsonSchema,
  schema: JsonSchema | undefined,
  path: string,
  at: string,
  errors: FieldErrors,
): void {
  if (schema === undefined) return errors.required(path, `because it is defined in ${at}`);
  hasDefinitions(subschema, schema, path, at, errors);
  const findItems = ({ items }: JsonSchema) => (isObject(items) ? items : undefined);
  const items = findItems(subschema);
  if (items) isDefined(items, findItems(schema), `${path}.items`, `${at}.items`, errors);
  for (const [name, property] of Object.entries(
    (subschema["properties"] ?? {}) as Record<string, JsonSchema>,
  )) {
    const key = `properties[${name}]`;
    isDefined(
      property,
      getOwn(schema["properties"], name) as JsonSchema | undefined,
      `${path}.${key}`,
      `${at}.${key}`,
      errors,
    );
  }
}

const UNSUPPORTED = [
  "id",
  "$schema",
  "$ref",
  "patternProperties",
  "dependencies",
  "additionalItems",
  "definitions",
];

/** Returns why the schema can't be read as a structural one at all, or undefined if it can. */
export function unsupportedSchemaError(schema: JsonSchema): string | undefined {
  const isBlank = (value: unknown) =>
    isEmpty(value) || (isObject(value) && Object.keys(value).length === 0);
  const keyword = UNSUPPORTED.find((key) =>
    key === "additionalItems" ? schema[key] !== undefined : !isBlank(schema[key]),
  );
  if (keyword) return `OpenAPIV3Schema '${keyword.replace("$s", "s")}' is not supported`;
  if (Array.isArray(schema["items"])) {
    return "OpenAPIV3Schema 'items' must be a schema, but is an array";
  }
  if (schema[PRESERVE] === false) return `internal error: '${PRESERVE}' must be true or undefined`;
  for (const inner of innerSchemas(schema)) {
    const problem = unsupportedSchemaError(inner);
    if (problem) return problem;
  }
  return undefined;
}
