import {
  ConfigMaps,
  type EndpointSlice,
  EndpointSlices,
  type KubeObject,
  type Pod,
  Pods,
  Secrets,
  type Service,
  Services,
  type Stored,
} from "@flotilla/api";
import { SERVICE_LABEL } from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";

/** The objects of a namespace from which data stores are recognized. */
export interface Inventory {
  /** The namespace's pods, except those that have terminated or are being deleted. */
  pods: Stored<Pod>[];
  services: Stored<Service>[];
  slices: EndpointSlice[];
  configMaps: Map<string, Record<string, string>>;
  /** The keys of each Secret. Its values aren't kept, so that they can't end up in a file. */
  secretKeys: Map<string, string[]>;
  /** The namespace's custom resources, as the manifests have them. */
  customResources: readonly KubeObject[];
}

export async function readInventory(
  api: ApiClient,
  namespace: string,
  customResources: readonly KubeObject[],
): Promise<Inventory> {
  const [pods, services, slices, configMaps, secrets] = await Promise.all([
    api.list(Pods, { namespace }),
    api.list(Services, { namespace }),
    api.list(EndpointSlices, { namespace }),
    api.list(ConfigMaps, { namespace }),
    api.list(Secrets, { namespace }),
  ]);
  return {
    pods: pods.items.filter(
      ({ metadata, status }) =>
        !metadata.deletionTimestamp && status?.phase !== "Succeeded" && status?.phase !== "Failed",
    ),
    customResources,
    services: services.items,
    slices: slices.items,
    configMaps: new Map(configMaps.items.map(({ metadata, data = {} }) => [metadata.name, data])),
    secretKeys: new Map(
      secrets.items.map(({ metadata, data = {} }) => [metadata.name, Object.keys(data)]),
    ),
  };
}

/**
 * Returns the pods that are a Service's ready endpoints. They are matched by address, since
 * Patroni's endpoints name no pod.
 */
export function findEndpoints(
  service: Stored<Service>,
  { slices, pods }: Inventory,
): Stored<Pod>[] {
  const addresses = slices
    .filter(({ metadata }) => metadata.labels?.[SERVICE_LABEL] === service.metadata.name)
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready !== false)
    .flatMap(({ addresses }) => addresses);
  return pods.filter(({ status }) => addresses.includes(status?.podIP ?? ""));
}
