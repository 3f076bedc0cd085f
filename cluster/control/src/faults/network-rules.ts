import { parseIp } from "@flotilla/base";
import type { Flow, NetworkFault } from "@flotilla/rpc/control";
import type { Effect } from "./injected.ts";

/**
 * Returns the name of a fault's nftables table. Each fault has its own, so that faults can be added
 * and removed independently.
 */
export const getTableName = (id: string): string => `flotilla-fault-${id}`;

/**
 * Returns the nft matches for a flow's destination and source ports. There are none if the flow
 * covers all ports.
 */
export const portMatches = ({
  toPorts,
  fromPorts,
}: Pick<Flow, "toPorts" | "fromPorts">): string[] => [
  ...(toPorts.length > 0 ? [`tcp dport { ${toPorts.join(", ")} }`] : []),
  ...(fromPorts.length > 0 ? [`tcp sport { ${fromPorts.join(", ")} }`] : []),
];

/**
 * Returns whether the fault only drops packets between nodes, which nftables can do without the
 * fault agent.
 */
export const isLossOnly = ({
  podFlows,
  rateBytes,
  delayMs,
  jitterMs,
  packets,
}: NetworkFault): boolean =>
  podFlows.length === 0 && rateBytes === 0 && delayMs === 0 && jitterMs === 0 && !packets;

/** Sums the packet counters in the output of `nft -j list table`. */
export function droppedPackets(json: string): number {
  const { nftables } = JSON.parse(json) as {
    nftables: { rule?: { expr: { counter?: { packets: number } }[] } }[];
  };
  const counters = nftables
    .flatMap(({ rule }) => rule?.expr ?? [])
    .map(({ counter }) => counter?.packets ?? 0);
  return counters.reduce((sum, packets) => sum + packets, 0);
}

/**
 * Returns whether a string is an IP address or a CIDR. Anything else must not be interpolated into
 * nft rules.
 */
export function isIpOrCidr(text: string): boolean {
  const [address = "", prefix = "0", ...rest] = text.split("/");
  return (
    /^[\da-f.:]+$/i.test(address) &&
    parseIp(address) !== undefined &&
    /^\d{1,3}$/.test(prefix) &&
    rest.length === 0
  );
}

/**
 * Describes how many packets a fault has dropped. An idle link drops nothing, even though it is
 * partitioned.
 */
export const lossEffect = (hits: number): Effect => ({
  hits,
  text: hits > 0 ? `${hits} ${hits === 1 ? "packet" : "packets"} lost` : "no packet yet",
});
