import type { Node, NodeMetrics, Pod, PodMetrics } from "@flotilla/api";
import type { Usage } from "./collector.ts";
import { type ContainerUsage, CPU_WINDOW } from "./summary.ts";

const API_VERSION = "metrics.k8s.io/v1beta1";

/** Formats CPU in nanocores and memory in kibibytes, as upstream. */
const resources = ({ cpu, memory }: Omit<ContainerUsage, "name">): Record<string, string> => ({
  cpu: cpu?.usageNanoCores ? `${Math.round(cpu.usageNanoCores)}n` : "0",
  memory: `${Math.floor((memory?.workingSetBytes ?? 0) / 1024)}Ki`,
});

const toTimestamp = (timeMs: number): string =>
  new Date(Math.floor(timeMs / 1000) * 1000).toISOString().replace(".000Z", "Z");

function measured(object: Node | Pod, { atMs }: Usage) {
  const { name, namespace, labels } = object.metadata;
  const timestamp = toTimestamp(atMs);
  return {
    apiVersion: API_VERSION,
    metadata: {
      name,
      ...(namespace ? { namespace } : {}),
      creationTimestamp: timestamp,
      ...(labels ? { labels } : {}),
    },
    timestamp,
    window: CPU_WINDOW,
  };
}

export function nodeUsage(node: Node, usage: Usage): NodeMetrics {
  return { kind: "NodeMetrics", ...measured(node, usage), usage: resources(usage.summary.node) };
}

/**
 * Returns a pod's metrics. Returns undefined if the kubelet hasn't measured any container of the
 * pod yet.
 */
export function podUsage(
  pod: Pod,
  usage: Usage,
  containers: readonly ContainerUsage[] | undefined,
): PodMetrics | undefined {
  if (!containers || containers.length === 0) return undefined;
  return {
    kind: "PodMetrics",
    ...measured(pod, usage),
    containers: containers.map((container) => ({
      name: container.name,
      usage: resources(container),
    })),
  };
}

/** Returns the containers of each pod, sorted by name. Keys are "namespace/pod". */
export function byPod({ summary }: Usage): Map<string, ContainerUsage[]> {
  return new Map(
    summary.pods.map(({ podRef, containers }) => [
      `${podRef.namespace}/${podRef.name}`,
      // The kubelet still lists a container for a while after it has exited, but without memory
      // usage.
      containers
        .filter(({ memory }) => memory?.workingSetBytes !== undefined)
        .sort((a, b) => (a.name < b.name ? -1 : 1)),
    ]),
  );
}
