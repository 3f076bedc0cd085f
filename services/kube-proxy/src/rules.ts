import type { EndpointSlice, Service } from "@flotilla/api";
import { getIpFamily, joinHostPort } from "@flotilla/base";
import type { Rule } from "@flotilla/forwarding";
import {
  chooseBackends,
  findEndpoints,
  type NodeTopology,
  type PortEndpoint,
} from "./endpoints.ts";

export interface NodeInfo extends NodeTopology {
  /** The node's IPv4 and IPv6 addresses that serve NodePorts. */
  nodePortAddresses: readonly string[];
  /** All source addresses that the node's own processes may use. */
  localAddresses: readonly string[];
  /** Whether Service IPs are in the node's root network namespace, which hostNetwork pods share. */
  sharesPorts: boolean;
  /** The cluster's pod CIDRs. */
  podRanges: readonly string[];
}

/**
 * Returns the CIDRs of the in-cluster clients that this node can recognize: pods and the node
 * itself.
 */
const internalCidrs = ({ podRanges, localAddresses }: NodeInfo): string[] => [
  ...podRanges,
  ...localAddresses.map((ip) => `${ip}/${getIpFamily(ip) === "IPv6" ? 128 : 32}`),
];

const ALL_CIDRS = ["0.0.0.0/0", "::/0"];

const DEFAULT_AFFINITY_SECONDS = 10_800; // core/v1 ClientIPConfig.timeoutSeconds
const PROXY_NAME_LABEL = "service.kubernetes.io/service-proxy-name";
export const HEADLESS_LABEL = "service.kubernetes.io/headless";

/**
 * Computes the rules for all services, by key. If several rules have the same key, the first one
 * counts. This function is pure.
 */
export function planRules(
  services: readonly Service[],
  slices: readonly EndpointSlice[],
  node: NodeInfo,
): Map<string, Rule> {
  const slicesOf = groupByService(slices);
  const rules = new Map<string, Rule>();
  const internalClients = internalCidrs(node);
  for (const service of sortByAge(services)) {
    if (!proxied(service)) continue;
    const serviceSlices =
      slicesOf.get(`${service.metadata.namespace}/${service.metadata.name}`) ?? [];
    for (const rule of generateRules(service, serviceSlices, node, internalClients)) {
      if (!rules.has(rule.key)) rules.set(rule.key, rule);
    }
  }
  return rules;
}

/**
 * Returns whether this proxy handles the Service, which is the case unless it has a
 * service-proxy-name label.
 */
export const shouldProxy = ({ metadata }: Service): boolean =>
  metadata.labels?.[PROXY_NAME_LABEL] === undefined;

function proxied(service: Service): boolean {
  if (!shouldProxy(service)) return false;
  const ip = service.spec?.clusterIP;
  return service.spec?.type !== "ExternalName" && ip !== undefined && ip !== "" && ip !== "None";
}

function* generateRules(
  service: Service,
  slices: readonly EndpointSlice[],
  node: NodeInfo,
  internalClients: readonly string[],
): Generator<Rule> {
  const spec = service.spec;
  const affinity =
    spec.sessionAffinity === "ClientIP"
      ? {
          affinityMs:
            (spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? DEFAULT_AFFINITY_SECONDS) *
            1000,
        }
      : {};

  // Addresses of an IP family that the Service lacks are skipped, so that something else can serve
  // them.
  const families = clusterIPs(service).map(getIpFamily);
  const usable = (addresses: readonly string[]) =>
    addresses.filter((ip) => families.includes(getIpFamily(ip)));

  for (const port of spec.ports ?? []) {
    const protocol = port.protocol ?? "TCP";
    if (protocol !== "TCP" && protocol !== "UDP") continue;

    const name = `${service.metadata.namespace}/${service.metadata.name}:${port.name ?? port.port}`;
    const endpoints = findEndpoints(slices, port.name ?? "", protocol, node.nodeName);
    const shared = (address: string) =>
      node.sharesPorts || node.nodePortAddresses.includes(address);

    const rule = (
      address: string,
      number: number,
      { local, preserveSource }: { local: boolean; preserveSource: readonly string[] },
    ): Rule => ({
      key: `${protocol} ${joinHostPort(address, number)}`,
      protocol,
      address,
      port: number,
      service: name,
      backends:
        shared(address) && reservedForHostPod(endpoints, number, node)
          ? []
          : backendsFor(endpoints, address, local, node),
      ...affinity,
      ...(protocol === "UDP" ? { serving: servingFor(endpoints, address) } : {}),
      ...(preserveSource.length > 0 ? { preserveSource } : {}),
    });

    for (const ip of clusterIPs(service)) {
      yield rule(ip, port.port, {
        local: spec.internalTrafficPolicy === "Local",
        preserveSource: node.podRanges,
      });
    }

    const externalLocal = spec.externalTrafficPolicy === "Local";
    const external = (ip: string, number: number): Rule => {
      if (!externalLocal) return rule(ip, number, { local: false, preserveSource: [] });
      // Endpoints on other nodes would respond to an external client directly.
      const local = rule(ip, number, { local: true, preserveSource: ALL_CIDRS });
      // The policy only applies to external clients. As in upstream, in-cluster clients get all
      // endpoints.
      const { backends } = rule(ip, number, { local: false, preserveSource: [] });
      return backends.join() === local.backends.join()
        ? local
        : { ...local, internal: { clients: internalClients, backends } };
    };

    for (const ip of usable(spec.externalIPs ?? [])) yield external(ip, port.port);
    const sources = spec.loadBalancerSourceRanges?.length
      ? { sources: spec.loadBalancerSourceRanges }
      : {};
    for (const ip of usable(balancerIPs(service))) yield { ...external(ip, port.port), ...sources };
    if (port.nodePort) {
      for (const ip of usable(node.nodePortAddresses)) yield external(ip, port.nodePort);
    }
  }
}

