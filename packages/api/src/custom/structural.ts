/**
 * Structural schemas (KEP-1979, "vanilla OpenAPI subset: structural schema"). The OpenAPI v3 schema
 * of a CustomResourceDefinition is read into this form once. Pruning, defaulting, validation and
 * server-side apply all use it.
 */
import { isObject } from "../schema/conform.ts";

/** A schema (JSONSchemaProps) as it is written in a CustomResourceDefinition. */
// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
export type JsonSchema = Record<string, any>;

export interface Rule {
  rule: string;
  message?: string;
  messageExpression?: string;
  reason?: string;
  fieldPath?: string;
  optionalOldSelf?: boolean;
}

export interface Structural {
  readonly type: string;
  readonly properties: ReadonlyMap<string, Structural>;
  /** The schema of members that are not in `properties`. True allows any value. */
  readonly additional: Structural | boolean | undefined;
  readonly items: Structural | undefined;
  readonly nullable: boolean;
  /** Whether pruning keeps members that are not in the schema. */
  readonly preserve: boolean;
  readonly embedded: boolean;
  readonly intOrString: boolean;
  readonly defaultValue: unknown;
  readonly listType: "atomic" | "set" | "map" | undefined;
  readonly mapKeys: readonly string[];
  readonly mapType: "granular" | "atomic" | undefined;
  readonly rules: readonly Rule[];
  /** Whether this schema or any schema inside it has a default. */
  readonly hasDefaults: boolean;
  readonly source: JsonSchema;
}

const NONE: ReadonlyMap<string, Structural> = new Map();

export function buildStructural(source: JsonSchema): Structural {
  const properties = isObject(source["properties"])
    ? new Map(
        Object.entries(source["properties"]).map(([name, schema]) => [
          name,
          buildStructural(schema as JsonSchema),
        ]),
      )
    : NONE;

  const { additionalProperties } = source;
  const additional = isObject(additionalProperties)
    ? buildStructural(additionalProperties)
    : (additionalProperties as boolean | undefined);
  const items = isObject(source["items"]) ? buildStructural(source["items"]) : undefined;
  const inner = [
    ...properties.values(),
    ...(typeof additional === "object" ? [additional] : []),
    ...(items ? [items] : []),
  ];

  return {
    type: source["type"] ?? "",
    properties,
    additional,
    items,
    nullable: source["nullable"] === true,
    preserve: source["x-kubernetes-preserve-unknown-fields"] === true,
    embedded: source["x-kubernetes-embedded-resource"] === true,
    intOrString: source["x-kubernetes-int-or-string"] === true,
    // A default of null means that there is no default.
    defaultValue: source["default"] ?? undefined,
    listType: source["x-kubernetes-list-type"],
    mapKeys: source["x-kubernetes-list-map-keys"] ?? [],
    mapType: source["x-kubernetes-map-type"],
    rules: source["x-kubernetes-validations"] ?? [],
    hasDefaults:
      (source["default"] ?? undefined) !== undefined ||
      inner.some(({ hasDefaults }) => hasDefaults),
    source,
  };
}

/** Returns the schema of an object's member, or undefined if there is none. */
export function getMember(schema: Structural, name: string): Structural | undefined {
  const property = schema.properties.get(name);
  if (property) return property;
  return typeof schema.additional === "object" ? schema.additional : undefined;
}

/**
 * Returns the path of a member as upstream's messages about structure print it: members of maps are
 * in brackets.
 */
export function memberPath(schema: Structural, path: string, name: string): string {
  if (!schema.properties.has(name)) return `${path}[${name}]`;
  return path === "" ? name : `${path}.${name}`;
}

/** Yields a schema's direct subschemas. */
export function* innerSchemas(schema: JsonSchema): Generator<JsonSchema> {
  for (const key of ["items", "additionalProperties", "not"]) {
    if (isObject(schema[key])) yield schema[key];
  }
  for (const key of ["allOf", "anyOf", "oneOf"]) yield* (schema[key] ?? []) as JsonSchema[];
  yield* Object.values((schema["properties"] ?? {}) as Record<string, JsonSchema>);
}
