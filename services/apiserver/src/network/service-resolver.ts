import type { ServiceSpec } from "@flotilla/api";
import { type Random, randomItem } from "@flotilla/base";
import { type CacheReader, cachedObject, cachedObjects } from "../storage/cached.ts";

export interface Address {
  host: string;
  port: number;
}

export interface ServiceReference {
  namespace: string;
  name: string;
  port: number;
}

/**
 * Returns the address at which the API server reaches a Service, like upstream's ServiceResolver.
 * @throws Error with upstream's message if there is none
 */
export type ServiceResolver = (service: ServiceReference) => Address;

type Store = Pick<CacheReader, "cache">;

/**
 * Creates the default resolver, which chooses a Service's cluster IP or external name. Connections
 * to a cluster IP depend on the kube-proxy of the API server's node.
 */
export const createClusterIpResolver =
  (store: Store): ServiceResolver =>
  (service) => {
    const { port } = service;
    const spec = getServiceSpec(store, service);
    if (spec.type === "ExternalName" && spec.externalName) return { host: spec.externalName, port };
    if (!spec.clusterIP || spec.clusterIP === "None") {
      throw new Error(`cannot route to service with ClusterIP "None"`);
    }

    getPortName(spec, service);
    return { host: spec.clusterIP, port };
  };

/**
 * Creates the resolver for --enable-aggregator-routing, which chooses a ready endpoint at random.
 */
export const createEndpointResolver =
  (store: Store, random: Random): ServiceResolver =>
  (service) => {
    const { namespace, name, port } = service;
    const spec = getServiceSpec(store, service);
    if (spec.type === "ExternalName" && spec.externalName) return { host: spec.externalName, port };

    const addresses = readyAddresses(store, namespace, name, getPortName(spec, service));
    if (addresses.length === 0) {
      throw new Error(`no endpoints available for service ${JSON.stringify(name)}`);
    }
    return randomItem(random, addresses);
  };

function getServiceSpec(store: Store, { namespace, name }: ServiceReference): ServiceSpec {
  const spec = cachedObject(store, "services", namespace, name)?.spec;
  if (!spec) throw new Error(`service ${JSON.stringify(name)} not found`);
  return spec;
}

function getPortName(spec: ServiceSpec, { name, port }: ServiceReference): string {
  const found = spec.ports?.find((each) => each.port === port);
  if (!found) throw new Error(`no service port ${port} found for service ${JSON.stringify(name)}`);
  return found.name ?? "";
}

/**
 * Returns the addresses of the service's ready pods.
 * @param portName the name of the service's port, or "" if it has none
 */
export function readyAddresses(
  store: Store,
  namespace: string,
  service: string,
  portName: string,
): Address[] {
  const found: Address[] = [];
  for (const slice of cachedObjects(store, "endpointslices", namespace)) {
    if (slice.metadata.labels?.["kubernetes.io/service-name"] !== service) continue;
    const port = slice.ports?.find((one) => (one.name ?? "") === portName)?.port;
    if (port === undefined) continue;
    for (const { addresses, conditions } of slice.endpoints ?? []) {
      if (conditions?.ready !== false && addresses[0]) found.push({ host: addresses[0], port });
    }
  }
  return found;
}
