import type { TLSSocket } from "node:tls";
import { type Clock, type Random, uuid } from "@flotilla/base";
import type { ResourceRef } from "@flotilla/rpc/api";
import type { StreamCall, UnaryCall } from "@flotilla/rpc/transport";
import { getCertificateCredentials, identify, parseBearerToken } from "../http/credentials.ts";
import type { Call, Credentials } from "../request/call.ts";
import { Delivery } from "../request/delivery.ts";
import type { RequestInfo } from "../request/request-info.ts";
import type { Certificates } from "../tls/certificates.ts";

export interface CallDeps {
  clock: Clock;
  random: Random;
  /** Undefined if the calls don't arrive over TLS. */
  certificates?: Pick<Certificates, "current"> | undefined;
}

/** The verb, query parameters and body of the REST request that is equivalent to a gRPC request. */
export interface RestEquivalent {
  verb: string;
  query: Record<string, string | number | boolean | string[] | undefined>;
  body?: Buffer;
  contentType?: string;
}

/** The default of --request-timeout. */
const MAX_DELIVERY_MS = 60_000;
const NOTHING = Buffer.alloc(0);
/**
 * The reason for abort(). All calls share it, since creating an exception for each finished call
 * would be slow.
 */
const CALL_FINISHED = new DOMException("This operation was aborted", "AbortError");

/**
 * Converts a gRPC request to the Call that REST requests also use. `ended` must be called when the
 * request completes.
 */
export function createGrpcCall(
  { clock, random, certificates }: CallDeps,
  grpc: Pick<UnaryCall | StreamCall, "headers" | "session">,
  ref: ResourceRef | undefined,
  { verb, query, body, contentType }: RestEquivalent,
): { call: Call; ended: () => void } {
  const abort = new AbortController();
  const info = buildRequestInfo(verb, ref);
  const delivery = verb === "list" ? new Delivery() : undefined;
  // A reply can't be taken back, so one that isn't read only gives up its seats.
  const timer = delivery && clock.setTimeout(() => delivery.finish(), MAX_DELIVERY_MS);
  const { headers, session } = grpc;
  const socket = session.socket as TLSSocket;
  if (certificates) identify(socket, certificates.current);

  const call: Call = {
    info,
    query: searchParams(query),
    credentials: {
      ...getCertificateCredentials(socket),
      ...parseBearerToken(headers["authorization"]),
      ...parseImpersonation(headers),
    },
    contentType,
    accept: undefined,
    ifNoneMatch: undefined,
    nowMs: clock.now(),
    userAgent: headers["x-user-agent"] ?? headers["user-agent"] ?? "",
    traceparent: headers["traceparent"],
    body: () => Promise.resolve(body ?? NOTHING),
    signal: abort.signal,
    delivery,
    user: { name: "", groups: [] },
    warnings: [],
    responseHeaders: {},
    auditId: uuid(random),
    annotations: {},
    stats: { waitedMs: 0, isThrottled: false },
    get uri() {
      return restPath(info);
    },
    onAuthenticated: () => session.markAuthenticated?.(),
    sourceIps: [session.socket.remoteAddress ?? ""],
  };
  const ended = () => {
    abort.abort(CALL_FINISHED);
    timer?.cancel();
    delivery?.finish();
  };
  return { call, ended };
}

/**
 * Reads the impersonation headers of a gRPC call. A call has one value for each header, so it can
 * name one group.
 */
function parseImpersonation(
  headers: UnaryCall["headers"],
): Pick<Credentials, "impersonate"> | undefined {
  const { "impersonate-user": user, "impersonate-group": group } = headers;
  if (user === undefined && group === undefined) return undefined;
  return {
    impersonate: { user: user ?? "", groups: group === undefined ? [] : [group], extra: {} },
  };
}

/** Returns the path of the equivalent REST request. */
function restPath({ group, version, namespace, resource, name, subresource }: RequestInfo): string {
  const root = group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
  const parts = [
    namespace && resource !== "namespaces" ? `namespaces/${namespace}` : "",
    resource,
    name,
    subresource,
  ];
  return [root, ...parts.filter((part) => part !== "")].join("/");
}

/**
 * Verbs for whole collections. A name in such a request must not count: a role for that name would
 * then allow all objects.
 */
const WITHOUT_NAME = new Set(["list", "deletecollection"]);

function buildRequestInfo(verb: string, ref: ResourceRef | undefined): RequestInfo {
  const { group = "", version = "", resource = "", subresource = "" } = ref ?? {};
  const name = WITHOUT_NAME.has(verb) ? "" : (ref?.name ?? "");
  // For a Namespace object, the request's namespace is the object's own name, as over REST.
  const namespace = resource === "namespaces" && group === "" ? name : (ref?.namespace ?? "");
  return {
    isResource: true,
    path: "",
    verb,
    head: false,
    group,
    version,
    namespace,
    resource,
    subresource,
    name,
    rest: "",
  };
}

function searchParams(query: RestEquivalent["query"]): URLSearchParams {
  const params = Object.entries(query).flatMap(([name, value]): [string, string][] =>
    (Array.isArray(value) ? value : [value])
      .filter((one) => one !== undefined && one !== "")
      .map((one) => [name, String(one)]),
  );
  return new URLSearchParams(params);
}
