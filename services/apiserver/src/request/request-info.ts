/** The attributes of a request, parsed from its method and path (upstream's RequestInfo). */
export interface RequestInfo {
  isResource: boolean;
  path: string;
  /**
   * One of get, list, watch, create, update, patch, delete and deletecollection.
   * For paths that aren't resources, it is the method in lower case.
   */
  verb: string;
  /**
   * Whether the method is HEAD, which requires the permission to get.
   * Only documents and proxied servers support it, objects don't.
   */
  head: boolean;
  group: string;
  version: string;
  namespace: string;
  resource: string;
  subresource: string;
  name: string;
  /** The path after the subresource, which proxied requests have. */
  rest: string;
}

const MUTATING = new Set(["create", "update", "patch", "delete", "deletecollection"]);
const LONG_RUNNING_SUBRESOURCES = new Set(["exec", "attach", "portforward", "log", "proxy"]);
const VERBS: Record<string, string> = {
  GET: "get",
  HEAD: "get",
  POST: "create",
  PUT: "update",
  PATCH: "patch",
  DELETE: "delete",
};
/**
 * `namespaces/x/status` is a subresource of the namespace x, but `namespaces/x/pods` are the pods
 * in it.
 */
const NAMESPACE_SUBRESOURCES = new Set(["status", "finalize"]);

/**
 * Determines what a request asks for from its method, path and query. Paths such as `/api/v1/…` and
 * `/apis/GROUP/VERSION/…` refer to resources. All others don't.
 */
export function parseRequestInfo(
  method: string,
  path: string,
  query: URLSearchParams,
): RequestInfo {
  const info: RequestInfo = {
    isResource: false,
    path,
    verb: method.toLowerCase(),
    head: method === "HEAD",
    group: "",
    version: "",
    namespace: "",
    resource: "",
    subresource: "",
    name: "",
    rest: "",
  };

  const parts = path.split("/").filter((part) => part !== "");
  const root = parts[0] === "api" ? 1 : parts[0] === "apis" ? 2 : 0;
  const group = root === 2 ? parts[1] : "";
  const version = parts[root];
  if (root === 0 || group === undefined || version === undefined || parts.length < root + 2) {
    return info;
  }

  info.isResource = true;
  info.group = decode(group);
  info.version = decode(version);

  let segments = parts.slice(root + 1).map(decode);
  // The deprecated form /api/v1/watch/pods means ?watch=true.
  const watchPrefix = segments[0] === "watch" && segments.length > 1;
  if (watchPrefix) segments = segments.slice(1);
  if (segments[0] === "namespaces" && segments[1] !== undefined) {
    info.namespace = segments[1];
    if (segments[2] !== undefined && !NAMESPACE_SUBRESOURCES.has(segments[2])) {
      segments = segments.slice(2);
    }
  }

  info.resource = segments[0] ?? "";
  info.name = segments[1] ?? "";
  info.subresource = segments[2] ?? "";
  info.rest = segments.slice(3).join("/");
  info.verb = resolveVerb(method, info, query, watchPrefix);
  return info;
}

function resolveVerb(
  method: string,
  info: RequestInfo,
  query: URLSearchParams,
  watchPrefix: boolean,
): string {
  const verb = VERBS[method] ?? method.toLowerCase();
  if (verb === "delete" && info.name === "") return "deletecollection";
  if (verb !== "get" || info.subresource !== "") return verb;
  if (watchPrefix) return "watch";
  if (info.name !== "") return "get";
  return isTrue(query.get("watch")) ? "watch" : "list";
}

/** Returns whether the request may change objects. */
export const isMutating = ({ verb }: Pick<RequestInfo, "verb">): boolean => MUTATING.has(verb);

/**
 * Returns whether a request is a watch or a stream. These may stay open indefinitely, so they have
 * no timeout and don't count towards limits on concurrent requests.
 */
export const isLongRunning = ({
  info,
}: {
  info: Pick<RequestInfo, "verb" | "subresource">;
}): boolean => info.verb === "watch" || LONG_RUNNING_SUBRESOURCES.has(info.subresource);

/**
 * Parses a boolean query parameter. Everything except "false" and "0" is true, even "?watch"
 * without a value.
 */
export function isTrue(value: string | null | undefined): boolean {
  return value !== null && value !== undefined && value !== "0" && value.toLowerCase() !== "false";
}

function decode(part: string): string {
  if (!part.includes("%")) return part;
  try {
    return decodeURIComponent(part);
  } catch (error) {
    if (!(error instanceof URIError)) throw error;
    return part;
  }
}
