/**
 * Builds OpenAPI schemas for the built-in kinds, for kubectl explain, client-side validation and
 * strategic merge patches.
 */
import { enumValues, type Field, getStruct, type Scalar } from "../schema/schema.ts";

type Schema = Record<string, unknown>;

/** Returns the description of a type ("core/v1.PodSpec") or of one of its fields. */
export type Describe = (type: string, field?: string) => string | undefined;

/** Go packages of the types that don't come from k8s.io/api. Clients know types by these names. */
const GO_PACKAGES: Record<string, string> = {
  meta: "io.k8s.apimachinery.pkg.apis.meta",
  apiextensions: "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions",
  apiregistration: "io.k8s.kube-aggregator.pkg.apis.apiregistration",
  metrics: "io.k8s.metrics.pkg.apis.metrics",
};

/** Scalar types with a name and a schema of their own in upstream's documents. */
const NAMED: Partial<Record<Scalar, { name: string; schema: Schema }>> = {
  quantity: {
    name: "io.k8s.apimachinery.pkg.api.resource.Quantity",
    schema: { oneOf: [{ type: "string" }, { type: "number" }] },
  },
  intstr: {
    name: "io.k8s.apimachinery.pkg.util.intstr.IntOrString",
    schema: { format: "int-or-string", oneOf: [{ type: "integer" }, { type: "string" }] },
  },
  time: { name: `${GO_PACKAGES["meta"]}.v1.Time`, schema: { type: "string", format: "date-time" } },
  microtime: {
    name: `${GO_PACKAGES["meta"]}.v1.MicroTime`,
    schema: { type: "string", format: "date-time" },
  },
  duration: { name: `${GO_PACKAGES["meta"]}.v1.Duration`, schema: { type: "string" } },
  fields: { name: `${GO_PACKAGES["meta"]}.v1.FieldsV1`, schema: { type: "object" } },
  raw: { name: "io.k8s.apimachinery.pkg.runtime.RawExtension", schema: { type: "object" } },
};

/**
 * Returns the name of a type in OpenAPI: "core/v1.PodSpec" is called "io.k8s.api.core.v1.PodSpec".
 */
export function openApiName(full: string): string {
  const slash = full.indexOf("/");
  const dot = full.lastIndexOf(".");
  const group = full.slice(0, slash);
  const version = full.slice(slash + 1, dot);
  const kind = full.slice(dot + 1);
  return `${GO_PACKAGES[group] ?? `io.k8s.api.${group}`}.${version}.${kind}`;
}

/**
 * Adds the schemas of the type and of everything that it refers to.
 * @param prefix beginning of all references, such as "#/components/schemas/"
 */
export function addSchema(
  full: string,
  prefix: string,
  schemas: Map<string, Schema>,
  describe: Describe,
): void {
  const name = openApiName(full);
  if (schemas.has(name)) return;

  const type = getStruct(full);
  const schema: Schema = { type: "object" };
  schemas.set(name, schema);
  const description = describe(full);
  if (description) schema["description"] = description;

  const properties: Record<string, Schema> = {};
  const required: string[] = [];
  for (const field of type.fields.values()) {
    // kubectl shows the description of a field and then the description of its type. If both are
    // the same, only one is needed.
    const text = describe(full, field.json);
    const isRedundant = field.ref !== undefined && text === describe(field.ref);
    properties[field.json] = fieldSchema(field, prefix, isRedundant ? undefined : text);
    if (!field.optional && field.json !== "metadata" && field.json !== "status") {
      required.push(field.json);
    }

    if (field.ref !== undefined) addSchema(field.ref, prefix, schemas, describe);
    const named = field.scalar && NAMED[field.scalar];
    if (named) schemas.set(named.name, named.schema);
  }

  if (Object.keys(properties).length > 0) schema["properties"] = properties;
  if (required.length > 0) schema["required"] = required;
  if (type.atomic) schema["x-kubernetes-map-type"] = "atomic";
}

function fieldSchema(field: Field, prefix: string, description: string | undefined): Schema {
  const element = elementSchema(field, prefix);
  const shape = wrapInContainer(field, element);
  if (description) shape["description"] = description;
  if (field.defaultValue !== undefined) shape["default"] = field.defaultValue;
  if (field.patchStrategies.length > 0) {
    shape["x-kubernetes-patch-strategy"] = field.patchStrategies.join(",");
  }
  if (field.patchMergeKey !== undefined) {
    shape["x-kubernetes-patch-merge-key"] = field.patchMergeKey;
  }
  if (field.listType !== undefined) shape["x-kubernetes-list-type"] = field.listType;
  if (field.listMapKeys.length > 0) shape["x-kubernetes-list-map-keys"] = field.listMapKeys;
  if (field.structType !== undefined) shape["x-kubernetes-map-type"] = field.structType;
  return shape;
}

function wrapInContainer(field: Field, element: Schema): Schema {
  if (field.container === "list") return { type: "array", items: element };
  if (field.container === "map") return { type: "object", additionalProperties: element };
  if (field.container === "map-of-lists") {
    return { type: "object", additionalProperties: { type: "array", items: element } };
  }
  // In OpenAPI 3.0 a reference must be alone in its schema, so further keywords need an allOf
  // around it.
  return element["$ref"] === undefined ? element : { allOf: [element] };
}

function elementSchema(field: Field, prefix: string): Schema {
  if (field.ref !== undefined) return { $ref: prefix + openApiName(field.ref) };
  const named = field.scalar && NAMED[field.scalar];
  if (named) return { $ref: prefix + named.name };
  switch (field.scalar) {
    case "bool":
      return { type: "boolean" };
    case "int32":
    case "int64":
      return { type: "integer", format: field.scalar };
    case "float64":
      return { type: "number", format: "double" };
    case "bytes":
      return { type: "string", format: "byte" };
    case "json":
    case "schemaOrArray":
    case "schemaOrBool":
    case "schemaOrStrings":
      return {}; // values of several JSON types are possible, so anything is allowed
    default: {
      const values = field.alias === undefined ? [] : [...enumValues(field.alias)].sort();
      return values.length > 0 ? { type: "string", enum: values } : { type: "string" };
    }
  }
}
