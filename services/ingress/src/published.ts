import type { Service } from "@flotilla/api";
import { zip } from "@flotilla/base";

export interface Address {
  ip?: string;
  hostname?: string;
}

/**
 * Returns the addresses at which a service can be reached from outside, as ingress-nginx publishes
 * them for each type of service.
 */
export function publishedAddresses(service: Service | undefined): Address[] {
  const { type, clusterIP, externalIPs = [] } = service?.spec ?? {};
  const external = externalIPs.map((ip) => ({ ip }));
  if (type === "LoadBalancer") {
    const loadBalancerAddresses = (service?.status?.loadBalancer?.ingress ?? []).map(
      ({ ip, hostname }) => (ip ? { ip } : { hostname }),
    );
    return [...loadBalancerAddresses, ...external];
  }
  return [...external, ...(clusterIP && clusterIP !== "None" ? [{ ip: clusterIP }] : [])];
}

export const sameAddresses = (a: readonly Address[], b: readonly Address[]): boolean =>
  a.length === b.length &&
  zip(a, b).every(([one, other]) => one.ip === other.ip && one.hostname === other.hostname);
