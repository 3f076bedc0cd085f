/**
 * Lets the schema of a configuration file contain types of the Kubernetes API, such as a container,
 * without repeating their fields.
 */
import { isObject } from "../schema/conform.ts";
import { type Field, getStruct, type Scalar, type StructType } from "../schema/schema.ts";
import type { JsonSchema } from "./structural.ts";

/**
 * A symbol, so that it isn't serialized if the schema is also part of a CustomResourceDefinition.
 */
const TYPE_NAME = Symbol("built-in type");
const PRESERVE = "x-kubernetes-preserve-unknown-fields";

/**
 * Returns the schema of a built-in type. `readConfigFile` checks the names and types of its fields,
 * and the API server checks their values once they are used. In a CustomResourceDefinition, it
 * accepts any object.
 * @param name such as "core/v1.Container"
 */
export const builtInType = (name: string): JsonSchema => ({
  type: "object",
  [PRESERVE]: true,
  [TYPE_NAME]: name,
});

/** Returns a copy in which each `builtInType` has all its fields. */
export function expandBuiltInTypes(schema: JsonSchema): JsonSchema {
  const name: unknown = Reflect.get(schema, TYPE_NAME);
  if (typeof name !== "string") return mapMembers(schema, expandBuiltInTypes);
  const { [PRESERVE]: _, ...own } = schema;
  return { ...own, ...structSchema(getStruct(name)) };
}

/**
 * Returns a copy in which the schemas of the properties, map values and list items are replaced.
 */
export function mapMembers(
  schema: JsonSchema,
  replace: (member: JsonSchema) => JsonSchema,
): JsonSchema {
  const result = { ...schema };
  for (const key of ["items", "additionalProperties"]) {
    if (isObject(schema[key])) result[key] = replace(schema[key]);
  }
  const properties: Record<string, JsonSchema> | undefined = schema["properties"];
  if (properties) {
    result["properties"] = Object.fromEntries(
      Object.entries(properties).map(([name, member]) => [name, replace(member)]),
    );
  }
  return result;
}

/** The scalars that are missing here can have several JSON types. */
const JSON_TYPES: Partial<Record<Scalar, string>> = {
  string: "string",
  bytes: "string",
  time: "string",
  microtime: "string",
  duration: "string",
  bool: "boolean",
  int32: "integer",
  int64: "integer",
  float64: "number",
};

const structSchema = ({ fields }: StructType): JsonSchema => ({
  type: "object",
  properties: Object.fromEntries([...fields].map(([name, field]) => [name, fieldSchema(field)])),
});

function fieldSchema(field: Field): JsonSchema {
  const element = elementSchema(field);
  switch (field.container) {
    case "one":
      return element;
    case "list":
      return { type: "array", items: element };
    case "map":
      return { type: "object", additionalProperties: element };
    case "map-of-lists":
      return { type: "object", additionalProperties: { type: "array", items: element } };
  }
}

function elementSchema({ ref, scalar }: Field): JsonSchema {
  if (ref !== undefined) return structSchema(getStruct(ref));
  const type = scalar && JSON_TYPES[scalar];
  return type ? { type } : { [PRESERVE]: true };
}
