import { apiError, type ResourceDefinition, type SubresourceDefinition } from "@flotilla/api";
import type { Call } from "../request/call.ts";
import { methodNotAllowed, noSuchPath, noSuchResource, notFound } from "../request/errors.ts";
import { negotiate } from "../request/negotiate.ts";
import type { Reply } from "../request/reply.ts";
import { isLongRunning, isMutating } from "../request/request-info.ts";
import type { ServerContext } from "./context.ts";
import { withoutHiddenFields } from "./hidden-fields.ts";
import { get } from "./reads/get.ts";
import { list } from "./reads/list.ts";
import { watch } from "./reads/watch.ts";
import { create } from "./writes/create.ts";
import { remove, removeCollection } from "./writes/delete.ts";
import { patch } from "./writes/patch.ts";
import { update } from "./writes/update.ts";

export type Operation = (ctx: ServerContext, call: Call, def: ResourceDefinition) => Promise<Reply>;

/**
 * Operations of a single resource or subresource, such as evicting a
 * pod. Keys are "group/resource/subresource" or "group/resource:verb".
 */
export type SpecialOperations = ReadonlyMap<string, Operation>;

const GENERIC: Record<string, Operation> = {
  get,
  list,
  watch,
  create,
  update,
  patch,
  delete: remove,
  deletecollection: removeCollection,
};

/**
 * Paths such as /api/v1//pods or /api/v1/../x. They are rejected, since different clients read them
 * differently.
 */
const UNCLEAN = /\/(?:\/|\.{1,2}(?:\/|$))/;

/**
 * Finds the operation for a request and runs it. All requests for resources pass through this
 * function.
 */
export async function dispatch(
  ctx: ServerContext,
  special: SpecialOperations,
  call: Call,
): Promise<Reply> {
  const { info } = call;
  // After …/proxy comes a path on another server, which may contain such segments.
  if (UNCLEAN.test(info.path) && info.subresource !== "proxy") throw noSuchResource(info.group);
  const def = ctx.definitions.find(info.group, info.version, info.resource);
  if (!def || info.name.includes("/") || info.namespace.includes("/")) {
    throw noSuchResource(info.group);
  }
  if (info.head && info.subresource !== "proxy") throw methodNotAllowed();
  const namespace = def.namespaced ? info.namespace : "";
  const clusterObject = !def.namespaced && info.namespace !== "" && info.resource !== "namespaces";
  const nameWithoutNamespace = def.namespaced && info.namespace === "" && info.name !== "";
  if (clusterObject || nameWithoutNamespace) throw noSuchResource(def.group);
  // Only a proxy takes a path after its name. Upstream ignores such a path for custom resources.
  if (info.rest !== "" && info.subresource !== "proxy" && !def.custom) {
    throw noSuchResource(def.group);
  }
  checkAcceptable(call, def);
  // For authorization, "/api/v1/namespaces/x" is a request in namespace x. But the Namespace object
  // itself has no namespace.
  const scoped: Call = info.namespace === namespace ? call : withNamespace(call, namespace);
  const operation = resolveOperation(special, scoped, def);
  if (def.deprecation) call.warnings.push(def.deprecation);
  const context = isMutating(info) ? { ...ctx, signal: call.signal } : ctx;
  if (def.withoutHidden && info.subresource === "") {
    return withoutHiddenFields(def, info.verb, await operation(context, scoped, def));
  }
  return operation(context, scoped, def);
}

/**
 * Rejects a request if the client doesn't accept the format of the response. This must happen
 * before anything is written.
 */
function checkAcceptable({ accept, info }: Call, def: ResourceDefinition): void {
  if (info.subresource !== "") {
    if (isMutating(info) && !isLongRunning({ info })) {
      negotiate(accept, { protobuf: def.custom === undefined || info.subresource === "scale" });
    }
    return;
  }
  const { as } = negotiate(accept, {
    protobuf: def.custom === undefined,
    transforms: def.verbs.includes("get") || def.verbs.includes("list"),
  });
  const isList = info.verb === "list" || info.verb === "deletecollection";
  const notAcceptable = (requested: string, found: string, kind: string) =>
    apiError(
      "NotAcceptable",
      `you requested ${requested}, but the requested object is ${found} (*${def.version}.${kind})`,
    );
  if (as === "metadata" && isList) {
    throw notAcceptable("PartialObjectMetadata", "a list", def.listKind);
  }
  if (as === "metadata-list" && !isList && info.verb !== "watch") {
    throw notAcceptable("PartialObjectMetadataList", "not a list", def.kind);
  }
}

function withNamespace(call: Call, namespace: string): Call {
  return Object.create(call, { info: { value: { ...call.info, namespace } } }) as Call;
}

function resolveOperation(
  special: SpecialOperations,
  call: Call,
  def: ResourceDefinition,
): Operation {
  const { info } = call;
  if (info.subresource === "") {
    const override = special.get(`${def.group}/${def.resource}:${info.verb}`);
    if (
      override &&
      info.verb === "create" &&
      (info.name !== "" || (def.namespaced && info.namespace === ""))
    ) {
      throw noSuchResource(def.group);
    }
    if (override) return override;
    if (def.storage === undefined || !(def.verbs as readonly string[]).includes(info.verb)) {
      throw methodNotAllowed();
    }
    return GENERIC[info.verb] ?? reject;
  }
  const sub = def.subresources.find(({ name }) => name === info.subresource);
  if (!sub) throw def.custom ? notFound(def, info.name) : noSuchResource(def.group);
  return subresourceOperation(special, def, sub, info.verb);
}

function subresourceOperation(
  special: SpecialOperations,
  def: ResourceDefinition,
  sub: SubresourceDefinition,
  verb: string,
): Operation {
  if (sub.name !== "proxy" && !(sub.verbs as readonly string[]).includes(verb)) {
    throw methodNotAllowed();
  }
  const override =
    special.get(`${def.group}/${def.resource}/${sub.name}`) ?? special.get(`*/${sub.name}`);
  if (override) return override;
  if (sub.style === "status" || sub.style === "object") return GENERIC[verb] ?? reject;
  throw noSuchPath();
}

const reject: Operation = () => {
  throw methodNotAllowed();
};
