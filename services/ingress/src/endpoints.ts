import type { EndpointSlice, Service } from "@flotilla/api";
import { joinHostPort } from "@flotilla/base";
import type { Informer } from "@flotilla/client";
import type { EndpointsOf } from "./proxy/balancer.ts";

const SERVICE_NAME = "kubernetes.io/service-name";
export const BY_SERVICE = "service";

/** Returns the key under which an EndpointSlice is in the index BY_SERVICE. */
export const serviceOfSlice = ({ metadata }: EndpointSlice): string[] => {
  const name = metadata.labels?.[SERVICE_NAME];
  return name === undefined ? [] : [`${metadata.namespace}/${name}`];
};

/**
 * Returns a function that finds the ready pods behind a port. It returns the same array until the
 * service's endpoints change.
 */
export function createEndpoints(
  slices: Informer<EndpointSlice>,
  services: Informer<Service>,
): EndpointsOf {
  const cache = new Map<string, Map<string, readonly string[]>>();
  const invalidate = (slice: EndpointSlice) => {
    for (const key of serviceOfSlice(slice)) cache.delete(key);
  };
  slices.subscribe({ add: invalidate, update: invalidate, delete: invalidate });
  return ({ service, portName, port }) => {
    const [namespace, name] = service.split("/") as [string, string];
    const { type, externalName } = services.lister.get(name, namespace)?.spec ?? {};
    if (type === "ExternalName") return externalName ? [`${externalName}:${port}`] : [];
    let ports = cache.get(service);
    if (!ports) {
      ports = new Map();
      cache.set(service, ports);
    }
    let addresses = ports.get(portName);
    if (!addresses) {
      addresses = readyAddresses(slices.lister.byIndex(BY_SERVICE, service), portName);
      ports.set(portName, addresses);
    }
    return addresses;
  };
}

/** Returns the ready endpoints, falling back to those that are terminating but still serving. */
export function readyAddresses(
  slices: readonly EndpointSlice[],
  portName: string,
): readonly string[] {
  const ready = new Set<string>();
  const terminating = new Set<string>();
  for (const { ports, endpoints } of slices) {
    const port = ports?.find(
      ({ name, protocol }) => (name ?? "") === portName && (protocol ?? "TCP") === "TCP",
    )?.port;
    if (!port) continue;
    for (const { addresses, conditions } of endpoints ?? []) {
      const [ip] = addresses;
      if (ip === undefined) continue;
      const address = joinHostPort(ip, port);
      if (conditions?.ready ?? true) {
        ready.add(address);
      } else if (conditions?.serving && conditions.terminating) {
        terminating.add(address);
      }
    }
  }
  return [...(ready.size > 0 ? ready : terminating)].sort();
}
