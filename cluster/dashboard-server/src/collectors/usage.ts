import { NodeMetricsResource, quantityMilliValue, quantityValue } from "@flotilla/api";
import { HOLLOW_LABEL } from "@flotilla/api/hollow.ts";
import type { AnyCluster, Collector, Sources } from "../collector.ts";

/**
 * The timeout for listing node metrics. The API server waits up to 5 s for a kubelet that it hasn't
 * scraped lately, so with less, one slow node would hide the usage of all.
 */
const TIMEOUT_MS = 10_000;

/** Collects CPU and memory usage per node, as `kubectl top nodes` shows it. */
export function usage({ nodes }: Sources): Collector<AnyCluster> {
  return {
    name: "usage",
    watchedMs: 5000,
    idleMs: undefined,
    async poll(cluster) {
      const options = {
        labelSelector: `!${HOLLOW_LABEL}`,
        signal: AbortSignal.timeout(TIMEOUT_MS),
      };
      const { items } = await cluster.apiClient().list(NodeMetricsResource, options);
      for (const { metadata, usage } of items) {
        const node = nodes.get(metadata.name);
        if (!node) continue;
        const measured = {
          cpuMillicores: quantityMilliValue(usage["cpu"]),
          memoryBytes: quantityValue(usage["memory"]),
        };
        nodes.set(metadata.name, { ...node, ...measured });
      }
    },
  };
}
