import type { Flow, NetworkFault, PodFlow } from "@flotilla/rpc/control";
import type { End } from "./ends.ts";

export type Direction = "to" | "from" | "both";
export type Flows = Pick<NetworkFault, "flows" | "podFlows">;

type PodEnd = Extract<End, { kind: "pod" }>;
type ComponentEnd = Extract<End, { kind: "component" }>;

/**
 * The packets between one source and others. A pod has a network card of its own, so they are hit there. Packets between two
 * components are hit on the network between their machines, and never if they run on the same one.
 * @param others undefined for everything
 */
export function flowsBetween(source: End, others: readonly End[] | undefined, direction: Direction): Flows {
  if (source.kind === "outside") return { flows: [], podFlows: [] };
  if (!others) {
    return source.kind === "pod"
      ? { flows: [], podFlows: podFlows(source, { addresses: [], ports: [] }, direction) }
      : { flows: machineFlows(source, undefined, direction), podFlows: [] };
  }
  const strangers = others.filter((other) => other.kind === "outside" || other.id !== source.id);
  if (source.kind === "pod") {
    // Ends with the same ports share a flow. Pods have none.
    const byPorts = Map.groupBy(strangers, (end) => (end.kind === "pod" ? "" : portsOf(end).join()));
    const groups = [...byPorts.values()].map((ends) => ({
      addresses: ends.flatMap(({ addresses }) => addresses),
      ports: [...portsOf(ends[0]!)],
    }));
    return { flows: [], podFlows: groups.flatMap((group) => podFlows(source, group, direction)) };
  }
  return {
    flows: strangers.flatMap((other) => (other.kind === "component" ? machineFlows(source, other, direction) : [])),
    // The component has no card of its own, but the pod has one.
    podFlows: strangers.flatMap((other) =>
      other.kind === "pod" ? podFlows(other, { addresses: [...source.addresses], ports: [...portsOf(source)] }, reverse(direction)) : [],
    ),
  };
}

/** An API server also opens connections to pods, to webhooks for example. These have no known port. */
const portsOf = (end: End): readonly number[] =>
  end.kind === "pod" || (end.kind === "component" && end.component.component === "kube-apiserver") ? [] : end.ports;

export const reverse = (direction: Direction): Direction => ({ to: "from", from: "to", both: "both" })[direction] as Direction;

/** The packets of a pod's card to and from other ends. */
export function podFlows({ place }: PodEnd, other: Pick<PodFlow, "addresses" | "ports">, direction: Direction): PodFlow[] {
  return { to: [false], from: [true], both: [false, true] }[direction].map((incoming) => ({ pod: place, incoming, ...other }));
}

function machineFlows(source: ComponentEnd, target: ComponentEnd | undefined, direction: Direction): Flow[] {
  const [from, to] = [source.component.machine, target?.component.machine ?? ""];
  if (from === to) return [];
  // Without a target, the packets of connections that the component opens itself can't be told from those of others on its machine.
  const [own, other] = target ? [[...source.ports], [...target.ports]] : [[], []];
  const there = { from, to, fromPorts: own, toPorts: other };
  const back = { from: to, to: from, fromPorts: other, toPorts: own };
  return { to: [there], from: [back], both: [there, back] }[direction];
}
