import {
  type EndpointSlice,
  EndpointSlices,
  type Namespace,
  Namespaces,
  type Service,
  Services,
} from "@flotilla/api";
import type { Informer, InformerFactory } from "@flotilla/client";
import { type ClusterState, getEndpoints, serviceIPs } from "./cluster-state.ts";

const SERVICE_NAME = "kubernetes.io/service-name";
const IMPORTED_NAME = "multicluster.kubernetes.io/service-name";

export interface ClusterInformers {
  namespaces: Informer<Namespace>;
  services: Informer<Service>;
  slices: Informer<EndpointSlice>;
}

/**
 * Creates the informers for everything that DNS answers depend on, with indexes by address and by
 * service.
 */
export function clusterInformers(factory: InformerFactory): ClusterInformers {
  return {
    namespaces: factory.informer(Namespaces),
    services: factory.informer(Services, { indexers: { ip: serviceIPs, import: importedAs } }),
    slices: factory.informer(EndpointSlices, {
      indexers: {
        service: (slice) => [ownerKey(slice)],
        ip: (slice) =>
          slice.addressType === "FQDN"
            ? []
            : [...new Set((slice.endpoints ?? []).flatMap((e) => e.addresses))],
      },
    }),
  };
}

export function createClusterState({
  namespaces,
  services,
  slices,
}: ClusterInformers): ClusterState {
  const endpoints = (namespace: string, service: string) =>
    getEndpoints(slices.lister.byIndex("service", `${namespace}/${service}`));
  return {
    namespaceExists: (name) => namespaces.lister.get(name) !== undefined,
    service: (namespace, name) => services.lister.get(name, namespace),
    importedService: (namespace, name) =>
      services.lister.byIndex("import", `${namespace}/${name}`)[0],
    endpoints,
    servicesByIP: (ip) => services.lister.byIndex("ip", ip),
    endpointsByIP(ip) {
      const owners = new Set(slices.lister.byIndex("ip", ip).map(ownerKey));
      return [...owners].flatMap((key) => {
        const [namespace, service] = key.split("/") as [string, string];
        if (!services.lister.get(service, namespace)) return [];
        return endpoints(namespace, service)
          .filter((e) => e.ip === ip)
          .map((endpoint) => ({ namespace, service, endpoint }));
      });
    },
  };
}

/**
 * Returns the index key of a Service, which is the multicluster service name of an imported
 * Service.
 */
const importedAs = ({ metadata }: Service): string[] => {
  const name = metadata.labels?.[IMPORTED_NAME];
  return name ? [`${metadata.namespace}/${name}`] : [];
};

function ownerKey(slice: EndpointSlice): string {
  return `${slice.metadata.namespace}/${slice.metadata.labels?.[SERVICE_NAME] ?? ""}`;
}
