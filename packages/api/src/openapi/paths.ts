/** Builds the OpenAPI v3 paths of one kind. */
import type { ResourceDefinition } from "../definition.ts";
import { listOperations, type Operation } from "./operations.ts";
import { type Parameter, pathParameter, QUERY_PARAMETERS } from "./parameters.ts";

export const JSON_TYPES = [
  "application/json",
  "application/yaml",
  "application/vnd.kubernetes.protobuf",
] as const;
const PATCH_TYPES = [
  "application/json-patch+json",
  "application/merge-patch+json",
  "application/strategic-merge-patch+json",
  "application/apply-patch+yaml",
] as const;

/**
 * Returns the content types for patches, by which kubectl apply chooses the patch that it sends.
 * Custom resources have no strategic merge patches.
 */
export const getPatchTypes = ({ custom }: ResourceDefinition): readonly string[] =>
  custom ? PATCH_TYPES.filter((type) => !type.includes("strategic")) : PATCH_TYPES;

type Json = Record<string, unknown>;
/** Turns the type of a body into a reference to its schema. */
export type Refer = (type: string) => Json;

/** Returns a path item for each path. */
export function buildPaths(def: ResourceDefinition, refer: Refer): Record<string, Json> {
  const paths: Record<string, Json> = {};
  for (const operation of listOperations(def)) {
    const item = (paths[operation.path] ??= { parameters: pathParameters(operation) });
    const parameters = operation.query.map((name) =>
      parameter(name, "query", QUERY_PARAMETERS[name]),
    );
    item[operation.method] = {
      tags: [getTag(def)],
      description: operation.description,
      operationId: operation.id,
      // Clients that read the document and write it again would leave an empty list out.
      ...(parameters.length > 0 ? { parameters } : {}),
      ...(operation.body
        ? { requestBody: requestBody(def, operation.method, refer(operation.body)) }
        : {}),
      responses: responses(operation, refer),
      "x-kubernetes-action": operation.action,
      "x-kubernetes-group-version-kind": operation.gvk,
    };
  }
  return paths;
}

/** Returns the tag of a resource's operations, such as "core_v1" or "rbacAuthorization_v1". */
export function getTag({ group, version }: ResourceDefinition): string {
  if (group === "") return `core_${version}`;
  const shortGroup = group.replace(/\.k8s\.io$/, "");
  const camelCase = shortGroup.replace(/\W(\w)/g, (_, first) => first.toUpperCase());
  return `${camelCase}_${version}`;
}

function pathParameters({ inPath, gvk }: Operation): Json[] {
  const named = inPath.map((name) => ({
    ...parameter(name, "path", pathParameter(name, gvk.kind)),
    required: true,
  }));
  return [...named, parameter("pretty", "query", QUERY_PARAMETERS.pretty)];
}

const parameter = (
  name: string,
  location: "query" | "path",
  { type, description }: Parameter,
): Json => ({
  name,
  in: location,
  description,
  schema: { type, uniqueItems: true },
});

function requestBody(
  def: ResourceDefinition,
  method: Operation["method"],
  schema: ReturnType<Refer>,
): Json {
  const types = method === "patch" ? getPatchTypes(def) : JSON_TYPES;
  return {
    content: Object.fromEntries(types.map((type) => [type, { schema }])),
    ...(method === "delete" ? {} : { required: true }),
  };
}

function responses({ reply, created, method }: Operation, refer: Refer): Json {
  const ok = (description: string): Json => ({
    description,
    ...(reply
      ? { content: Object.fromEntries(JSON_TYPES.map((type) => [type, { schema: refer(reply) }])) }
      : {}),
  });
  return {
    200: ok("OK"),
    ...(created || method === "put" || method === "patch" ? { 201: ok("Created") } : {}),
    ...(created || method === "delete" ? { 202: ok("Accepted") } : {}),
    401: { description: "Unauthorized" },
  };
}
