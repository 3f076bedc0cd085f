import type { Component, MainDeps } from "@flotilla/process";
import type { KubeletConfig } from "./config.ts";
import type { ObservedPod } from "./cri/observed.ts";
import type { KubeletDeps } from "./deps.ts";
import { formatError } from "./errors.ts";
import type { Host } from "./host/host.ts";
import { createLinuxHost, type LinuxDeps } from "./host/linux.ts";
import { Kubelet } from "./kubelet.ts";
import { createRoutes } from "./server/handlers/index.ts";
import { statsRoutes } from "./server/handlers/stats.ts";
import { startHealthz } from "./server/healthz.ts";
import { startNodeServer } from "./server/node-server.ts";
import { startPodResources } from "./server/pod-resources.ts";
import { KubeletMetrics } from "./server/stats/kubelet-metrics.ts";
import { measuredMounter } from "./server/stats/mount-metrics.ts";

export type { KubeletConfig } from "./config.ts";
export type { KubeletDeps } from "./deps.ts";

/**
 * Creates a kubelet on this Linux node and starts it, together with its servers.
 * @throws Error if one of its ports is in use
 */
export async function createKubelet(
  baseDeps: Omit<KubeletDeps, "host"> & LinuxDeps & Pick<MainDeps, "zPages">,
  config: KubeletConfig,
): Promise<Component & { kubelet: Kubelet; port: number; metrics: KubeletMetrics }> {
  const metrics = new KubeletMetrics(baseDeps.clock, config.nodeName);
  const runtime = metrics.timed(baseDeps.runtime);
  const linux = createLinuxHost({ ...baseDeps, runtime }, config);
  const host: Host = {
    ...linux,
    createMounter: (plugins) =>
      measuredMounter(linux.createMounter(plugins), baseDeps.clock, metrics.registry),
  };

  const deps = { ...baseDeps, metrics, runtime, host };
  const kubelet = new Kubelet(deps, config);
  metrics.observe(() => countPodsAndContainers(kubelet.components.workerDeps.podCache.known()));

  const { server } = config;
  const healthz =
    server.healthzPort > 0
      ? await startHealthz(server.healthzAddress, server.healthzPort)
      : undefined;
  const serve = () =>
    startNodeServer(
      { ...deps, client: deps.api?.client, metrics },
      config,
      createRoutes(
        kubelet,
        config,
        statsRoutes(kubelet.components.workerDeps, config, metrics),
        baseDeps.zPages,
      ),
    );
  // A port of -1 turns the server off, and 0 lets the system choose one.
  const nodeServer = server.port >= 0 ? await serve() : undefined;

  kubelet.start(nodeServer?.port ?? 0);
  const podResources = startPodResources(kubelet.components, config.rootDirectory).catch(
    (error) => {
      baseDeps.log.error("could not start the pod resources server", { error: formatError(error) });
      return undefined;
    },
  );

  return {
    kubelet,
    metrics,
    port: nodeServer?.port ?? 0,
    async stop() {
      await (await podResources)?.stop();
      await kubelet.stop();
      healthz?.close();
      await nodeServer?.stop();
      deps.runtime.close();
    },
  };
}

/** Counts the pods that have a ready sandbox, and all containers by their state. */
function countPodsAndContainers(pods: readonly ObservedPod[]): {
  pods: number;
  containers: Record<string, number>;
} {
  const containers: Record<string, number> = {};
  for (const { state } of pods.flatMap((pod) => pod.containers)) {
    containers[state] = (containers[state] ?? 0) + 1;
  }
  return {
    pods: pods.filter(({ sandboxes }) => sandboxes.some(({ ready }) => ready)).length,
    containers,
  };
}
