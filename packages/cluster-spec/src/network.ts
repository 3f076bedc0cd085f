import { addressAt, familyOf, formatCidr, type IpFamily, parseCidr, rangesOverlap } from "@flotilla/base";

export interface Ranges {
  podSubnet: string;
  serviceSubnet: string;
}

/**
 * The ranges of addresses for pods, services and machines. They can't change once the cluster exists. `podSubnet` and `serviceSubnet`
 * belong to the cluster's first IP family, which services get by default.
 */
export interface Network extends Ranges {
  /**
   * Always a /24 of IPv4. The gateway has the address .1, control planes begin at .11 and workers at .21; .200 to .250 are for
   * services of type LoadBalancer, and .254 is the host. IPv6 addresses have the same digits (`ipv6Of`). In clusters with IPv6 only,
   * the store and flotillad still use IPv4 between the machines.
   */
  machineSubnet: string;
  /** The ranges of the second IP family of a dual-stack cluster, which is IPv6. */
  ipv6?: Ranges;
}

export const DEFAULT_NETWORK: Network = { podSubnet: "10.244.0.0/16", serviceSubnet: "10.96.0.0/12", machineSubnet: "172.30.0.0/24" };

/** Returns the IP families of a cluster's pods, services and nodes. The first one is that of services by default. */
export const familiesOf = ({ podSubnet, ipv6 }: Network): IpFamily[] => [familyOf(podSubnet), ...(ipv6 ? ["IPv6" as const] : [])];

/** Whether nodes and pods have IPv6 addresses only. Servers must then be told to listen at "::", because by default they use IPv4. */
export const isIPv6Only = (network: Network): boolean => familiesOf(network)[0] === "IPv6";

/** Returns the ranges for pods and services of an IP family, or none if the cluster doesn't have this family. */
export const rangesOf = ({ podSubnet, serviceSubnet, ipv6 }: Network, family: IpFamily): string[] =>
  [podSubnet, serviceSubnet, ...Object.values(ipv6 ?? {})].filter((range) => familyOf(range) === family);

/** Returns everything that a cluster uses, in both IP families. */
export const allRangesOf = (network: Network): string[] => [
  ...rangesOf(network, "IPv4"),
  network.machineSubnet,
  ...(familiesOf(network).includes("IPv6") ? [...rangesOf(network, "IPv6"), ipv6MachineSubnet(network.machineSubnet)] : []),
];

/** Returns the range of the cluster's IP family, or those of both, as components' flags take them. */
export const rangesText = ({ ipv6, ...first }: Network, range: keyof Ranges): string =>
  [first[range], ...(ipv6 ? [ipv6[range]] : [])].join(",");

/** The nth address of a range; 0 is the first. */
export const addressIn = (cidr: string, n: number): string => addressAt(parseCidr(cidr)!, n);

const inFamily = (address: string, family: IpFamily): string => (family === "IPv6" ? ipv6Of(address) : address);

/** Returns a machine's addresses, one for each IP family of the cluster. @param address the machine's IPv4 address */
export const addressesOf = (network: Network, address: string): string[] => familiesOf(network).map((family) => inFamily(address, family));

/** The address at which machines and pods reach the router between machines, which is also the load balancer of the API servers. */
export const gatewayOf = (network: Network, family = familiesOf(network)[0]!): string =>
  inFamily(addressIn(network.machineSubnet, 1), family);

/** The address at which machines and pods reach the host: `host.flotilla.internal`. */
export const hostAddressOf = (network: Network, family = familiesOf(network)[0]!): string =>
  inFamily(addressIn(network.machineSubnet, 254), family);

/** The IPv6 address that belongs to an IPv4 address of the machines' subnet. It has the same digits: 172.30.0.21 is fd00:172:30::21. */
export function ipv6Of(address: string): string {
  const [a, b, c, d] = address.split(".");
  return addressIn(`fd00:${a}:${b}:${c}::${d}/128`, 0);
}

/** The IPv6 range that belongs to a machines' subnet: fd00:172:30::/64. */
export const ipv6MachineSubnet = (machineSubnet: string): string => `${ipv6Of(addressIn(machineSubnet, 0))}/64`;

/**
 * The IPv6 ranges that belong to IPv4 ranges. They have the same digits, as in kind: 10.244.0.0/16 and fd00:10:244::/56. So clusters
 * whose IPv4 ranges don't overlap have separate IPv6 ranges, too.
 */
export function ipv6RangesFor({ podSubnet, serviceSubnet }: Ranges): Ranges {
  const range = (ipv4: string, prefix: number) => `fd00:${ipv4.split(".").slice(0, 2).join(":")}::/${prefix}`;
  return { podSubnet: range(podSubnet, 56), serviceSubnet: range(serviceSubnet, 112) };
}

/** Describes the fault of a range that must have `bits` bits for addresses and must not overlap `others`. Returns undefined if it has none. */
export function rangeProblem(cidr: string, bits: number, others: readonly string[]): string | undefined {
  const range = parseCidr(cidr);
  if (!range || formatCidr(range) !== cidr) {
    const example = familyOf(cidr) === "IPv6" ? "IPv6 range such as fd00:10:96::/112" : "IPv4 range such as 10.96.0.0/12";
    return `must be an ${example}, beginning at its first address`;
  }
  if (range.bits - range.prefix < bits) return `is too small: use /${range.bits - bits} or a larger range`;
  const touched = others.find((other) => rangesOverlap(parseCidr(other)!, range));
  return touched && `overlaps ${touched}, which the cluster uses already`;
}
