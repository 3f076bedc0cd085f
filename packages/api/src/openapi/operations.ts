/** Lists a kind's operations, from which the paths of both OpenAPI v2 and v3 are built. */
import { allCaptures } from "@flotilla/base";
import type { ResourceDefinition, SubresourceDefinition, Verb } from "../definition.ts";
import { getProtobufSchema } from "../protobuf/envelope.ts";
import type { QueryParameterName } from "./parameters.ts";

export interface Gvk {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
}

/**
 * The content of a body: an object of the kind, a list, a patch, or another type by its full name.
 */
export type BodyType = "object" | "list" | "patch" | `${string}.${string}`;

export interface Operation {
  readonly path: string;
  readonly method: "get" | "put" | "post" | "patch" | "delete";
  /** The value of x-kubernetes-action. */
  readonly action: string;
  readonly id: string;
  readonly description: string;
  /** The names of the parameters in the path. */
  readonly inPath: readonly string[];
  readonly query: readonly QueryParameterName[];
  readonly body: BodyType | undefined;
  /** Undefined if the response is not an object but bytes or a stream. */
  readonly reply: BodyType | undefined;
  readonly created: boolean;
  readonly gvk: Gvk;
}

export const groupVersionKind = (def: ResourceDefinition): Gvk => ({
  group: def.group,
  version: def.version,
  kind: def.kind,
});

const LIST_QUERY: readonly QueryParameterName[] = [
  "allowWatchBookmarks",
  "continue",
  "fieldSelector",
  "labelSelector",
  "limit",
  "resourceVersion",
  "resourceVersionMatch",
  "sendInitialEvents",
  "timeoutSeconds",
  "watch",
];
const WRITE_QUERY: readonly QueryParameterName[] = ["dryRun", "fieldManager", "fieldValidation"];
const DELETE_QUERY: readonly QueryParameterName[] = [
  "dryRun",
  "gracePeriodSeconds",
  "orphanDependents",
  "propagationPolicy",
];

interface Shape {
  method: Operation["method"];
  action: string;
  does: string;
  phrase: string;
  query: readonly QueryParameterName[];
  body?: BodyType | undefined;
  reply?: BodyType | undefined;
}

const SHAPES: Partial<Record<Verb, Shape>> = {
  list: {
    method: "get",
    action: "list",
    does: "list",
    phrase: "list or watch objects of kind",
    query: LIST_QUERY,
    reply: "list",
  },
  create: {
    method: "post",
    action: "post",
    does: "create",
    phrase: "create",
    query: WRITE_QUERY,
    body: "object",
    reply: "object",
  },
  deletecollection: {
    method: "delete",
    action: "deletecollection",
    does: "delete",
    phrase: "delete collection of",
    query: [
      ...DELETE_QUERY,
      ...LIST_QUERY.filter((name) => name !== "watch" && name !== "allowWatchBookmarks"),
    ],
    body: "meta/v1.DeleteOptions",
    reply: "meta/v1.Status",
  },
  get: {
    method: "get",
    action: "get",
    does: "read",
    phrase: "read the specified",
    query: [],
    reply: "object",
  },
  update: {
    method: "put",
    action: "put",
    does: "replace",
    phrase: "replace the specified",
    query: WRITE_QUERY,
    body: "object",
    reply: "object",
  },
  patch: {
    method: "patch",
    action: "patch",
    does: "patch",
    phrase: "partially update the specified",
    query: [...WRITE_QUERY, "force"],
    body: "patch",
    reply: "object",
  },
  delete: {
    method: "delete",
    action: "delete",
    does: "delete",
    phrase: "delete",
    query: DELETE_QUERY,
    body: "meta/v1.DeleteOptions",
    reply: "meta/v1.Status",
  },
};
const ON_COLLECTION: readonly Verb[] = ["list", "create", "deletecollection"];

/**
 * Returns the operations in the order of the definition's verbs, followed by the operations of its
 * subresources.
 */
export function listOperations(def: ResourceDefinition): Operation[] {
  const root = def.group === "" ? `/api/${def.version}` : `/apis/${def.group}/${def.version}`;
  const collection = `${root}/${def.namespaced ? "namespaces/{namespace}/" : ""}${def.resource}`;
  const operations: Operation[] = [];

  const add = (
    path: string,
    shape: Shape,
    rest: { suffix?: string; collection?: boolean; gvk?: Gvk } = {},
  ) => {
    const { does, phrase, ...operation } = shape;
    const scope = path.includes("{namespace}") ? "Namespaced" : "";
    operations.push({
      ...operation,
      path,
      id: `${does}${friendlyGroup(def.group)}${capital(def.version)}${rest.collection ? "Collection" : ""}${scope}${def.kind}${rest.suffix ?? ""}`,
      description: `${phrase} ${def.kind}`,
      inPath: allCaptures(/\{(\w+)\}/g, path, 1).map(([name]) => name),
      body: shape.body,
      reply: shape.reply,
      created: shape.method === "post",
      gvk: rest.gvk ?? groupVersionKind(def),
    });
  };

  for (const verb of def.verbs) {
    const shape = SHAPES[verb];
    if (!shape) continue;
    add(ON_COLLECTION.includes(verb) ? collection : `${collection}/{name}`, shape, {
      collection: verb === "deletecollection",
    });
    if (verb === "list" && def.namespaced) {
      add(`${root}/${def.resource}`, shape, { suffix: "ForAllNamespaces" });
    }
  }
  for (const sub of def.subresources) {
    addSubresource(def, sub, `${collection}/{name}/${sub.name}`, add);
  }
  return operations;
}

function addSubresource(
  def: ResourceDefinition,
  sub: SubresourceDefinition,
  path: string,
  add: (path: string, shape: Shape, rest: { suffix: string; gvk: Gvk }) => void,
): void {
  const rest = {
    suffix: capital(sub.name),
    gvk: { group: sub.group ?? def.group, version: sub.version ?? def.version, kind: sub.kind },
  };
  const type = bodyType(sub, rest.gvk);
  for (const verb of sub.verbs) {
    const shape = SHAPES[verb];
    if (!shape) continue;
    const { body, reply, ...bare } = shape;
    if (sub.style === "connect") {
      add(path, { ...bare, action: "connect" }, rest);
    } else {
      add(
        path,
        {
          ...bare,
          body: body === "object" ? type : body,
          reply: reply === "object" ? type : reply,
        },
        rest,
      );
    }
  }
}

function bodyType({ style }: SubresourceDefinition, { group, version, kind }: Gvk): BodyType {
  if (style === "status" || style === "object") return "object";
  return getProtobufSchema({
    apiVersion: group === "" ? version : `${group}/${version}`,
    kind,
  }) as BodyType;
}

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/**
 * Returns the group's name in operation IDs: "" is Core, and rbac.authorization.k8s.io is
 * RbacAuthorization.
 */
function friendlyGroup(group: string): string {
  if (group === "") return "Core";
  return group
    .replace(/\.k8s\.io$/, "")
    .split(/[.-]/)
    .map(capital)
    .join("");
}
