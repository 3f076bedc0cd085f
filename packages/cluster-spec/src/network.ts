import {
  addressAt,
  formatCidr,
  getIpFamily,
  type IpFamily,
  parseCidr,
  rangesOverlap,
} from "@flotilla/base";

export interface Ranges {
  podSubnet: string;
  serviceSubnet: string;
}

/**
 * The pod, Service and node CIDRs, which are immutable. `podSubnet` and `serviceSubnet` belong to
 * the cluster's primary IP family, the default for Services.
 */
export interface Network extends Ranges {
  /**
   * The nodes' subnet. Always an IPv4 /24. The gateway is .1, control plane nodes start at .11 and
   * workers at .21; .200 to .250 are for LoadBalancer Services, and .254 is the host. IPv6
   * addresses have the same digits (`toIpv6`). In IPv6-only clusters, etcd and flotillad still use
   * IPv4 between nodes.
   */
  nodeSubnet: string;
  /** The IPv6 CIDRs of a dual-stack cluster, in which IPv6 is the secondary family. */
  ipv6?: Ranges;
}

export const DEFAULT_NETWORK: Network = {
  podSubnet: "10.244.0.0/16",
  serviceSubnet: "10.96.0.0/12",
  nodeSubnet: "172.30.0.0/24",
};

/** Returns the cluster's IP families, primary first. */
export const getFamilies = ({ podSubnet, ipv6 }: Network): IpFamily[] => [
  getIpFamily(podSubnet),
  ...(ipv6 ? ["IPv6" as const] : []),
];

/**
 * Returns whether nodes and pods have only IPv6 addresses. Servers must then bind to "::", because
 * they default to IPv4.
 */
export const isIPv6Only = (network: Network): boolean => getFamilies(network)[0] === "IPv6";

/**
 * Returns the pod and Service CIDRs of an IP family, or none if the cluster doesn't have this
 * family.
 */
export const getRanges = (
  { podSubnet, serviceSubnet, ipv6 }: Network,
  family: IpFamily,
): string[] =>
  [podSubnet, serviceSubnet, ...Object.values(ipv6 ?? {})].filter(
    (range) => getIpFamily(range) === family,
  );

/** Returns all CIDRs of a cluster, in both IP families. */
export const listAllRanges = (network: Network): string[] => [
  ...getRanges(network, "IPv4"),
  network.nodeSubnet,
  ...(getFamilies(network).includes("IPv6")
    ? [...getRanges(network, "IPv6"), ipv6NodeSubnet(network.nodeSubnet)]
    : []),
];

/** Returns the pod or Service CIDRs, comma-separated as in component flags. */
export const rangesText = ({ ipv6, ...first }: Network, range: keyof Ranges): string =>
  [first[range], ...(ipv6 ? [ipv6[range]] : [])].join(",");

/** Returns the nth address of a CIDR; 0 is the first. */
export const addressIn = (cidr: string, n: number): string => addressAt(parseCidr(cidr)!, n);

const inFamily = (address: string, family: IpFamily): string =>
  family === "IPv6" ? toIpv6(address) : address;

/**
 * Returns a node's addresses, one per IP family of the cluster.
 * @param address the node's IPv4 address
 */
export const getNodeAddresses = (network: Network, address: string): string[] =>
  getFamilies(network).map((family) => inFamily(address, family));

/**
 * Returns the address of the router between nodes, which is also the API servers' load balancer.
 */
export const getGateway = (network: Network, family = getFamilies(network)[0]!): string =>
  inFamily(addressIn(network.nodeSubnet, 1), family);

/** Returns the address at which nodes and pods reach the host: `host.flotilla.internal`. */
export const getHostAddress = (network: Network, family = getFamilies(network)[0]!): string =>
  inFamily(addressIn(network.nodeSubnet, 254), family);

/** The DNS name of the host for pods, like `host.minikube.internal` and `host.docker.internal`. */
export const HOST_NAME = "host.flotilla.internal";

/**
 * Maps an IPv4 address in the node subnet to the IPv6 address with the same digits: 172.30.0.21 is
 * fd00:172:30::21.
 */
export function toIpv6(address: string): string {
  const [a, b, c, d] = address.split(".");
  return addressIn(`fd00:${a}:${b}:${c}::${d}/128`, 0);
}

/** Returns the IPv6 counterpart of a node subnet: fd00:172:30::/64. */
export const ipv6NodeSubnet = (nodeSubnet: string): string =>
  `${toIpv6(addressIn(nodeSubnet, 0))}/64`;

/**
 * Maps IPv4 CIDRs to IPv6 CIDRs with the same digits, as in kind: 10.244.0.0/16 and
 * fd00:10:244::/56. Clusters with disjoint IPv4 CIDRs thus have disjoint IPv6 CIDRs.
 */
export function ipv6RangesFor({ podSubnet, serviceSubnet }: Ranges): Ranges {
  const range = (ipv4: string, prefix: number) =>
    `fd00:${ipv4.split(".").slice(0, 2).join(":")}::/${prefix}`;
  return { podSubnet: range(podSubnet, 56), serviceSubnet: range(serviceSubnet, 112) };
}

/**
 * Validates a CIDR that needs `bits` host bits and must not overlap `others`. Returns the error
 * message, or undefined.
 */
export function rangeProblem(
  cidr: string,
  bits: number,
  others: readonly string[],
): string | undefined {
  const range = parseCidr(cidr);
  if (!range || formatCidr(range) !== cidr) {
    const example =
      getIpFamily(cidr) === "IPv6"
        ? "IPv6 range such as fd00:10:96::/112"
        : "IPv4 range such as 10.96.0.0/12";
    return `must be an ${example}, beginning at its first address`;
  }
  if (range.bits - range.prefix < bits) {
    return `is too small: use /${range.bits - bits} or a larger range`;
  }
  const overlapping = others.find((other) => rangesOverlap(parseCidr(other)!, range));
  return overlapping && `overlaps ${overlapping}, which the cluster uses already`;
}
