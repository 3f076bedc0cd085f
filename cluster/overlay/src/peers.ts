import type { Node } from "@flotilla/api";
import { beforeFirst, formatCidr, getIpFamily, parseCidr } from "@flotilla/base";

/** A tunnel endpoint of the overlay network: a host and its pods. */
export interface Peer {
  /** The host's pod CIDR, such as 10.244.1.0/24. */
  pods: string;
  /**
   * The first address of the pod CIDR, which is never allocated to a pod. It is assigned to the
   * host's overlay interface.
   */
  gateway: string;
  /**
   * The overlay interface's MAC address. It is derived from the gateway, so hosts don't need to
   * exchange it.
   */
  mac: string;
  /**
   * The host's underlay address. Undefined if it is behind NAT and only reachable through the
   * overlay.
   */
  host: string | undefined;
}

/**
 * Derives a peer from a Node. Returns undefined if it has no addresses yet. Only IPv4 is supported.
 * A host behind NAT reports its overlay address as its InternalIP, with the kubelet flag
 * --node-ip-in-pod-network.
 */
export function getPeer({ spec, status }: Node): Peer | undefined {
  const podCidr = (spec?.podCIDRs ?? (spec?.podCIDR ? [spec.podCIDR] : [])).find(
    (cidr) => getIpFamily(cidr) === "IPv4",
  );
  const host = status?.addresses?.find(
    ({ type, address }) => type === "InternalIP" && getIpFamily(address) === "IPv4",
  )?.address;
  const parsed = podCidr === undefined ? undefined : parseCidr(podCidr);
  if (!parsed || !host) return undefined;
  const pods = formatCidr(parsed);
  const gateway = beforeFirst(pods, "/");
  return {
    pods,
    gateway,
    mac: deriveMacAddress(gateway),
    host: host === gateway ? undefined : host,
  };
}

/** Returns whether the node has Flotilla's kubelet, and not upstream's. */
export const hasFlotillaKubelet = ({ status }: Node): boolean =>
  status?.nodeInfo?.kubeletVersion?.includes("+flotilla.") === true;

/** Returns a node's peers: all other nodes that have addresses, sorted by pod CIDR. */
export const buildPeers = (nodes: readonly Node[], self: string): Peer[] =>
  nodes
    .filter(({ metadata }) => metadata.name !== self && !metadata.deletionTimestamp)
    .map((node) => getPeer(node))
    .filter((peer) => peer !== undefined)
    .sort((a, b) => (a.pods < b.pods ? -1 : 1));

/** Returns the MAC address for an IPv4 address: 0a:58 followed by its four bytes, as for pods. */
const deriveMacAddress = (address: string): string =>
  [
    "0a",
    "58",
    ...address.split(".").map((octet) => Number(octet).toString(16).padStart(2, "0")),
  ].join(":");

const same = (a: Peer, b: Peer): boolean => a.pods === b.pods && a.host === b.host;

/** Diffs two lists of peers. A peer whose host address changed is in both results. */
export const diffPeers = (
  before: readonly Peer[],
  after: readonly Peer[],
): { removed: Peer[]; added: Peer[] } => ({
  removed: before.filter((peer) => !after.some((other) => same(peer, other))),
  added: after.filter((peer) => !before.some((other) => same(peer, other))),
});