/**
 * Returns whether the port must be left to a hostNetwork backend (such as node-exporter) that uses
 * the Service's port number and is not ready yet. Such a backend usually binds the wildcard
 * address, which fails while the proxy listens on the Service IP. Once it is ready, either the
 * proxy can listen again, or the backend itself serves the Service IP.
 */
function reservedForHostPod(
  endpoints: readonly PortEndpoint[],
  port: number,
  node: NodeInfo,
): boolean {
  return endpoints.some(
    (e) =>
      e.local &&
      !e.ready &&
      !e.servingTerminating &&
      e.port === port &&
      node.nodePortAddresses.includes(e.ip),
  );
}

function backendsFor(
  endpoints: readonly PortEndpoint[],
  address: string,
  local: boolean,
  topology: NodeTopology,
): string[] {
  const family = getIpFamily(address);
  return chooseBackends(
    endpoints.filter((e) => getIpFamily(e.ip) === family),
    local,
    topology,
  );
}

function servingFor(endpoints: readonly PortEndpoint[], address: string): string[] {
  const family = getIpFamily(address);
  return endpoints
    .filter((e) => (e.ready || e.servingTerminating) && getIpFamily(e.ip) === family)
    .map((e) => joinHostPort(e.ip, e.port));
}

function clusterIPs(service: Service): string[] {
  const all = service.spec?.clusterIPs;
  if (all && all.length > 0) return all;
  return service.spec.clusterIP ? [service.spec.clusterIP] : [];
}

/**
 * Returns the load balancer IPs that nodes handle themselves. With ipMode Proxy, connections go
 * through the load balancer instead.
 */
function balancerIPs({ spec, status }: Service): string[] {
  if (spec?.type !== "LoadBalancer") return [];
  const ips: string[] = [];
  for (const { ip, ipMode } of status?.loadBalancer?.ingress ?? []) {
    if (ip && ipMode !== "Proxy") ips.push(ip);
  }
  return ips;
}

export function groupByService(slices: readonly EndpointSlice[]): Map<string, EndpointSlice[]> {
  const groups = new Map<string, EndpointSlice[]>();
  for (const slice of slices) {
    const name = slice.metadata.labels?.["kubernetes.io/service-name"];
    if (
      !name ||
      slice.addressType === "FQDN" ||
      slice.metadata.labels?.[HEADLESS_LABEL] !== undefined
    ) {
      continue;
    }
    const key = `${slice.metadata.namespace}/${name}`;
    const group = groups.get(key);
    if (group) {
      group.push(slice);
    } else {
      groups.set(key, [slice]);
    }
  }
  return groups;
}

/**
 * Sorts services by age. If two services claim the same address and port, the older one gets it.
 */
function sortByAge(services: readonly Service[]): Service[] {
  const order = (s: Service) =>
    `${s.metadata.creationTimestamp ?? ""} ${s.metadata.namespace}/${s.metadata.name}`;
  return [...services].sort((a, b) => (order(a) < order(b) ? -1 : 1));
}
