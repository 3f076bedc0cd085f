import { isIP } from "node:net";
import { portMatches } from "@flotilla/control";
import type { Flow, NetworkFault, PodFlow, PodRef } from "@flotilla/rpc/control";
import type { NetworkInterface } from "@flotilla/rpc/control/agent";

/** A pod's eth0 and its veth peer. */
export interface VethPair {
  /** The pod's eth0, which transmits its outgoing packets. */
  inside: InterfaceRef;
  /** The peer on the node, which transmits packets to the pod. */
  outside: InterfaceRef;
}

/** A network interface: the file of its network namespace, and its name. */
export type InterfaceRef = Pick<NetworkInterface, "network" | "device">;

export interface VethPairs {
  pod(pod: PodRef): Promise<VethPair>;
  node(name: string): Promise<NodeVethPair>;
}

export interface NodeVethPair extends VethPair {
  /** The peer on the bridge, which transmits packets to the node. */
  outside: InterfaceRef;
  /** The node's MAC address. Packets from its pods to other nodes carry it too. */
  address: string;
}

/**
 * Finds the interfaces that transmit a fault's packets, and the nft matches that select them. Traffic between two nodes is matched by the
 * receiver's MAC address.
 */
export async function interfacesOf({ flows, podFlows }: NetworkFault, veths: VethPairs): Promise<NetworkInterface[]> {
  const interfaces = await Promise.all([
    ...flows.map((flow) => nodeInterface(flow, veths)),
    ...podFlows.map(async (flow): Promise<NetworkInterface> => {
      const { inside, outside } = await veths.pod(flow.pod!);
      return { ...(flow.incoming ? outside : inside), matches: podMatches(flow) };
    }),
  ]);
  const byInterface = Map.groupBy(interfaces, ({ network, device }) => `${network} ${device}`);
  return [...byInterface.values()].map((same) => ({ ...same[0]!, matches: [...new Set(same.flatMap(({ matches }) => matches))] }));
}

async function nodeInterface(flow: Flow, veths: VethPairs): Promise<NetworkInterface> {
  const { from, to } = flow;
  if (from === "") {
    const { outside } = await veths.node(to);
    return { ...outside, matches: withPorts("", flow) };
  }
  const { inside } = await veths.node(from);
  const receiver = to === "" ? "" : `ether daddr ${(await veths.node(to)).address}`;
  return { ...inside, matches: withPorts(receiver, flow) };
}

function withPorts(match: string, flow: Flow): string[] {
  const ports = portMatches(flow);
  return ports.length > 0 ? ports.map((port) => `${match} ${port}`.trim()) : [match];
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
