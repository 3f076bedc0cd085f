import { type Random, randomItem } from "@flotilla/base";
import { type CacheReader, cachedObject, cachedObjects } from "../storage/cached.ts";

export interface Address {
  host: string;
  port: number;
}

/**
 * Returns an address of a Service that this process can reach. This is a ready pod, chosen at
 * random, since cluster IPs work only on nodes with a kube-proxy. Without a ready pod it is the
 * cluster IP, which upstream always dials, so that the connection fails as it does there.
 * @throws Error with upstream's message if the service or the port doesn't exist, or a headless
 *   service has no ready pod
 */
export function serviceEndpoint(
  store: Pick<CacheReader, "cache">,
  random: Random,
  { namespace, name, port }: { namespace: string; name: string; port: number },
): Address {
  const spec = cachedObject(store, "services", namespace, name)?.spec;
  if (!spec) throw new Error(`service ${JSON.stringify(name)} not found`);
  if (spec.type === "ExternalName" && spec.externalName) return { host: spec.externalName, port };
  const servicePort = spec.ports?.find((one) => one.port === port);
  if (!servicePort)
    throw new Error(`no service port ${port} found for service ${JSON.stringify(name)}`);
  const pods = readyAddresses(store, namespace, name, servicePort.name ?? "");
  if (pods.length > 0) return randomItem(random, pods);
  if (!spec.clusterIP || spec.clusterIP === "None") {
    throw new Error(`no endpoints available for service ${JSON.stringify(name)}`);
  }
  return { host: spec.clusterIP, port };
}

/**
 * Returns the addresses of the service's ready pods.
 * @param portName the name of the service's port, or "" if it has none
 */
export function readyAddresses(
  store: Pick<CacheReader, "cache">,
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
