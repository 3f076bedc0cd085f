import { beforeFirst } from "@flotilla/base";
import { type Key, type LiveTable, listEntries } from "@flotilla/recording";

/**
 * A number of connections, or of connections per second, that kube-proxy has forwarded to one
 * endpoint of a Service.
 */
export interface EndpointCount {
  /** The Service's port, as "namespace/name:port". */
  service: string;
  /** The endpoint, as "IP:PORT". An IPv6 address is in brackets. */
  endpoint: string;
  value: number;
}

const SAMPLE =
  /^flotilla_kubeproxy_endpoint_connections_total\{service="([^"]+)",endpoint="([^"]+)"\} (\d+)$/gm;

/** Parses the connection counters from kube-proxy's /metrics. */
export const parseEndpointCounts = (metrics: string): EndpointCount[] =>
  [...metrics.matchAll(SAMPLE)].map(([, service = "", endpoint = "", value]) => ({
    service,
    endpoint,
    value: Number(value),
  }));

/**
 * Returns the connections per second between two readings of one kube-proxy's counters. A counter
 * that has decreased was reset.
 */
export function ratesBetween(
  before: readonly EndpointCount[],
  after: readonly EndpointCount[],
  intervalMs: number,
): EndpointCount[] {
  const previous = new Map(
    before.map(({ service, endpoint, value }) => [`${service} ${endpoint}`, value]),
  );
  return after.map(({ service, endpoint, value }) => {
    const old = previous.get(`${service} ${endpoint}`) ?? 0;
    return { service, endpoint, value: ((value >= old ? value - old : value) * 1000) / intervalMs };
  });
}

/** Replaces all "connections" entries with these rates, summed over nodes and ports. */
export function setConnectionRates(live: LiveTable, rates: readonly EndpointCount[]): void {
  const services = new Map<Key<"connections">, Record<string, number>>();
  for (const { service, endpoint, value } of rates) {
    if (!(value > 0)) continue;
    const key: Key<"connections"> = `connections/${beforeFirst(service, ":")}`;
    const address = endpoint.replace(/^\[|\]?:\d+$/g, "");
    const perSecond = services.get(key) ?? {};
    perSecond[address] = Math.round(((perSecond[address] ?? 0) + value) * 10) / 10;
    services.set(key, perSecond);
  }
  for (const [key] of [...listEntries(live.table, "connections")]) {
    if (!services.has(key)) live.delete(key);
  }
  for (const [key, perSecond] of services) live.set(key, { perSecond });
}
