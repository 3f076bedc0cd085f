import {
  apiError,
  checkIdentity,
  decodeAs,
  type ExpectedKind,
  type KubeObject,
  type ResourceDefinition,
  trackManagedFields,
} from "@flotilla/api";
import { admissionAttributes } from "../admission/attributes.ts";
import type { AdmissionAttributes } from "../admission/plugin.ts";
import { reserving } from "../admission/reservation.ts";
import { buildAttributes } from "../authz/attributes.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import { splitProxyPath } from "../proxy/target.ts";
import type { ServerContext } from "../registry/context.ts";
import type { Operation } from "../registry/dispatch.ts";
import type { WriteOptions } from "../registry/options.ts";
import { getDecodeOptions } from "../registry/writes/create.ts";
import type { Call } from "../request/call.ts";
import { accessDenied } from "../request/errors.ts";
import { isTrue } from "../request/request-info.ts";

/**
 * Runs admission for a request that creates nothing in etcd, such as an eviction, a binding, a
 * token request or a review.
 * @param kind the kind of `object`
 * @param check validates and completes the object after the mutating plugins, so that the
 *   validating ones only see valid objects
 * @returns what `check` returns
 * @throws ApiError if admission rejects the request
 */
export function admitUnstored<T>(
  ctx: Pick<ServerContext, "admission">,
  call: Call,
  {
    definition,
    kind,
    dryRun,
  }: { definition: ResourceDefinition; kind: ExpectedKind; dryRun: boolean },
  object: KubeObject,
  check: () => T | Promise<T>,
): Promise<T> {
  return admit(ctx, call, { operation: "CREATE", definition, dryRun }, kind, object, check);
}

/** Records the client as the manager of the fields in such a request's body. */
export function trackSender(
  { clock }: Pick<ServerContext, "clock">,
  call: Call,
  def: ResourceDefinition,
  kind: ExpectedKind,
  object: KubeObject,
  { manager }: WriteOptions,
): void {
  const { subresource } = call.info;
  trackManagedFields(definitionForKind(def, kind), object, undefined, {
    manager,
    nowMs: clock.now(),
    ...(subresource ? { subresource } : {}),
  });
}

/**
 * Reads the body of such a request, and gives it the namespace of the path.
 * @throws ApiError BadRequest
 */
export function decodeSubresource(
  call: Call,
  def: ResourceDefinition,
  kind: ExpectedKind,
  body: Uint8Array,
  options: WriteOptions,
): KubeObject {
  const { object, warnings } = decodeAs(kind, body, getDecodeOptions(call, options));
  call.warnings.push(...warnings);
  checkIdentity(def, object, { namespace: call.info.namespace });
  return object;
}

/** Runs admission for an object that isn't stored, so any reservations are released immediately. */
function admit<T>(
  { admission }: Pick<ServerContext, "admission">,
  call: Call,
  requested: Pick<AdmissionAttributes, "operation" | "definition" | "dryRun">,
  kind: ExpectedKind,
  object: KubeObject,
  check: () => T | Promise<T>,
): Promise<T> {
  const { namespace, subresource } = call.info;
  const name = call.info.name || (object.metadata?.name ?? "");
  return reserving(async (reservation) => {
    const attributes = admissionAttributes(call, {
      ...requested,
      namespace,
      name,
      subresource,
      reservation,
    });
    await admission.mutate(
      { ...attributes, objectDefinition: definitionForKind(requested.definition, kind) },
      object,
      undefined,
    );
    const result = await check();
    await admission.validate(attributes, object, undefined);
    return result;
  });
}

/**
 * Returns a definition with which admission plugins can read and change an object of another kind
 * than the resource's.
 */
const definitionForKind = (
  definition: ResourceDefinition,
  kind: ExpectedKind,
): ResourceDefinition => ({
  ...definition,
  ...kind,
  subresources: [],
  defaults() {},
});

/** Runs admission for a connection, whose options are in `object`. */
function admitConnection(
  ctx: ServerContext,
  call: Call,
  definition: ResourceDefinition,
  kind: string,
  object: KubeObject,
): Promise<void> {
  const expected = { group: "", version: "v1", kind, schema: `core/v1.${kind}` };
  return admit(
    ctx,
    call,
    { operation: "CONNECT", definition, dryRun: false },
    expected,
    object,
    () => {},
  );
}

type Options = Record<string, boolean | string | string[] | number[]>;

const FLAGS = new Set(["stdin", "stdout", "stderr", "tty"]);

/** Converts query parameters to an object, so that admission can read them. */
function toOptions(query: URLSearchParams): Options {
  const values = (name: string): Options[string] => {
    const all = query.getAll(name);
    if (name === "command") return all;
    if (name === "ports") return all.flatMap((ports) => ports.split(",")).map(Number);
    const [first = ""] = all;
    return FLAGS.has(name) ? isTrue(first) : first;
  };
  return Object.fromEntries([...new Set(query.keys())].map((name) => [name, values(name)]));
}

function writeOptions(
  { kind: _, apiVersion: __, metadata: ___, ...options }: KubeObject,
  query: URLSearchParams,
): void {
  for (const name of [...query.keys()]) query.delete(name);
  for (const [name, value] of Object.entries(options)) {
    for (const one of [value].flat()) query.append(name, String(one));
  }
}

/**
 * Runs admission for a connection into a pod before `operation` opens it. Admission may change the
 * options of the connection, such as the command of an exec, and gets them as an object of `kind`.
 * The user needs the permission to create the subresource, even though a WebSocket begins with a
 * GET request.
 */
export function connecting(authorizer: Authorizer, kind: string, operation: Operation): Operation {
  return async (ctx, call, def) => {
    const object = { kind, apiVersion: "v1", ...toOptions(call.query) } as KubeObject;
    const before = JSON.stringify(object);
    await admitConnection(ctx, call, def, kind, object);
    if (JSON.stringify(object) !== before) writeOptions(object, call.query);
    const create = { ...buildAttributes(call.user, call.info, call.query), verb: "create" };
    const decision = authorizer.authorize(create);
    if (!decision.allowed) {
      throw accessDenied(call.user, { ...call.info, verb: "create" }, decision.reason);
    }
    return operation(ctx, call, def);
  };
}

/**
 * Runs admission for a request to the subresource `proxy`, which sees the path that the request is
 * forwarded to.
 * @throws ApiError InternalError if admission changes this path, because the request would still go
 *   to the client's path
 */
export function proxying(operation: Operation): Operation {
  return async (ctx, call, def) => {
    const kind = `${def.kind}ProxyOptions`;
    // A policy against "/run" must also see that path in "/%72un".
    const path = unescaped(splitProxyPath(call.info.path).rest);
    const object = { kind, apiVersion: "v1", ...(path === "" ? {} : { path }) } as KubeObject;
    await admitConnection(ctx, call, def, kind, object);
    if ((object["path"] ?? "") !== path) {
      throw apiError(
        "InternalError",
        "Internal error occurred: admission attempted to change the path of a proxy, which is not supported",
      );
    }
    return operation(ctx, call, def);
  };
}

/** Decodes the percent escapes of a path. A percent sign that begins none stays as it is. */
const unescaped = (path: string): string =>
  path.replace(/(%[0-9a-f]{2})+/gi, (escapes) =>
    Buffer.from(escapes.replaceAll("%", ""), "hex").toString(),
  );
