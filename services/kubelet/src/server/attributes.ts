/**
 * The permission that a request needs, in terms of the API: `verb` on a subresource of this node.
 */
export interface NodeAttributes {
  verb: string;
  /** The subresources that authorize the request. One of them is sufficient. */
  subresources: readonly string[];
}

const VERBS: Record<string, string> = {
  POST: "create",
  GET: "get",
  PUT: "update",
  PATCH: "patch",
  DELETE: "delete",
};

/**
 * The node subresource that authorizes each endpoint, such as nodes/metrics or nodes/pods
 * (KEP-2862). All other endpoints need nodes/proxy, which also allows running commands. nodes/proxy
 * still suffices for endpoints that had no subresource in older Kubernetes versions.
 */
const SUBRESOURCES: [path: string, subresources: readonly string[]][] = [
  ["/stats", ["stats"]],
  ["/metrics", ["metrics"]],
  ["/logs", ["log"]],
  ["/spec", ["spec"]],
  ["/checkpoint", ["checkpoint"]],
  ["/pods", ["pods", "proxy"]],
  ["/runningpods", ["pods", "proxy"]],
  ["/healthz", ["healthz", "proxy"]],
  ["/configz", ["configz", "proxy"]],
  ["/statusz", ["statusz", "proxy"]],
  ["/flagz", ["flagz", "proxy"]],
];

export function buildNodeAttributes(method: string, path: string): NodeAttributes {
  const found = SUBRESOURCES.find(([start]) => path === start || path.startsWith(`${start}/`));
  return { verb: VERBS[method] ?? "", subresources: found?.[1] ?? ["proxy"] };
}
