import {
  getSourceRanges,
  isExternallyAccessible,
  KUBE_PROXY_HEALTH_PORT,
  type Node,
  type Service,
} from "@flotilla/api";
import { getIpFamily, type IpFamily, joinHostPort } from "@flotilla/base";
import { toIpv6 } from "@flotilla/cluster-spec";
import type { LoadBalancerRule } from "@flotilla/forwarding";

/**
 * Plans on which addresses and ports the load balancer listens, and to which node ports it
 * forwards. Nodes are reached by the IP family of the address. Services whose address is not in
 * `addresses` belong to another load balancer.
 * @param host the host's IPv4 address in the cluster's network
 */
export function planLoadBalancers(
  services: readonly Service[],
  nodes: readonly Node[],
  addresses: ReadonlySet<string>,
  host: string,
): LoadBalancerRule[] {
  const targets = (family: IpFamily) =>
    nodes
      .filter(isExternallyAccessible)
      .map(
        (node) =>
          node.status?.addresses?.find(
            (a) => a.type === "InternalIP" && getIpFamily(a.address) === family,
          )?.address,
      )
      .filter((address) => typeof address === "string")
      .sort();
  const rules = services.flatMap((service) =>
    (service.status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) =>
      ip && addresses.has(ip) ? buildRules(service, ip, targets(getIpFamily(ip)), host) : [],
    ),
  );
  return rules.sort((a, b) => (a.key < b.key ? -1 : 1));
}

function buildRules(
  service: Service,
  address: string,
  targets: readonly string[],
  host: string,
): LoadBalancerRule[] {
  const { metadata, spec = {} } = service;
  const sources = getSourceRanges(service);
  const seconds =
    spec.sessionAffinity === "ClientIP"
      ? spec.sessionAffinityConfig?.clientIP?.timeoutSeconds
      : undefined;

  // Only the host's address is preserved: nodes would reply to each other directly and bypass the
  // load balancer.
  const preserveSource =
    spec.externalTrafficPolicy === "Local"
      ? { preserveSource: [getIpFamily(address) === "IPv6" ? `${toIpv6(host)}/128` : `${host}/32`] }
      : {};

  const rules: LoadBalancerRule[] = [];
  for (const { name, port = 0, protocol = "TCP", nodePort } of spec.ports ?? []) {
    if (!nodePort || (protocol !== "TCP" && protocol !== "UDP")) continue;
    rules.push({
      key: `${protocol} ${joinHostPort(address, port)}`,
      protocol,
      address,
      port,
      service: `${metadata.namespace}/${metadata.name}:${name ?? port}`,
      backends: targets.map((target) => joinHostPort(target, nodePort)),
      ...(seconds ? { affinityMs: seconds * 1000 } : {}),
      ...(sources.length > 0 ? { sources } : {}),
      ...preserveSource,
      healthPort: spec.healthCheckNodePort || KUBE_PROXY_HEALTH_PORT,
    });
  }
  return rules;
}
