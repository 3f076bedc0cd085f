import type { EndpointSlice, Service, Stored } from "@flotilla/api";

export interface ServiceAddresses {
  namespace: string;
  name: string;
  /** The cluster IPs. A headless Service has none. */
  addresses: string[];
  /** The Service's endpoints. */
  endpoints: Endpoint[];
}

export interface Endpoint {
  address: string;
  /** The endpoint's port, or 0 if the Service has no ports. */
  port: number;
  /** The hostname of a StatefulSet's pod, which has a DNS name of its own. */
  hostname?: string;
}

export const SERVICE_LABEL = "kubernetes.io/service-name";
/** What may follow "service.namespace" in a name that a pod looks up. */
const CLUSTER_SUFFIX = /\.svc(\.cluster\.local\.?)?$/;

export function buildServices(
  services: readonly Stored<Service>[],
  slices: readonly EndpointSlice[],
): ServiceAddresses[] {
  const getKey = (namespace: string | undefined, name: string | undefined) =>
    `${namespace}/${name}`;
  const byService = Map.groupBy(slices, ({ metadata }) =>
    getKey(metadata.namespace, metadata.labels?.[SERVICE_LABEL]),
  );
  return services.map(({ metadata, spec }) => ({
    namespace: metadata.namespace,
    name: metadata.name,
    addresses: (spec?.clusterIPs ?? []).filter((address) => address !== "None"),
    endpoints: (byService.get(getKey(metadata.namespace, metadata.name)) ?? []).flatMap(
      listEndpoints,
    ),
  }));
}

function listEndpoints(slice: EndpointSlice): Endpoint[] {
  if (slice.addressType === "FQDN") return [];
  const ports = slice.ports?.length ? slice.ports.map(({ port }) => port ?? 0) : [0];
  return (slice.endpoints ?? []).flatMap(({ addresses, hostname }) =>
    addresses.flatMap((address) =>
      ports.map((port) => ({ address, port, ...(hostname ? { hostname } : {}) })),
    ),
  );
}

/**
 * Looks up the name of a Service, or of a pod behind one, as a pod in `namespace` would: "web",
 * "web.shop", "web.shop.svc.cluster.local" or "db-0.db.shop.svc". Returns no address for other
 * names.
 */
export function resolveInCluster(
  host: string,
  services: readonly ServiceAddresses[],
  namespace: string,
): string[] {
  const short = host.toLowerCase().replace(CLUSTER_SUFFIX, "");
  for (const candidate of CLUSTER_SUFFIX.test(host) ? [short] : [`${short}.${namespace}`, short]) {
    const [inNamespace, name, hostname, ...rest] = candidate.split(".").reverse();
    const service = services.find((each) => each.namespace === inNamespace && each.name === name);
    if (!service || rest.length > 0) continue;
    if (hostname === undefined && service.addresses.length > 0) return service.addresses;
    const endpoints = service.endpoints.filter(
      (endpoint) => hostname === undefined || endpoint.hostname === hostname,
    );
    if (endpoints.length > 0) return [...new Set(endpoints.map(({ address }) => address))];
  }
  return [];
}
