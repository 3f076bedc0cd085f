import { formatIp, getIpFamily, parseIp } from "@flotilla/base";
import { addressIn, getNodeAddresses, type Network } from "./network.ts";

/**
 * The host numbers of the first and the last address for LoadBalancer Services in the node subnet.
 * `Network.nodeSubnet` describes how the other addresses are used.
 */
const FIRST_HOST_NUMBER = 200;
const LAST_HOST_NUMBER = 250;

/**
 * Returns the first and the last address that Services of type LoadBalancer get, for each IP family
 * of the cluster.
 */
function computeRanges(network: Network): [first: string, last: string][] {
  const first = getNodeAddresses(network, addressIn(network.nodeSubnet, FIRST_HOST_NUMBER));
  const last = getNodeAddresses(network, addressIn(network.nodeSubnet, LAST_HOST_NUMBER));
  return first.map((address, i) => [address, last[i]!]);
}

/**
 * Returns the addresses in the node subnet for LoadBalancer Services. The relay listens on them.
 */
export const loadBalancerAddresses = (network: Network): string[] =>
  computeRanges(network).flatMap((range) => {
    const [first, last] = range.map((address) => parseIp(address)!);
    const { bits, value } = first!;
    return Array.from({ length: Number(last!.value - value) + 1 }, (_, i) =>
      formatIp({ bits, value: value + BigInt(i) }),
    );
  });

/**
 * Returns the addresses for LoadBalancer Services in the format of the controller manager's flag.
 */
export const loadBalancerRanges = (network: Network): string =>
  computeRanges(network)
    .map((range) => range.join("-"))
    .join(",");

/**
 * Returns the commands for `ip -batch` that make the addresses local to this network namespace, so
 * that a process can listen on them. A route is enough for IPv4. For IPv6, the kernel only responds
 * to neighbor solicitations if an interface has the address. Addresses with a preferred lifetime of
 * 0 are never used as source addresses.
 */
export const localAddressCommands = (network: Network, device: string): string[] =>
  loadBalancerAddresses(network).map((address) =>
    getIpFamily(address) === "IPv6"
      ? `address replace ${address}/128 dev ${device} nodad preferred_lft 0`
      : `route replace local ${address} dev ${device}`,
  );
