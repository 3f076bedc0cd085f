// metrics.k8s.io as an extension API, for upstream's API server. Flotilla's has it built in.
import { apiError, type KubeObject, Nodes, Pods } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { UsageCollector } from "./collector.ts";
import { measureNodes, measurePods } from "./measure.ts";

const API_VERSION = "metrics.k8s.io/v1beta1";
const PATH =
  /^\/apis\/metrics\.k8s\.io\/v1beta1(?:\/nodes|(?:\/namespaces\/([-\w]+))?\/(pods))(?:\/([-\w.]+))?$/;

const READ_ONLY = { singularName: "", verbs: ["get", "list"] };
const DISCOVERY = {
  kind: "APIResourceList",
  apiVersion: "v1",
  groupVersion: API_VERSION,
  resources: [
    { name: "nodes", kind: "NodeMetrics", namespaced: false, ...READ_ONLY },
    { name: "pods", kind: "PodMetrics", namespaced: true, ...READ_ONLY },
  ],
};

/**
 * The extension's OpenAPI document. It publishes no schemas, but the API server would log a missing
 * document every minute.
 */
const OPENAPI = { swagger: "2.0", info: { title: API_VERSION, version: "v1beta1" }, paths: {} };

interface ExtensionDeps {
  client: Pick<ApiClient, "list">;
  collector: Pick<UsageCollector, "read">;
}

/**
 * Answers a request that the API server has authorized and forwarded.
 * @throws ApiError
 */
export async function serveMetrics(
  { client, collector }: ExtensionDeps,
  method: string,
  { pathname, searchParams }: URL,
): Promise<object> {
  if (method !== "GET" || /^(1|true)$/.test(searchParams.get("watch") ?? "")) {
    throw apiError(
      "MethodNotAllowed",
      "the server does not allow this method on the requested resource",
    );
  }
  if (pathname === `/apis/${API_VERSION}`) return DISCOVERY;
  if (pathname === "/openapi/v2") return OPENAPI;

  const match = PATH.exec(pathname);
  if (!match) throw apiError("NotFound", "the server could not find the requested resource");

  const [, namespace, pods, name] = match;
  const options = {
    resourceVersion: "0",
    labelSelector: searchParams.get("labelSelector") ?? "",
    fieldSelector: name ? `metadata.name=${name}` : (searchParams.get("fieldSelector") ?? ""),
  };
  const items: KubeObject[] = pods
    ? await measurePods(collector, (await client.list(Pods, { ...options, namespace })).items)
    : await measureNodes(collector, (await client.list(Nodes, options)).items);

  const kind = pods ? "PodMetrics" : "NodeMetrics";
  if (!name) return { kind: `${kind}List`, apiVersion: API_VERSION, metadata: {}, items };
  if (items[0]) return items[0];

  const id = namespace ? `${namespace}/${name}` : name;
  throw apiError("NotFound", `${kind.toLowerCase()}.metrics.k8s.io "${id}" not found`);
}
