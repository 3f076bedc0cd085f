import type { Node } from "@flotilla/api";
import { familyOf, formatCidr, parseCidr } from "@flotilla/base";

/** One end of the overlay network: a host, and the pods on it. */
export interface Peer {
  /** The range of the host's pods, such as 10.244.1.0/24. */
  pods: string;
  /** The first address of this range, which no pod gets. The host has it on its card of the overlay network. */
  gateway: string;
  /** The address of this card. It follows from the gateway, so that hosts needn't tell it to each other. */
  mac: string;
  /** The address at which other hosts reach this one. Undefined if it is behind a router with NAT, so only the overlay network leads to it. */
  host: string | undefined;
}

/**
 * Returns what a node is in the overlay network. Undefined if it has no addresses yet. Only IPv4 is supported. A host behind NAT says so by
 * giving its address in the overlay network as that of the node, which the kubelet's flag --node-ip-in-pod-network does.
 */
export function peerOf({ spec, status }: Node): Peer | undefined {
  const range = (spec?.podCIDRs ?? (spec?.podCIDR ? [spec.podCIDR] : [])).find((cidr) => familyOf(cidr) === "IPv4");
  const host = status?.addresses?.find(({ type, address }) => type === "InternalIP" && familyOf(address) === "IPv4")?.address;
  const parsed = range === undefined ? undefined : parseCidr(range);
  if (!parsed || !host) return undefined;
  const pods = formatCidr(parsed);
  const gateway = pods.split("/")[0]!;
  return { pods, gateway, mac: macOf(gateway), host: host === gateway ? undefined : host };
}

/** Whether the node has Flotilla's kubelet, and not upstream's. */
export const hasOwnKubelet = ({ status }: Node): boolean => status?.nodeInfo?.kubeletVersion?.includes("+flotilla.") === true;

/** Returns the peers of a node: all others that have addresses, ordered by their ranges. */
export const peersOf = (nodes: readonly Node[], self: string): Peer[] =>
  nodes
    .filter(({ metadata }) => metadata.name !== self && !metadata.deletionTimestamp)
    .flatMap((node) => peerOf(node) ?? [])
    .sort((a, b) => (a.pods < b.pods ? -1 : 1));

/** The card's address has the digits of the IPv4 address behind 0a:58, as those of pods have. */
const macOf = (address: string): string =>
  ["0a", "58", ...address.split(".").map((part) => Number(part).toString(16).padStart(2, "0"))].join(":");

const same = (a: Peer, b: Peer): boolean => a.pods === b.pods && a.host === b.host;

/** Compares two lists of peers. A peer whose host has another address is in both results. */
export const changesOf = (before: readonly Peer[], after: readonly Peer[]): { gone: Peer[]; fresh: Peer[] } => ({
  gone: before.filter((peer) => !after.some((other) => same(peer, other))),
  fresh: after.filter((peer) => !before.some((other) => same(peer, other))),
});
