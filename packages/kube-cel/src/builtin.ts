/** Turns built-in kinds into CEL types, based on the same schemas as OpenAPI and validation. */
import {
  type Field,
  findStruct,
  type Scalar,
  type StructType,
} from "@flotilla/api/schema/schema.ts";
import {
  BOOL,
  BYTES,
  type CelType,
  createListType,
  createMapType,
  DOUBLE,
  DYN,
  type FieldType,
  INT,
  type ObjectType,
  STRING,
  TIMESTAMP,
} from "@flotilla/cel";
import { escapedName, memberByName } from "./names.ts";

/**
 * The types of scalar fields. All others (quantities, int-or-strings, arbitrary JSON) have a type
 * only at run time.
 */
const SCALARS: Partial<Record<Scalar, CelType>> = {
  string: STRING,
  bool: BOOL,
  int32: INT,
  int64: INT,
  float64: DOUBLE,
  bytes: BYTES,
  time: TIMESTAMP,
  microtime: TIMESTAMP,
  duration: STRING,
};

const typeCache = new Map<string, ObjectType>();

/** Returns the type for a schema such as "core/v1.Pod", or undefined if there is no such schema. */
export function builtinType(schema: string): ObjectType | undefined {
  const cached = typeCache.get(schema);
  if (cached) return cached;
  const struct = findStruct(schema);
  if (!struct) return undefined;
  const type: ObjectType = {
    kind: "object",
    name: struct.name,
    field: createFieldResolver(struct),
  };
  typeCache.set(schema, type);
  return type;
}

/**
 * Adds all metadata to the type of a custom resource. Its own validation rules can use only the
 * names, but admission can use all fields.
 */
export function withMetadata(type: CelType): CelType {
  if (type.kind !== "object") return type;
  const metadata: FieldType = { type: builtinType("meta/v1.ObjectMeta")!, json: "metadata" };
  return { ...type, field: (name) => (name === "metadata" ? metadata : type.field(name)) };
}

/**
 * Returns a function that resolves a field's type lazily, because types can be recursive (JSON
 * schemas are).
 */
function createFieldResolver({ fields }: StructType): ObjectType["field"] {
  const known = new Map<string, Field>();
  for (const field of fields.values()) {
    const name = escapedName(field.json);
    if (name !== undefined) known.set(name, field);
  }
  return memberByName((name): FieldType | undefined => {
    const field = known.get(name);
    return field && { type: contained(field), json: field.json };
  });
}

function contained(field: Field): CelType {
  const element =
    (field.ref === undefined ? field.scalar && SCALARS[field.scalar] : builtinType(field.ref)) ??
    DYN;
  switch (field.container) {
    case "list":
      return createListType(element, field.listType === "set" || field.listType === "map");
    case "map":
      return createMapType(STRING, element);
    case "map-of-lists":
      return createMapType(STRING, createListType(element));
    default:
      return element;
  }
}
