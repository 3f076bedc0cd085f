import { isIP } from "node:net";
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

/** Returns the interface that transmits the packets of a pod's flow, and the nft matches that select them. */
export const podInterface = (flow: PodFlow, { inside, outside }: VethPair): NetworkInterface => ({
  ...(flow.incoming ? outside : inside),
  matches: podMatches(flow),
});

/** Returns the nft matches that select a node's packets to a peer. */
export function peerMatches(flow: PeerFlow): string[] {
  const receiver = flow.macAddress && `ether daddr ${flow.macAddress}`;
  const ports = portMatches(flow);
  return ports.length > 0 ? ports.map((port) => `${receiver} ${port}`.trim()) : [receiver];
}

/** Combines the matches of each interface, so that a packet is diverted only once. */
export function mergeInterfaces(interfaces: readonly NetworkInterface[]): NetworkInterface[] {
  const byInterface = Map.groupBy(interfaces, ({ network, device }) => `${network} ${device}`);
  return [...byInterface.values()].map((same) => ({ ...same[0]!, matches: [...new Set(same.flatMap(({ matches }) => matches))] }));
}

/** Whether a string is an IP address or a CIDR. Anything else must not be interpolated into nft rules. */
export function isIpOrCidr(text: string): boolean {
  const [address = "", prefix = "0", ...rest] = text.split("/");
  return isIP(address) !== 0 && /^\d{1,3}$/.test(prefix) && rest.length === 0;
}

function podMatches({ incoming, addresses, ports }: PodFlow): string[] {
  const [address, port] = incoming ? ["saddr", "sport"] : ["daddr", "dport"];
  const byPort = ports.length > 0 ? ` meta l4proto { tcp, udp } th ${port} { ${ports.join(", ")} }` : "";
  if (addresses.length === 0) return [byPort.trim()];
  const byFamily = Map.groupBy(addresses, (each) => (each.includes(":") ? "ip6" : "ip"));
  return [...byFamily].map(([family, same]) => `${family} ${address} { ${same.join(", ")} }${byPort}`);
}
