import { formatMetrics, METRICS_CONTENT_TYPE } from "@flotilla/base/prometheus.ts";
import type { KubeletConfig } from "../../config.ts";
import { readMachineInfo, readResources } from "../../node/machine-info.ts";
import type { WorkerDeps } from "../../worker/deps.ts";
import { respond, respondJson } from "../http.ts";
import type { Route } from "../routes.ts";
import { cadvisorMetrics } from "../stats/cadvisor-metrics.ts";
import type { KubeletMetrics } from "../stats/kubelet-metrics.ts";
import { ProcessMeter } from "../stats/processes.ts";
import { resourceMetrics } from "../stats/resource-metrics.ts";
import { UsageSource } from "../stats/source.ts";
import { buildStatsSummary } from "../stats/summary.ts";
import { VolumeMetrics } from "../stats/volume-metrics.ts";

/**
 * Returns the routes that expose the resource usage of the node and its pods. metrics-server and
 * Prometheus scrape them.
 */
export function statsRoutes(
  deps: Pick<WorkerDeps, "clock" | "runtime" | "podCache" | "volumes">,
  config: KubeletConfig,
  metrics: KubeletMetrics,
): Route[] {
  const usage = new UsageSource(deps, config.nodeCgroup);
  const processes = new ProcessMeter(deps.clock, deps.runtime);
  const volumes = new VolumeMetrics(deps.clock);

  const { cpus, memoryBytes } = readResources(config);
  const machineInfo = { ...readMachineInfo(config.nodeName), cpus, memoryBytes };
  const input = {
    nodeName: config.nodeName,
    startedAtMs: deps.clock.now(),
    memoryBytes,
    rootDirectory: config.rootDirectory,
  };

  const methods = ["GET", "HEAD"];
  return [
    {
      methods: [...methods, "POST"],
      path: "/stats/summary",
      handler: async ({ query }, response) => {
        const onlyCpuAndMemory = ["true", "1"].includes(query.get("only_cpu_and_memory") ?? "");
        respondJson(
          response,
          await buildStatsSummary(
            await usage.read(),
            await processes.read(),
            input,
            onlyCpuAndMemory,
          ),
        );
      },
    },
    {
      methods,
      path: "/metrics",
      handler: async (_, response) => {
        const families = await volumes.families(deps.volumes.claims());
        respond(
          response,
          METRICS_CONTENT_TYPE,
          `${await metrics.registry.metrics()}${formatMetrics(families)}`,
        );
      },
    },
    {
      methods,
      path: "/metrics/probes",
      handler: async (_, response) =>
        respond(response, METRICS_CONTENT_TYPE, await metrics.probes.metrics()),
    },
    {
      methods,
      path: "/metrics/cadvisor",
      handler: async (_, response) =>
        respond(response, METRICS_CONTENT_TYPE, cadvisorMetrics(await usage.read(), machineInfo)),
    },
    {
      methods,
      path: "/metrics/resource",
      handler: async (_, response) =>
        respond(response, METRICS_CONTENT_TYPE, resourceMetrics(await usage.read())),
    },
  ];
}
