import type { EndpointSlice, Service } from "@flotilla/api";

/**
 * An endpoint address of a Service, with its own hostname. Queries for headless Services are
 * answered from these.
 */
export interface Endpoint {
  ip: string;
  /**
   * The label in front of the service's name: the pod's hostname, or its address written with
   * dashes if it has none.
   */
  hostname: string;
  ports: { name: string; protocol: string; port: number }[];
}

/** The cluster state that the zone needs, backed by the informer caches. */
export interface ClusterState {
  namespaceExists(name: string): boolean;
  service(namespace: string, name: string): Service | undefined;
  /** Returns the derived Service for an imported multicluster Service of this name. */
  importedService(namespace: string, name: string): Service | undefined;
  /**
   * Returns the ready endpoints of a service. With publishNotReadyAddresses the slices mark all
   * endpoints as ready.
   */
  endpoints(namespace: string, service: string): Endpoint[];
  servicesByIP(ip: string): Service[];
  endpointsByIP(ip: string): { namespace: string; service: string; endpoint: Endpoint }[];
}

export function getEndpoints(slices: readonly EndpointSlice[]): Endpoint[] {
  const byAddress = new Map<string, Endpoint>();
  for (const slice of slices) {
    if (slice.addressType === "FQDN") continue;
    const ports = (slice.ports ?? []).map((p) => ({
      name: p.name ?? "",
      protocol: p.protocol ?? "TCP",
      port: p.port ?? 0,
    }));
    for (const endpoint of slice.endpoints ?? []) {
      if (endpoint.conditions?.ready === false) continue;
      for (const ip of endpoint.addresses) {
        const known = byAddress.get(ip);
        if (known) {
          addPorts(known, ports);
        } else {
          byAddress.set(ip, {
            ip,
            hostname: endpoint.hostname || toDashedIp(ip),
            ports: [...ports],
          });
        }
      }
    }
  }
  return [...byAddress.values()];
}

function addPorts(endpoint: Endpoint, ports: Endpoint["ports"]): void {
  for (const p of ports) {
    if (
      !endpoint.ports.some(
        (q) => q.name === p.name && q.protocol === p.protocol && q.port === p.port,
      )
    ) {
      endpoint.ports.push(p);
    }
  }
}

export function toDashedIp(ip: string): string {
  return ip.replace(/[.:]/g, "-");
}

export function serviceIPs(service: Service): string[] {
  const all = service.spec?.clusterIPs ?? (service.spec?.clusterIP ? [service.spec.clusterIP] : []);
  return all.filter((ip) => ip !== "" && ip !== "None");
}

export function isHeadless(service: Service): boolean {
  return service.spec?.clusterIP === "None";
}
