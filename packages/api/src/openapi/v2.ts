/**
 * Builds the OpenAPI v2 (Swagger) document, which describes all kinds at once for clients without
 * v3 support. It uses the same operations and schemas.
 */
import { KUBERNETES_VERSION } from "@flotilla/base";
import type { ResourceDefinition } from "../definition.ts";
import type { SwaggerDocument } from "../swagger.ts";
import { listOperations, type Operation } from "./operations.ts";
import { type Parameter, pathParameter, QUERY_PARAMETERS } from "./parameters.ts";
import { getPatchTypes, getTag, JSON_TYPES, type Refer } from "./paths.ts";
import { rootForV2 } from "./v2-custom.ts";
import { Components, loadDescriptions, PREFIX } from "./v3.ts";

type Json = Record<string, unknown>;
const PREFIX_V2 = "#/definitions/";

/** Returns the document of these kinds, with all definitions that they refer to. */
export async function openApiV2(kinds: readonly ResourceDefinition[]): Promise<SwaggerDocument> {
  const components = new Components(await loadDescriptions());
  const paths: Record<string, Json> = {};
  for (const def of kinds) Object.assign(paths, buildPaths(def, components.of(def)));
  const forV2 = (name: string, schema: Json) =>
    schemaToV2(components.custom.has(name) ? rootForV2(schema) : schema);
  const schemas = Object.fromEntries(
    [...components.schemas].map(([name, schema]) => [name, forV2(name, schema)]),
  );
  return {
    swagger: "2.0",
    info: { title: "Kubernetes", version: KUBERNETES_VERSION },
    paths,
    definitions: schemas,
  };
}

function buildPaths(def: ResourceDefinition, refer: Refer): Record<string, Json> {
  const paths: Record<string, Json> = {};
  const referV2: Refer = (type) => schemaToV2(refer(type));

  for (const operation of listOperations(def)) {
    const item = (paths[operation.path] ??= {
      parameters: [
        ...operation.inPath.map((name) =>
          parameter(name, "path", pathParameter(name, operation.gvk.kind)),
        ),
        parameter("pretty", "query", QUERY_PARAMETERS.pretty),
      ],
    });
    item[operation.method] = {
      description: operation.description,
      consumes: operation.method === "patch" ? getPatchTypes(def) : ["*/*"],
      produces: operation.reply ? JSON_TYPES : ["*/*"],
      schemes: ["https"],
      tags: [getTag(def)],
      operationId: operation.id,
      parameters: buildParameters(operation, referV2),
      responses: responses(operation, referV2),
      "x-kubernetes-action": operation.action,
      "x-kubernetes-group-version-kind": operation.gvk,
    };
  }

  return paths;
}

function buildParameters({ body, method, query }: Operation, refer: Refer): Json[] {
  const inQuery = query.map((name) => parameter(name, "query", QUERY_PARAMETERS[name]));
  if (!body) return inQuery;
  return [
    {
      name: "body",
      in: "body",
      schema: refer(body),
      ...(method === "delete" ? {} : { required: true }),
    },
    ...inQuery,
  ];
}

function parameter(
  name: string,
  location: "query" | "path",
  { type, description }: Parameter,
): Json {
  return {
    uniqueItems: true,
    type,
    description,
    name,
    in: location,
    ...(location === "path" ? { required: true } : {}),
  };
}

function responses({ reply, created, method }: Operation, refer: Refer): Json {
  const ok = (description: string): Json => ({
    description,
    ...(reply ? { schema: refer(reply) } : {}),
  });
  return {
    200: ok("OK"),
    ...(created || method === "put" || method === "patch" ? { 201: ok("Created") } : {}),
    ...(created || method === "delete" ? { 202: ok("Accepted") } : {}),
    401: { description: "Unauthorized" },
  };
}

/** Keywords that v2 doesn't have. Its clients would reject a schema with one of them. */
const UNKNOWN_TO_V2 = new Set(["oneOf", "anyOf", "not", "nullable"]);

/**
 * Turns a v3 schema into a v2 schema. In v2 a reference stands next to other keywords, and not
 * inside an allOf.
 */
export function schemaToV2(schema: Json): Json {
  const result: Json = {};
  for (const [key, value] of Object.entries(schema)) {
    // v2 cannot express several types. All such values (IntOrString, Quantity) can be written as
    // strings.
    if (key === "oneOf" && schema["type"] === undefined) result["type"] = "string";
    if (UNKNOWN_TO_V2.has(key)) continue;
    if (key === "allOf" && Array.isArray(value)) {
      if (value.length === 1 && value[0].$ref) result["$ref"] = toV2Reference(value[0].$ref);
    } else if (key === "$ref") {
      result[key] = toV2Reference(value as string);
    } else if (key === "properties") {
      result[key] = mapValues(value as Record<string, Json>, schemaToV2);
    } else if ((key === "items" || key === "additionalProperties") && typeof value === "object") {
      result[key] = schemaToV2(value as Json);
    } else {
      result[key] = value;
    }
  }
  return result;
}

const toV2Reference = (reference: string): string => PREFIX_V2 + reference.slice(PREFIX.length);

function mapValues(map: Record<string, Json>, change: (value: Json) => Json): Record<string, Json> {
  return Object.fromEntries(Object.entries(map).map(([key, value]) => [key, change(value)]));
}
