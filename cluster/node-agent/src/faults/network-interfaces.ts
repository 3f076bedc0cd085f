import { isIPv4, isIPv6 } from "node:net";
import { portMatches } from "@flotilla/control";
import type { PodFlow } from "@flotilla/rpc/control";
import type { NetworkInterface } from "@flotilla/rpc/control/agent";
import type { PeerFlow } from "@flotilla/rpc/node";

/** A pod's eth0 and its veth peer. */
export interface VethPair {
  /** The pod's eth0, which transmits its outgoing packets. */
  inside: InterfaceRef;
  /** The peer on the node, which transmits packets to the pod. */
  outside: InterfaceRef;
}

/** A network interface: the file of its network namespace, and its name. */
export type InterfaceRef = Pick<NetworkInterface, "network" | "device">;

/**
 * Returns the interface that transmits the packets of a pod's flow, and the nft matches that select
 * them.
 */
export const podInterface = (flow: PodFlow, { inside, outside }: VethPair): NetworkInterface => ({
  ...(flow.incoming ? outside : inside),
  matches: podMatches(flow),
});

/**
 * Returns the nft matches that select the packets from or to a peer.
 * @param exemptPort a TCP port whose packets aren't selected unless the flow names it; 0 for none
 */
export function peerMatches(flow: PeerFlow, side: "saddr" | "daddr", exemptPort = 0): string[] {
  const protocol = isIPv4(flow.address) ? "ip" : isIPv6(flow.address) ? "ip6" : "ether";
  const peer = flow.address && `${protocol} ${side} ${flow.address}`;
  // nft 1.0.6 merges `sport != N dport != N` into one comparison, which is true unless both ports
  // are N.
  const otherPorts = `{ 0-${exemptPort - 1}, ${exemptPort + 1}-65535 }`;
  const others = exemptPort
    ? ["meta l4proto != tcp", `tcp dport ${otherPorts} tcp sport ${otherPorts}`]
    : [""];
  const ports = portMatches(flow);
  return (ports.length > 0 ? ports : others).map((match) => `${peer} ${match}`.trim());
}

/** Combines the matches of each interface, so that a packet is diverted only once. */
export function mergeInterfaces(interfaces: readonly NetworkInterface[]): NetworkInterface[] {
  const byInterface = Map.groupBy(interfaces, ({ network, device }) => `${network} ${device}`);
  return [...byInterface.values()].map((same) => ({
    ...same[0]!,
    matches: [...new Set(same.flatMap(({ matches }) => matches))],
  }));
}

function podMatches({ incoming, addresses, ports }: PodFlow): string[] {
  const [address, port] = incoming ? ["saddr", "sport"] : ["daddr", "dport"];
  const byPort =
    ports.length > 0 ? ` meta l4proto { tcp, udp } th ${port} { ${ports.join(", ")} }` : "";
  if (addresses.length === 0) return [byPort.trim()];
  const byFamily = Map.groupBy(addresses, (each) => (each.includes(":") ? "ip6" : "ip"));
  return [...byFamily].map(
    ([family, same]) => `${family} ${address} { ${same.join(", ")} }${byPort}`,
  );
}
