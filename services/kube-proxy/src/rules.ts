import type { EndpointSlice, Service } from "@flotilla/api";
import { familyOf, joinHostPort } from "@flotilla/base";
import type { Rule } from "@flotilla/forwarding";
import { chooseBackends, endpointsOf, type Place, type PortEndpoint } from "./endpoints.ts";

export interface NodeFacts extends Place {
  /** Addresses of this machine that serve node ports, IPv4 and IPv6. */
  nodePortAddresses: readonly string[];
  /** All addresses from which this machine's own processes may connect. */
  ownAddresses: readonly string[];
  /** Whether the addresses of services are in the machine's own network namespace, together with pods that have hostNetwork. */
  sharesPorts: boolean;
  /** The ranges of pods' addresses. */
  podRanges: readonly string[];
}

/** Clients in the cluster, as far as this node can know them: the pods, and this machine itself. */
const insiders = ({ podRanges, ownAddresses }: NodeFacts): string[] => [
  ...podRanges,
  ...ownAddresses.map((ip) => `${ip}/${familyOf(ip) === "IPv6" ? 128 : 32}`),
];

const EVERYBODY = ["0.0.0.0/0", "::/0"];

const DEFAULT_AFFINITY_SECONDS = 10_800; // core/v1 ClientIPConfig.timeoutSeconds
const PROXY_NAME_LABEL = "service.kubernetes.io/service-proxy-name";
const HEADLESS_LABEL = "service.kubernetes.io/headless";

/**
 * Computes the rules for all services, by key. If several rules have the same key, the first one counts. This function is pure.
 */
export function planRules(services: readonly Service[], slices: readonly EndpointSlice[], facts: NodeFacts): Map<string, Rule> {
  const slicesOf = groupByService(slices);
  const rules = new Map<string, Rule>();
  const inside = insiders(facts);
  for (const service of sortByAge(services)) {
    if (!proxied(service)) continue;
    const own = slicesOf.get(`${service.metadata.namespace}/${service.metadata.name}`) ?? [];
    for (const rule of rulesOf(service, own, facts, inside)) if (!rules.has(rule.key)) rules.set(rule.key, rule);
  }
  return rules;
}

/** Whether the service is left to this proxy, and names no other. */
export const isOurs = ({ metadata }: Service): boolean => metadata.labels?.[PROXY_NAME_LABEL] === undefined;

function proxied(service: Service): boolean {
  if (!isOurs(service)) return false;
  const ip = service.spec?.clusterIP;
  return service.spec?.type !== "ExternalName" && ip !== undefined && ip !== "" && ip !== "None";
}

