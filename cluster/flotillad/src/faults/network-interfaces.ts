import { isIP } from "node:net";
import { portMatches } from "@flotilla/control";
import type { Flow, NetworkFault, PodFlow, PodPlace } from "@flotilla/rpc/control";
import type { NetworkCard } from "@flotilla/rpc/control/agent";

/** The network card of a pod, and the other end of its cable. */
export interface PodCable {
  /** Packets that the pod sends leave by this card. */
  inside: Place;
  /** Packets to the pod leave by this card of its machine. */
  outside: Place;
}

/** A network card: a file of its network namespace, and its name there. */
export type Place = Pick<NetworkCard, "network" | "device">;

export interface Cables {
  pod(place: PodPlace): Promise<PodCable>;
  machine(name: string): Promise<MachineCable>;
}

export interface MachineCable extends PodCable {
  /** Packets to the machine from outside of all machines leave by this card. */
  outside: Place;
  /** The hardware address of the machine. Packets of its pods to other machines have it, too. */
  address: string;
}

/**
 * Finds the network cards through which the packets of a fault leave, and how to recognize these packets. Between two machines,
 * they are recognized by the hardware address of the receiver.
 */
export async function cardsOf({ flows, podFlows }: NetworkFault, cables: Cables): Promise<NetworkCard[]> {
  const cards = await Promise.all([
    ...flows.map((flow) => machineCard(flow, cables)),
    ...podFlows.map(async (flow): Promise<NetworkCard> => {
      const { inside, outside } = await cables.pod(flow.pod!);
      return { ...(flow.incoming ? outside : inside), matches: podMatches(flow) };
    }),
  ]);
  const byPlace = Map.groupBy(cards, ({ network, device }) => `${network} ${device}`);
  return [...byPlace.values()].map((same) => ({ ...same[0]!, matches: [...new Set(same.flatMap(({ matches }) => matches))] }));
}

async function machineCard(flow: Flow, cables: Cables): Promise<NetworkCard> {
  const { from, to } = flow;
  if (from === "") {
    const { outside } = await cables.machine(to);
    return { ...outside, matches: withPorts("", flow) };
  }
  const { inside } = await cables.machine(from);
  const receiver = to === "" ? "" : `ether daddr ${(await cables.machine(to)).address}`;
  return { ...inside, matches: withPorts(receiver, flow) };
}

function withPorts(match: string, flow: Flow): string[] {
  const ports = portMatches(flow);
  return ports.length > 0 ? ports.map((port) => `${match} ${port}`.trim()) : [match];
}

/** Whether a text is an IP address, with or without the length of a prefix. All others must not get into the rules of nft. */
export function isAddressOrRange(text: string): boolean {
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
