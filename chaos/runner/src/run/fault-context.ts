import {
  type EndpointSlice,
  EndpointSlices,
  type Node,
  Nodes,
  type Pod,
  Pods,
  type Service,
  Services,
  type Stored,
} from "@flotilla/api";
import type { Clock, Random } from "@flotilla/base";
import type { FaultContext } from "@flotilla/chaos-experiment";
import { buildServices } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import type { ClusterView } from "../watch/cluster-view.ts";
import type { Control } from "./control.ts";

/** The objects from which faults select their targets. */
export interface Objects {
  pods: readonly Stored<Pod>[];
  nodes: readonly Stored<Node>[];
  services: readonly Stored<Service>[];
  slices: readonly EndpointSlice[];
}

/** Lists them from an API server. */
export async function listedObjects(api: ApiClient): Promise<Objects> {
  const fromCache = { resourceVersion: "0" };
  const [pods, nodes, services, slices] = await Promise.all([
    api.list(Pods, fromCache),
    api.list(Nodes, fromCache),
    api.list(Services, fromCache),
    api.list(EndpointSlices, fromCache),
  ]);
  return { pods: pods.items, nodes: nodes.items, services: services.items, slices: slices.items };
}

/** Reads them from the informer caches, which works even if no API server is available. */
export const watchedObjects = ({ pods, nodes, services, slices }: ClusterView): Objects => ({
  pods: pods.lister.list(),
  nodes: nodes.lister.list(),
  services: services.lister.list(),
  slices: slices.lister.list(),
});

/** Takes a snapshot of the cluster, from which faults select their targets. */
export async function readContext(
  {
    api,
    control,
    clock,
    random,
  }: { api: ApiClient; control: Control; clock: Clock; random: Random },
  namespace: string,
  objects: Objects | Promise<Objects>,
): Promise<FaultContext> {
  const [{ nodes: nodeStatuses, components }, { pods, nodes, services, slices }] =
    await Promise.all([control.status(), objects]);
  return {
    random,
    namespace,
    api,
    pods,
    nodes,
    services: buildServices(services, slices),
    nodeStatuses,
    components,
    kill: control.kill,
    injectOnce: control.injectOnce,
    now: () => clock.now(),
  };
}