function* rulesOf(service: Service, slices: readonly EndpointSlice[], facts: NodeFacts, inside: readonly string[]): Generator<Rule> {
  const spec = service.spec;
  const affinity =
    spec.sessionAffinity === "ClientIP"
      ? { affinity_ms: (spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? DEFAULT_AFFINITY_SECONDS) * 1000 }
      : {};
  // Addresses of a family that the service lacks are left alone, so that something else may answer there.
  const families = clusterIPs(service).map(familyOf);
  const usable = (addresses: readonly string[]) => addresses.filter((ip) => families.includes(familyOf(ip)));
  for (const port of spec.ports ?? []) {
    const protocol = port.protocol ?? "TCP";
    if (protocol !== "TCP" && protocol !== "UDP") continue;
    const name = `${service.metadata.namespace}/${service.metadata.name}:${port.name ?? port.port}`;
    const endpoints = endpointsOf(slices, port.name ?? "", protocol, facts.nodeName);
    const shared = (address: string) => facts.sharesPorts || facts.nodePortAddresses.includes(address);
    const rule = (address: string, number: number, local: boolean, visible: readonly string[]): Rule => ({
      key: `${protocol} ${joinHostPort(address, number)}`,
      protocol,
      address,
      port: number,
      service: name,
      backends: shared(address) && wantedHere(endpoints, number, facts) ? [] : backendsFor(endpoints, address, local, facts),
      ...affinity,
      ...(protocol === "UDP" ? { serving: servingFor(endpoints, address) } : {}),
      ...(visible.length > 0 ? { visible } : {}),
    });
    for (const ip of clusterIPs(service)) yield rule(ip, port.port, spec.internalTrafficPolicy === "Local", facts.podRanges);
    const externalLocal = spec.externalTrafficPolicy === "Local";
    const external = (ip: string, number: number): Rule => {
      if (!externalLocal) return rule(ip, number, false, []);
      // Endpoints on other nodes would answer to a client outside of the cluster directly.
      const local = rule(ip, number, true, EVERYBODY);
      // The policy is for clients outside of the cluster. Upstream's proxy leads all others to any endpoint, too.
      const { backends } = rule(ip, number, false, []);
      return backends.join() === local.backends.join() ? local : { ...local, inside: { clients: inside, backends } };
    };
    for (const ip of usable(spec.externalIPs ?? [])) yield external(ip, port.port);
    const sources = spec.loadBalancerSourceRanges?.length ? { sources: spec.loadBalancerSourceRanges } : {};
    for (const ip of usable(balancerIPs(service))) yield { ...external(ip, port.port), ...sources };
    if (port.nodePort) for (const ip of usable(facts.nodePortAddresses)) yield external(ip, port.nodePort);
  }
}

/**
 * Whether we must leave the port to a backend in this machine's own network (such as node-exporter) that uses the service's port
 * number and is not ready yet. Such a backend usually listens on all addresses, which the kernel refuses while we listen on the
 * service's address. Once it is ready, either we can listen again, or the backend itself answers at the service's address.
 */
function wantedHere(endpoints: readonly PortEndpoint[], port: number, facts: NodeFacts): boolean {
  return endpoints.some((e) => e.local && !e.ready && !e.servingTerminating && e.port === port && facts.nodePortAddresses.includes(e.ip));
}

function backendsFor(endpoints: readonly PortEndpoint[], address: string, local: boolean, place: Place): string[] {
  const family = familyOf(address);
  return chooseBackends(
    endpoints.filter((e) => familyOf(e.ip) === family),
    local,
    place,
  );
}

function servingFor(endpoints: readonly PortEndpoint[], address: string): string[] {
  const family = familyOf(address);
  return endpoints.filter((e) => (e.ready || e.servingTerminating) && familyOf(e.ip) === family).map((e) => joinHostPort(e.ip, e.port));
}

function clusterIPs(service: Service): string[] {
  const all = service.spec?.clusterIPs;
  return all && all.length > 0 ? all : [service.spec.clusterIP!];
}

/**
 * Returns the load balancer's addresses that nodes answer themselves. With the mode Proxy, connections go through the load balancer
 * instead.
 */
function balancerIPs({ spec, status }: Service): string[] {
  if (spec?.type !== "LoadBalancer") return [];
  return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, ipMode }) => (ip && ipMode !== "Proxy" ? [ip] : []));
}

export function groupByService(slices: readonly EndpointSlice[]): Map<string, EndpointSlice[]> {
  const groups = new Map<string, EndpointSlice[]>();
  for (const slice of slices) {
    const name = slice.metadata.labels?.["kubernetes.io/service-name"];
    if (!name || slice.addressType === "FQDN" || slice.metadata.labels?.[HEADLESS_LABEL] !== undefined) continue;
    const key = `${slice.metadata.namespace}/${name}`;
    const group = groups.get(key);
    if (group) group.push(slice);
    else groups.set(key, [slice]);
  }
  return groups;
}

/** Sorts services by age. If two services claim the same address and port, the older one gets it. */
function sortByAge(services: readonly Service[]): Service[] {
  const order = (s: Service) => `${s.metadata.creationTimestamp ?? ""} ${s.metadata.namespace}/${s.metadata.name}`;
  return [...services].sort((a, b) => (order(a) < order(b) ? -1 : 1));
}
