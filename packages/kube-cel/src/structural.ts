/**
 * Turns structural schemas into CEL types, with the sizes that cost estimates need
 * (apiserver/pkg/cel: SchemaDeclType).
 */
import type { Structural } from "@flotilla/api";
import {
  atMost,
  BOOL,
  BYTES,
  type CelType,
  createListType,
  createMapType,
  DOUBLE,
  DURATION,
  DYN,
  type FieldType,
  INT,
  STRING,
  TIMESTAMP,
} from "@flotilla/cel";
import { escapedName, memberByName } from "./names.ts";
import { entriesMax, itemsMax, MAX_TEXT_SIZE, textSizeMax } from "./sizes.ts";

const STRING_FORMATS: Record<string, Parameters<typeof atMost>[0]> = {
  byte: BYTES,
  date: TIMESTAMP,
  "date-time": TIMESTAMP,
  duration: DURATION,
};

/** Caches the type of each schema, because every rule above a schema needs it. */
const typeCache = new WeakMap<Structural, CelType | undefined>();

/**
 * Returns a schema's type, or undefined if the schema says nothing about the value, so that rules
 * cannot use it.
 * @param resource whether the schema belongs to a whole resource, which has apiVersion, kind and
 *   metadata
 */
export function toCelType(schema: Structural, resource = false): CelType | undefined {
  if (resource) return makeType(schema, { resource: true });
  if (!typeCache.has(schema)) typeCache.set(schema, makeType(schema, { resource: false }));
  return typeCache.get(schema);
}

function makeType(schema: Structural, { resource }: { resource: boolean }): CelType | undefined {
  if (schema.intOrString) return atMost(DYN, textSizeMax(schema));
  const type = baseType(schema, resource);
  return schema.nullable && type?.kind === "simple" ? { ...type, nullable: true } : type;
}

function baseType(schema: Structural, resource: boolean): CelType | undefined {
  switch (schema.type) {
    case "object":
      return toObjectType(schema, resource);
    case "array": {
      const element = schema.items && toCelType(schema.items);
      return (
        element &&
        atMost(
          createListType(element, schema.listType === "set" || schema.listType === "map"),
          itemsMax(schema),
        )
      );
    }
    case "string":
      return atMost(
        STRING_FORMATS[schema.source["format"] as string] ?? STRING,
        textSizeMax(schema),
      );
    case "integer":
      return INT;
    case "number":
      return DOUBLE;
    case "boolean":
      return BOOL;
    default:
      return undefined;
  }
}

/** The type of strings without a limit of their own. */
const TEXT = atMost(STRING, MAX_TEXT_SIZE);
const METADATA: CelType = {
  kind: "object",
  name: "metadata",
  field: (name) =>
    name === "name" || name === "generateName" ? { type: TEXT, json: name } : undefined,
};
const RESOURCE_FIELDS: Record<string, FieldType> = {
  apiVersion: { type: TEXT, json: "apiVersion" },
  kind: { type: TEXT, json: "kind" },
  metadata: { type: METADATA, json: "metadata" },
};

/**
 * Returns whether a schema has all of RESOURCE_FIELDS itself. Only then its limits for them count.
 */
function describesResource({ properties }: Structural): boolean {
  const metadata = properties.get("metadata")?.properties;
  const texts = [
    properties.get("apiVersion"),
    properties.get("kind"),
    metadata?.get("name"),
    metadata?.get("generateName"),
  ];
  return texts.every((text) => text?.type === "string");
}

function toObjectType(schema: Structural, resource: boolean): CelType | undefined {
  if (typeof schema.additional === "object") {
    const value = toCelType(schema.additional);
    return value && atMost(createMapType(STRING, value), entriesMax(schema));
  }
  const fields = new Map<string, FieldType>();
  for (const [json, property] of schema.properties) {
    const name = escapedName(json);
    const type = toCelType(property);
    if (name !== undefined && type) fields.set(name, { type, json, nullIsAbsent: true });
  }
  if ((resource || schema.embedded) && !describesResource(schema)) {
    for (const [name, field] of Object.entries(RESOURCE_FIELDS)) fields.set(name, field);
  }
  return {
    kind: "object",
    name: "object",
    origin: schema,
    field: memberByName((name) => fields.get(name)),
  };
}
