import { isNonEmpty } from "@flotilla/base";
import type { Flow, NetworkFault, PodFlow } from "@flotilla/rpc/control";
import type { Peer } from "./peers.ts";

export type Direction = "to" | "from" | "both";
export type Flows = Pick<NetworkFault, "flows" | "podFlows">;

type PodPeer = Extract<Peer, { kind: "pod" }>;
type ComponentPeer = Extract<Peer, { kind: "component" }>;

/**
 * Returns the flows between one source and its peers. A pod's packets are matched at its own
 * network interface. Packets between two components are matched on the link between their nodes,
 * and never if they share a node.
 * @param others undefined for all traffic
 */
export function flowsBetween(
  source: Peer,
  others: readonly Peer[] | undefined,
  direction: Direction,
): Flows {
  if (source.kind === "outside") return { flows: [], podFlows: [] };
  if (!others) {
    return source.kind === "pod"
      ? { flows: [], podFlows: podFlows(source, { addresses: [], ports: [] }, direction) }
      : { flows: nodeFlows(source, undefined, direction), podFlows: [] };
  }

  const peers = others.filter((other) => other.kind === "outside" || other.id !== source.id);
  if (source.kind === "pod") {
    // Peers with the same ports share a flow. Pods have none.
    const byPorts = Map.groupBy(peers, (peer) =>
      peer.kind === "pod" ? "" : listPorts(peer).join(),
    );
    const groups = [...byPorts.values()]
      .filter((group) => isNonEmpty(group))
      .map((group) => ({
        addresses: group.flatMap(({ addresses }) => addresses),
        ports: [...listPorts(group[0])],
      }));
    return { flows: [], podFlows: groups.flatMap((group) => podFlows(source, group, direction)) };
  }

  return {
    flows: peers
      .filter((other) => other.kind === "component")
      .flatMap((other) => nodeFlows(source, other, direction)),
    // The component has no interface of its own, so use the pod's.
    podFlows: peers
      .filter((other) => other.kind === "pod")
      .flatMap((other) =>
        podFlows(
          other,
          { addresses: [...source.addresses], ports: [...listPorts(source)] },
          reverse(direction),
        ),
      ),
  };
}

/**
 * Returns the ports that identify a peer's traffic. An API server also opens connections to pods,
 * to webhooks for example. These have no known port.
 */
const listPorts = (peer: Peer): readonly number[] =>
  peer.kind === "pod" ||
  (peer.kind === "component" && peer.component.component === "kube-apiserver")
    ? []
    : peer.ports;

export const reverse = (direction: Direction): Direction =>
  ({ to: "from", from: "to", both: "both" })[direction] as Direction;

/** Returns the flows on a pod's interface to and from its peers. */
export function podFlows(
  { podRef }: PodPeer,
  other: Pick<PodFlow, "addresses" | "ports">,
  direction: Direction,
): PodFlow[] {
  return { to: [false], from: [true], both: [false, true] }[direction].map((incoming) => ({
    pod: podRef,
    incoming,
    ...other,
  }));
}

function nodeFlows(
  source: ComponentPeer,
  target: ComponentPeer | undefined,
  direction: Direction,
): Flow[] {
  const from = source.component.node;
  const to = target?.component.node ?? "";
  if (from === to) return [];
  // Without a target, the component's outgoing connections can't be distinguished from others on
  // its node.
  const [sourcePorts, other] = target ? [[...source.ports], [...target.ports]] : [[], []];
  const forward = { from, to, fromPorts: sourcePorts, toPorts: other };
  const backward = { from: to, to: from, fromPorts: other, toPorts: sourcePorts };
  return { to: [forward], from: [backward], both: [forward, backward] }[direction];
}
