import type { Node, NodeMetrics, Pod, PodMetrics, Stored } from "@flotilla/api";
import type { UsageCollector } from "./collector.ts";
import { byPod, nodeUsage, podUsage } from "./objects.ts";

type Collector = Pick<UsageCollector, "read">;

/** Omits the nodes whose kubelet doesn't respond. */
export async function measureNodes(
  collector: Collector,
  nodes: readonly Stored<Node>[],
): Promise<NodeMetrics[]> {
  const usage = await collector.read(nodes.map(({ metadata }) => metadata.name));
  return nodes
    .map((node) => {
      const known = usage.get(node.metadata.name);
      return known ? nodeUsage(node, known) : undefined;
    })
    .filter((metrics) => metrics !== undefined);
}

/** Omits the pods that aren't running, or haven't been measured yet. */
export async function measurePods(
  collector: Collector,
  pods: readonly Pod[],
): Promise<PodMetrics[]> {
  const running = pods.filter(({ status }) => status?.phase === "Running");
  const nodes = new Set(
    running.map(({ spec }) => spec?.nodeName ?? "").filter((name) => name !== ""),
  );
  const usage = await collector.read([...nodes]);
  const containers = new Map([...usage].map(([node, known]) => [node, byPod(known)]));

  return running
    .map((pod) => {
      const { name, namespace } = pod.metadata;
      const node = pod.spec?.nodeName ?? "";
      const known = usage.get(node);
      return known && podUsage(pod, known, containers.get(node)?.get(`${namespace}/${name}`));
    })
    .filter((metrics) => metrics !== undefined);
}
