import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Container } from "@flotilla/api";
import { bind, type RunningServer, startServer } from "@flotilla/rpc";
import {
  type ContainerResources,
  type PodResources,
  PodResourcesListerService,
} from "@flotilla/rpc/pod-resources";
import type { KubeletComponents } from "../components.ts";
import { initContainers, isSidecar, mainContainers, type Pod } from "../pods/pod.ts";

/**
 * Serves the pod resources API, which reports the devices of each pod to monitoring agents
 * (KEP-606, KEP-3695), at `<root>/pod-resources/kubelet.sock`.
 */
export async function startPodResources(
  { workerDeps, workers }: Pick<KubeletComponents, "workerDeps" | "workers">,
  root: string,
): Promise<RunningServer> {
  const describeContainer = (pod: Pod, container: Container): ContainerResources => ({
    name: container.name,
    devices: workerDeps.devices.assigned(pod, container.name),
    dynamicResources: (workerDeps.claims?.assigned(pod, container) ?? []).map(
      ({ claim, devices }) => ({
        claimName: claim.name,
        claimNamespace: claim.namespace,
        claimResources: devices.map(({ driver, poolName, deviceName, cdiDeviceIds }) => ({
          cdiDevices: cdiDeviceIds.map((name) => ({ name })),
          driverName: driver,
          poolName,
          deviceName,
        })),
      }),
    ),
  });

  const describeResources = (pod: Pod): PodResources => ({
    name: pod.metadata.name,
    namespace: pod.metadata.namespace,
    containers: [...initContainers(pod).filter(isSidecar), ...mainContainers(pod)].map(
      (container) => describeContainer(pod, container),
    ),
  });
  const active = () => workers.active().map(({ pod }) => pod);

  const service = bind(PodResourcesListerService, {
    list: () => ({ podResources: active().map(describeResources) }),
    getAllocatableResources: () => ({ devices: workerDeps.devices.available() }),
    get({ podName, podNamespace }) {
      const pod = active().find(
        ({ metadata }) => metadata.name === podName && metadata.namespace === podNamespace,
      );
      if (!pod) throw new Error(`pod ${podName} in namespace ${podNamespace} not found`);
      return { podResources: describeResources(pod) };
    },
  });

  const dir = join(root, "pod-resources");
  const socket = join(dir, "kubelet.sock");
  mkdirSync(dir, { recursive: true, mode: 0o750 });
  rmSync(socket, { force: true });
  return startServer({ address: `unix://${socket}`, services: [service] });
}
