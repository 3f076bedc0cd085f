/**
 * Converts custom resource schemas for OpenAPI v2
 * (apiextensions-apiserver/pkg/controller/openapi/v2). Clients that validate against v2 reject
 * unlisted properties, and null for a typed value, so those constraints are dropped where they
 * would be wrong.
 */
type Json = Record<string, unknown>;

const PRESERVE = "x-kubernetes-preserve-unknown-fields";
const VERSION_KIND = "x-kubernetes-group-version-kind";
/** Keywords that v2 doesn't have. */
const JUNCTORS = ["allOf", "anyOf", "oneOf", "not"];

/**
 * Returns a new root schema. If the object preserves unknown fields, the schema lists no
 * properties, because kubectl would reject all others.
 */
export function rootForV2(schema: Json): Json {
  if (schema[PRESERVE] === true) return { type: "object", [VERSION_KIND]: schema[VERSION_KIND] };
  return forV2(schema);
}

function forV2(schema: Json): Json {
  // A reference to ObjectMeta. The author of a definition can't write references, so there is
  // nothing to change in it.
  if (isReference(schema)) return schema;
  const result: Json = { ...schema };
  for (const junctor of JUNCTORS) delete result[junctor];
  delete result["nullable"];
  const nullable = schema["nullable"] === true;
  const preserving = schema[PRESERVE] === true;
  if (nullable) delete result["type"];
  if (nullable || preserving) {
    delete result["items"];
    delete result["properties"];
  }
  if (preserving && result["type"] === "object") delete result["type"];
  if (result["type"] === "array" && result["items"] === undefined) delete result["type"];
  const required = requiredForV2(result);
  if (required.length > 0) {
    result["required"] = required;
  } else {
    delete result["required"];
  }
  return withChildren(result);
}

/** Returns the required properties except nullable ones, because v2 clients would reject null. */
function requiredForV2(schema: Json): string[] {
  const mayBeNull = (value: unknown) => isSchema(value) && value["nullable"] === true;
  if (mayBeNull(schema["additionalProperties"])) return [];
  const properties = (schema["properties"] ?? {}) as Json;
  return ((schema["required"] ?? []) as string[]).filter((name) => !mayBeNull(properties[name]));
}

function withChildren(schema: Json): Json {
  for (const key of ["items", "additionalProperties"]) {
    if (isSchema(schema[key])) schema[key] = forV2(schema[key]);
  }
  if (isSchema(schema["properties"])) {
    const properties = Object.entries(schema["properties"]);
    schema["properties"] = Object.fromEntries(
      properties.map(([name, value]) => [name, forV2(value as Json)]),
    );
  }
  return schema;
}

const isSchema = (value: unknown): value is Json =>
  typeof value === "object" && value !== null && !Array.isArray(value);

function isReference({ $ref, allOf }: Json): boolean {
  return (
    $ref !== undefined ||
    (Array.isArray(allOf) && allOf.length === 1 && allOf[0].$ref !== undefined)
  );
}
