import { describe, hitsOf, runningTargets } from "./components.ts";
import { type FaultContext, type FaultKind, NOTHING_HIT, NoTargetError, type Strike } from "./fault-kind.ts";
import { type End, endOf, outsideEnd, serviceAddresses } from "./network/ends.ts";
import { type Direction, type Flows, flowsBetween, podFlows, reverse } from "./network/flows.ts";
import { PACKET_FIELDS, PACKET_RULES, type PacketSpec, packetsOf } from "./network/packets.ts";
import { choice, described, object, texts } from "./schema.ts";
import { CHOICE_RULES, POD_TARGETS, type PodTargets } from "./selector.ts";

interface NetworkChaos extends PodTargets, PacketSpec {
  direction: Direction;
  target?: PodTargets;
  externalTargets?: string[];
  device?: string;
  targetDevice?: string;
}

/** The only network card of pods and machines. */
const CARD = "eth0";

/** Loses, delays, doubles, damages or limits packets between pods, components of the control plane, and the world outside. */
export const networkChaos: FaultKind<NetworkChaos> = {
  name: "NetworkChaos",
  field: "networkChaos",
  schema: described(
    "Drops, delays, duplicates, corrupts or rate limits the packets of pods, including those of open connections.",
    object(
      {
        ...POD_TARGETS,
        ...PACKET_FIELDS,
        direction: described("Whether the fault affects packets to the other end, from it, or both.", {
          ...choice("to", "from", "both"),
          default: "to",
        }),
        target: described(
          "The pods at the other end. Without this and `externalTargets`, all traffic is affected.",
          object(POD_TARGETS, ["mode", "selector"], CHOICE_RULES),
        ),
        externalTargets: described("IP addresses, CIDRs or hostnames at the other end. Names of Services and StatefulSet pods work too.", {
          ...texts,
          minItems: 1,
        }),
        device: described("The network interface of the selected pods.", choice(CARD)),
        targetDevice: described("The network interface of the pods in `target`.", choice(CARD)),
      },
      ["action", "mode", "selector"],
      [...CHOICE_RULES, ...PACKET_RULES],
    ),
  ),
  isInstant: () => false,
  strikes(spec, context) {
    const sources = runningTargets(spec, context);
    const ends = sources.map((source) => endOf(source, context));
    const others = othersOf(spec, context);
    const peers = (others ?? []).flatMap((other) => (other.kind === "outside" ? [] : [other.id]));
    const packets = packetsOf(spec);
    const component = ends.find(({ kind }) => kind === "component");
    if (component && spec.externalTargets) {
      throw new NoTargetError(`${component.name}: externalTargets only work for pods with their own network namespace`);
    }
    const strikes = sources.flatMap(({ component }, i): Strike[] => {
      const source = ends[i]!;
      const { flows, podFlows } = flowsOf(source, ends, others, spec, context);
      if (flows.length + podFlows.length === 0) return [];
      const names = others?.filter((other) => other.name !== source.name).map(({ name }) => name);
      const what = `network between ${component ? describe(component) : source.name} and ${names?.join(", ") ?? "everything else"}`;
      const fault = { kind: { $case: "network" as const, value: { ...packets, flows, podFlows } } };
      return [{ id: idOfEnd(source), what, hits: component ? hitsOf(component) : NOTHING_HIT, peers, kind: "lasting", fault }];
    });
    if (strikes.length > 0) return strikes;
    throw new NoTargetError("there is no network link between the selected pods, because they are the same pod or run on the same node");
  },
};

const idOfEnd = (end: End): string => (end.kind === "outside" ? end.name : end.id);

/** The ends of `target` and `externalTargets`; undefined if neither is set, which means everything. */
function othersOf({ target, externalTargets }: NetworkChaos, context: FaultContext): End[] | undefined {
  if (!target && !externalTargets) return undefined;
  return [
    ...(target ? runningTargets(target, context, ".Target").map((each) => endOf(each, context)) : []),
    ...(externalTargets ?? []).map((text) => outsideEnd(text, context)),
  ];
}

/** The flows of one source. Except for a partition, where it makes no difference, no packet may match the flows of two sources. */
function flowsOf(
  source: End,
  sources: readonly End[],
  others: readonly End[] | undefined,
  spec: NetworkChaos,
  context: FaultContext,
): Flows {
  const { direction } = spec;
  if (!others) return flowsBetween(source, undefined, direction);
  const isAmong = (end: End, ends: readonly End[]) => end.kind !== "outside" && ends.some((each) => idOfEnd(each) === end.id);
  const isPartition = spec.action === "partition";
  // If this source is a target, too, the other sources already hit what they send to it.
  const senders = direction === "both" && !isPartition && isAmong(source, others) ? others.filter((end) => !isAmong(end, sources)) : others;
  const parts: Flows[] = [];
  if (direction !== "from") parts.push(flowsBetween(source, others, "to"), byService(source, others, "to", context));
  if (direction !== "to") parts.push(flowsBetween(source, senders, "from"), byService(source, senders, "from", context));
  if (source === sources[0]) {
    // What the others send to the Services of the sources. A pod already hits these packets at its own interface, where a partition
    // would come too late: kube-proxy has accepted the connection by then.
    const asked = isPartition ? sources : sources.filter(({ kind }) => kind === "component");
    parts.push(...others.map((other) => byService(other, asked, reverse(direction), context)));
  }
  if (isPartition && source.kind === "pod") {
    // If a Service also has other endpoints, only the target can tell which packets are for it. Chaos Mesh has rules there, too.
    const served = others.filter((other) => other.kind === "pod" && isEndpoint(other, context));
    parts.push(...served.map((other) => flowsBetween(other, [source], reverse(direction))));
  }
  return { flows: parts.flatMap(({ flows }) => flows), podFlows: parts.flatMap(({ podFlows }) => podFlows) };
}

/** The packets between a pod and the Services behind which only `asked` answer. Only the pod's own interface sees their addresses. */
function byService(asking: End, asked: readonly End[], direction: Direction, { services }: FaultContext): Flows {
  const addresses = serviceAddresses(asked, services);
  return {
    flows: [],
    podFlows: asking.kind === "pod" && addresses.length > 0 ? podFlows(asking, { addresses, ports: [] }, direction) : [],
  };
}

/** Whether a cluster IP leads to this end. */
const isEndpoint = (end: End, { services }: FaultContext): boolean =>
  services.some(({ addresses, endpoints }) => addresses.length > 0 && endpoints.some(({ address }) => end.addresses.includes(address)));
