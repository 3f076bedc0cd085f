import { jsonText, type KubeObject, type Node, type Pod, type ResourceDefinition, type Stored } from "@flotilla/api";
import type { Operation } from "../registry/dispatch.ts";
import type { Kernel } from "../registry/kernel.ts";
import { type Filter, filterOf } from "../registry/reads/filter.ts";
import type { Call } from "../request/call.ts";
import { notFound } from "../request/errors.ts";
import { Entry } from "../storage/entry.ts";
import { cacheOf } from "../storage/keys.ts";
import type { UsageCollector } from "./collector.ts";
import { byPod, nodeUsage, podUsage } from "./objects.ts";

/** Returns measurements for the nodes or pods that match the filter. */
type Measure = (kernel: Kernel, filter: Filter) => Promise<KubeObject[]>;

/** Returns the operations get and list of nodes and pods in metrics.k8s.io, which `kubectl top` and autoscalers use. */
export function usageOperations(collector: UsageCollector): [string, Operation][] {
  const nodes: Measure = async (kernel, filter) => {
    const chosen = objects(kernel, "nodes", filter) as Stored<Node>[];
    const usage = await collector.read(chosen.map(({ metadata }) => metadata.name));
    return chosen.flatMap((node) => {
      const known = usage.get(node.metadata.name);
      return known ? [nodeUsage(node, known)] : [];
    });
  };
  const pods: Measure = async (kernel, filter) => {
    const running = (objects(kernel, "pods", filter) as Pod[]).filter(({ spec, status }) => spec?.nodeName && status?.phase === "Running");
    const usage = await collector.read([...new Set(running.flatMap(({ spec }) => spec.nodeName ?? []))]);
    const containers = new Map([...usage].map(([node, known]) => [node, byPod(known)]));
    return running.flatMap((pod) => {
      const { name, namespace } = pod.metadata;
      const node = pod.spec.nodeName;
      if (!node) return [];
      const known = usage.get(node);
      const measured = known && podUsage(pod, known, containers.get(node)?.get(`${namespace}/${name}`));
      return measured ? [measured] : [];
    });
  };
  return [
    ["metrics.k8s.io/nodes:list", list(nodes, "nodes")],
    ["metrics.k8s.io/nodes:get", get(nodes, "nodes")],
    ["metrics.k8s.io/pods:list", list(pods, "pods")],
    ["metrics.k8s.io/pods:get", get(pods, "pods")],
  ];
}

const coreOf = (kernel: Kernel, resource: string): ResourceDefinition => kernel.definitions.get("", "v1", resource);

function objects(kernel: Kernel, resource: string, filter: Filter): KubeObject[] {
  const found = cacheOf(kernel, coreOf(kernel, resource)).scan(filter.prefix);
  return [...found].filter((entry) => filter.matches(entry)).map(({ object }) => object);
}

/** Selectors apply to the labels and fields of the node or pod itself. */
const filterOfCore = (kernel: Kernel, call: Call, resource: string): Filter =>
  filterOf(coreOf(kernel, resource), call.info.namespace, call.info.name, call.query);

function list(measure: Measure, resource: string): Operation {
  return async (kernel, call, definition) => {
    const measured = await measure(kernel, filterOfCore(kernel, call, resource));
    const entries = measured.map((object) => new Entry("", 0, Buffer.from(jsonText(object)), "0", object));
    return { type: "list", definition, entries, metadata: { resourceVersion: "" } };
  };
}

function get(measure: Measure, resource: string): Operation {
  return async (kernel, call, definition) => {
    const [object] = await measure(kernel, filterOfCore(kernel, call, resource));
    if (object) return { type: "object", code: 200, definition, object };
    // As in metrics-server, an object without measurements gives the same error as one that doesn't exist.
    throw notFound(definition, call.info.namespace === "" ? call.info.name : `${call.info.namespace}/${call.info.name}`);
  };
}
