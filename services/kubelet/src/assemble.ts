import type { Component, MainDeps } from "@flotilla/process";
import type { KubeletConfig } from "./config.ts";
import type { ObservedPod } from "./cri/observed.ts";
import { messageOf } from "./errors.ts";
import { createLinuxHost, type LinuxDeps } from "./host/linux.ts";
import { Kubelet } from "./kubelet.ts";
import type { KubeletPorts } from "./ports.ts";
import { startHealthz } from "./server/healthz.ts";
import { startNodeServer } from "./server/node-server.ts";
import { createRoutes } from "./server/pages/index.ts";
import { statsRoutes } from "./server/pages/stats.ts";
import { startPodResources } from "./server/pod-resources.ts";
import { KubeletMetrics } from "./server/stats/kubelet-metrics.ts";

export type { KubeletConfig } from "./config.ts";
export type { KubeletPorts } from "./ports.ts";

/** Creates a kubelet on this Linux node and starts it, together with its servers. @throws Error if one of its ports is in use */
export async function createKubelet(
  given: Omit<KubeletPorts, "host"> & LinuxDeps & Pick<MainDeps, "zPages">,
  config: KubeletConfig,
): Promise<Component & { kubelet: Kubelet; port: number }> {
  const metrics = new KubeletMetrics(given.clock, config.nodeName);
  const runtime = metrics.timed(given.runtime);
  const ports = { ...given, metrics, runtime, host: createLinuxHost({ ...given, runtime }, config) };
  const kubelet = new Kubelet(ports, config);
  metrics.observe(() => running(kubelet.components.kit.podCache.known()));
  const { server } = config;
  const healthz =
    server.healthzPort > 0 ? await startHealthz(server.healthzAddress, server.healthzPort, () => kubelet.healthy()) : undefined;
  const serve = () =>
    startNodeServer(
      { ...ports, client: ports.api?.client, metrics },
      config,
      createRoutes(kubelet, config, statsRoutes(kubelet.components.kit, config, metrics), given.zPages),
    );
  const node = server.port >= 0 ? await serve() : undefined;
  kubelet.start(node?.port ?? 0);
  const podResources = startPodResources(kubelet.components, config.rootDirectory).catch((error) => {
    given.log.error("monitoring tools can't ask for the pods' devices", { error: messageOf(error) });
    return undefined;
  });
  return {
    kubelet,
    port: node?.port ?? 0,
    async stop() {
      await (await podResources)?.stop();
      await kubelet.stop();
      healthz?.close();
      await node?.stop();
      ports.runtime.close();
    },
  };
}

function running(pods: readonly ObservedPod[]): { pods: number; containers: Record<string, number> } {
  const containers: Record<string, number> = {};
  for (const { state } of pods.flatMap((pod) => pod.containers)) containers[state] = (containers[state] ?? 0) + 1;
  return { pods: pods.filter(({ sandboxes }) => sandboxes.some(({ ready }) => ready)).length, containers };
}
