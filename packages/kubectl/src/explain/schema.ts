import { isObject } from "@flotilla/api";
import { afterLast, hasLength } from "@flotilla/base";

/** The part of an OpenAPI schema that `kubectl explain` shows. */
export interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly additionalProperties?: Schema | boolean;
  readonly allOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly enum?: readonly unknown[];
  readonly externalDocs?: { readonly description?: string; readonly url?: string };
  readonly "x-kubernetes-group-version-kind"?: readonly {
    readonly group: string;
    readonly version: string;
    readonly kind: string;
  }[];
}

/** The OpenAPI document of one version of a group. */
export interface Document {
  readonly components?: { readonly schemas?: Readonly<Record<string, Schema>> };
}

const PREFIX = "#/components/schemas/";

/** Resolves a $ref. Other schemas are returned as they are. */
export function resolveRef(schema: Schema, { components }: Document): Schema {
  const { $ref } = schema;
  return ($ref?.startsWith(PREFIX) && components?.schemas?.[$ref.slice(PREFIX.length)]) || schema;
}

/** Returns the schema of a map's values. */
export const getValuesSchema = ({ additionalProperties }: Schema): Schema | undefined =>
  isObject(additionalProperties) ? (additionalProperties as Schema) : undefined;

/** Returns a type such as "string", "[]Container" or "map[string]string". */
export function formatSchemaType(schema: Schema, document: Document): string {
  const values = getValuesSchema(schema);
  if (schema.items) return `[]${formatSchemaType(schema.items, document)}`;
  if (values) return `map[string]${formatSchemaType(values, document)}`;
  if (schema.allOf && hasLength(schema.allOf, 1) && !schema.properties) {
    return formatSchemaType(schema.allOf[0], document);
  }
  if (schema.$ref) {
    const { type, $ref } = resolveRef(schema, document);
    return $ref === undefined && type && type !== "object"
      ? type
      : afterLast(schema.$ref, "/").split(".").at(-1) || "Object";
  }
  return !schema.type || schema.type === "object" ? "Object" : schema.type;
}
