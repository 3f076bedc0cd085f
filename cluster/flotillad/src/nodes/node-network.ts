// The settings of the node network that are the same under all drivers.
import {
  getFamilies,
  getNodeAddresses,
  getRanges,
  type Network,
  type NodeSpec,
  toIpv6,
} from "@flotilla/cluster-spec";
import { masqueradePods } from "./nat.ts";

export const FORWARD_IPV6 = "/proc/sys/net/ipv6/conf/all/forwarding";
/**
 * The sysctl for duplicate address detection, which delays neighbor discovery on a new interface,
 * such as the pod bridge, by a second.
 */
const ACCEPT_DAD = "/proc/sys/net/ipv6/conf/default/accept_dad";

/**
 * Returns a host's addresses on the node network, with their prefix lengths. It has its IPv4
 * address even in an IPv6-only cluster.
 */
export const hostCidrs = (network: Network, address: string): string[] => [
  `${address}/24`,
  ...(getNodeAddresses(network, address).includes(toIpv6(address))
    ? [`${toIpv6(address)}/64`]
    : []),
];

/** Returns the shell commands that make a node a router for its pods. */
export const routerScript = (network: Network): string[] => [
  ...(getFamilies(network).includes("IPv6")
    ? [`echo 1 > ${FORWARD_IPV6}`, `echo 0 > ${ACCEPT_DAD}`]
    : []),
  "echo 1 > /proc/sys/net/ipv4/ip_forward",
  masqueradePods(network),
];

/**
 * Returns the commands for `ip -batch` that route the gateway's packets for Services and pods
 * through a node.
 */
export function routesThrough(node: NodeSpec, network: Network, device: string): string[] {
  const route = (range: string, via: string) =>
    `route replace ${range} via ${via} onlink dev ${device}`;
  return [
    ...getRanges(network, "IPv4").map((range) => route(range, node.address)),
    ...getRanges(network, "IPv6").map((range) => route(range, toIpv6(node.address))),
  ];
}
