import { zip } from "@flotilla/base";
import { describe, getHits, getPodId, type PodTarget, runningTargets } from "./components.ts";
import {
  type FaultContext,
  type FaultKind,
  type Injection,
  NOTHING_HIT,
  NoTargetError,
} from "./fault-kind.ts";
import { type Direction, type Flows, flowsBetween, podFlows, reverse } from "./network/flows.ts";
import { PACKET_FIELDS, PACKET_RULES, type PacketSpec, toPacketFault } from "./network/packets.ts";
import { externalPeer, getPeer, type Peer, serviceAddresses } from "./network/peers.ts";
import {
  holderFirst,
  inChosenOrder,
  partition,
  SHAPE_FIELDS,
  SHAPE_RULES,
  type Shape,
  type ShapeSpec,
} from "./network/shapes.ts";
import { resolvedRole } from "./roles.ts";
import { forbids } from "./rules.ts";
import { choice, object, texts, withDescription } from "./schema.ts";
import { CHOICE_RULES, POD_TARGETS, type PodTargets } from "./selector.ts";

interface NetworkChaos extends PodTargets, PacketSpec, ShapeSpec {
  direction: Direction;
  target?: PodTargets;
  externalTargets?: string[];
  device?: string;
  targetDevice?: string;
}

/** The only network interface of pods and nodes. */
const INTERFACE = "eth0";
const NO_LINK =
  "there is no network link between the selected pods, because they are the same pod or run on the same node";

/**
 * Drops, delays, duplicates, corrupts or rate limits packets between pods, control plane components
 * and external addresses.
 */
export const networkChaos: FaultKind<NetworkChaos> = {
  name: "NetworkChaos",
  field: "networkChaos",
  schema: withDescription(
    "Drops, delays, duplicates, corrupts or rate limits the packets of pods, including those of open connections.",
    object(
      {
        ...POD_TARGETS,
        ...PACKET_FIELDS,
        ...SHAPE_FIELDS,
        direction: withDescription(
          "Whether the fault affects packets to the other end, from it, or both.",
          {
            ...choice("to", "from", "both"),
            default: "to",
          },
        ),
        target: withDescription(
          "The pods at the other end. Without this and `externalTargets`, all traffic is affected.",
          object(POD_TARGETS, ["mode", "selector"], CHOICE_RULES),
        ),
        externalTargets: withDescription(
          "IP addresses, CIDRs or hostnames at the other end. Names of Services and StatefulSet pods work too.",
          {
            ...texts,
            minItems: 1,
          },
        ),
        device: withDescription("The network interface of the selected pods.", choice(INTERFACE)),
        targetDevice: withDescription(
          "The network interface of the pods in `target`.",
          choice(INTERFACE),
        ),
      },
      ["action", "mode", "selector"],
      [
        ...CHOICE_RULES,
        ...PACKET_RULES,
        ...SHAPE_RULES,
        forbids(
          "shape",
          "self.action != 'partition' || self.mode == 'one'",
          "needs the action partition, and a mode such as all",
        ),
        ...["target", "externalTargets"].map((field) =>
          forbids(field, "has(self.shape)", "a shape partitions the selected pods"),
        ),
      ],
    ),
  ),
  isInstant: () => false,
  injections(spec, context) {
    if (spec.shape) return [buildShapedPartition(spec.shape, spec, context)];

    const sources = runningTargets(spec, context);
    const candidates = sources.map((source) => getPeer(source, context));
    const others = resolveTargetPeers(spec, context);
    const peers = (others ?? []).filter((other) => other.kind !== "outside").map(({ id }) => id);
    const packets = toPacketFault(spec);

    const component = candidates.find(({ kind }) => kind === "component");
    if (component && spec.externalTargets) {
      throw new NoTargetError(
        `${component.name}: externalTargets only work for pods with their own network namespace`,
      );
    }

    const injections: Injection[] = [];
    for (const [{ component }, source] of zip(sources, candidates)) {
      const { flows, podFlows } = buildFlows(source, candidates, others, spec, context);
      if (flows.length + podFlows.length === 0) continue;

      const names = others?.filter((other) => other.name !== source.name).map(({ name }) => name);
      const sourceName = component ? describe(component) : source.name;
      const what = `network between ${sourceName} and ${names?.join(", ") ?? "everything else"}`;
      const fault = { kind: { $case: "network" as const, value: { ...packets, flows, podFlows } } };
      injections.push({
        id: peerId(source),
        what,
        hits: component ? getHits(component) : NOTHING_HIT,
        peers,
        kind: "sustained",
        fault,
      });
    }

    if (injections.length > 0) return injections;
    throw new NoTargetError(NO_LINK);
  },
};

/**
 * Builds a partition with a shape. It is a single injection, so that all links are cut and healed
 * together.
 */
function buildShapedPartition(shape: Shape, spec: NetworkChaos, context: FaultContext): Injection {
  const peers = shapeMembers(spec, context).map((target) => getPeer(target, context));
  const { members, minority, text } = partition(shape, peers, ({ name }) => name);
  const parts = members
    .filter(({ unreachable }) => unreachable.length > 0)
    .map(({ member, unreachable }) =>
      buildFlows(member, [member], unreachable, { ...spec, direction: "both" }, context),
    );
  if (parts.some(({ flows, podFlows }) => flows.length + podFlows.length === 0)) {
    throw new NoTargetError(NO_LINK);
  }

  const value = {
    ...toPacketFault(spec),
    flows: parts.flatMap(({ flows }) => flows),
    podFlows: parts.flatMap(({ podFlows }) => podFlows),
  };

  const leaders = minority
    .filter((peer) => peer.kind === "component")
    .flatMap(({ component }) => getHits(component).leaders);
  const [id = "", ...others] = peers.map(peerId);
  const fault = { kind: { $case: "network" as const, value } };
  return {
    id,
    peers: others,
    what: `network ${text}`,
    shape: text,
    hits: { ...NOTHING_HIT, leaders },
    kind: "sustained",
    fault,
  };
}

/** Returns the pods of a shape, in the order of their positions. */
function shapeMembers(spec: NetworkChaos, context: FaultContext): PodTarget[] {
  const targets = runningTargets(spec, context);
  if (context.chosen) {
    return inChosenOrder(
      [...targets, ...runningTargets(spec, context, ".Target")],
      ({ pod }) => getPodId(pod),
      context,
    );
  }
  if (!spec.around) return targets;
  const holders = resolvedRole(spec.around, context).holders.map(getPodId);
  return holderFirst(targets, spec.around, ({ pod }) => holders.includes(getPodId(pod)));
}

const peerId = (peer: Peer): string => (peer.kind === "outside" ? peer.name : peer.id);

/**
 * Returns the peers from `target` and `externalTargets`, or undefined if neither is set, which
 * means all traffic.
 */
function resolveTargetPeers(
  { target, externalTargets }: NetworkChaos,
  context: FaultContext,
): Peer[] | undefined {
  if (!target && !externalTargets) return undefined;
  return [
    ...(target
      ? runningTargets(target, context, ".Target").map((each) => getPeer(each, context))
      : []),
    ...(externalTargets ?? []).map((text) => externalPeer(text, context)),
  ];
}

/**
 * Returns the flows of one source. Except for a partition, where it makes no difference, no packet
 * may match the flows of two sources.
 */
function buildFlows(
  source: Peer,
  sources: readonly Peer[],
  others: readonly Peer[] | undefined,
  spec: NetworkChaos,
  context: FaultContext,
): Flows {
  const { direction } = spec;
  if (!others) return flowsBetween(source, undefined, direction);

  const isAmong = (peer: Peer, candidates: readonly Peer[]) =>
    peer.kind !== "outside" && candidates.some((each) => peerId(each) === peer.id);
  const isPartition = spec.action === "partition";
  // If this source is a target, too, the other sources already match what they send to it.
  const senders =
    direction === "both" && !isPartition && isAmong(source, others)
      ? others.filter((peer) => !isAmong(peer, sources))
      : others;

  const parts: Flows[] = [];
  if (direction !== "from") {
    parts.push(flowsBetween(source, others, "to"), byService(source, others, "to", context));
  }
  if (direction !== "to") {
    parts.push(flowsBetween(source, senders, "from"), byService(source, senders, "from", context));
  }

  if (source === sources[0]) {
    // Packets from the others to the Services of the sources. A pod already matches these at its
    // own interface, where a partition would come too late: kube-proxy has accepted the connection
    // by then.
    const backends = isPartition ? sources : sources.filter(({ kind }) => kind === "component");
    parts.push(...others.map((other) => byService(other, backends, reverse(direction), context)));
  }

  if (isPartition && source.kind === "pod") {
    // If a Service also has other endpoints, only the target can tell which packets are for it.
    // Chaos Mesh has rules there, too.
    const served = others.filter((other) => other.kind === "pod" && isEndpoint(other, context));
    parts.push(...served.map((other) => flowsBetween(other, [source], reverse(direction))));
  }

  return {
    flows: parts.flatMap(({ flows }) => flows),
    podFlows: parts.flatMap(({ podFlows }) => podFlows),
  };
}

/**
 * Returns the flows between a pod and the Services whose endpoints are all in `backends`. Only the
 * pod's own interface sees their cluster IPs.
 */
function byService(
  client: Peer,
  backends: readonly Peer[],
  direction: Direction,
  { services }: FaultContext,
): Flows {
  const addresses = serviceAddresses(backends, services);
  return {
    flows: [],
    podFlows:
      client.kind === "pod" && addresses.length > 0
        ? podFlows(client, { addresses, ports: [] }, direction)
        : [],
  };
}

/** Returns whether this peer is an endpoint of a Service with a cluster IP. */
const isEndpoint = (peer: Peer, { services }: FaultContext): boolean =>
  services.some(
    ({ addresses, endpoints }) =>
      addresses.length > 0 && endpoints.some(({ address }) => peer.addresses.includes(address)),
  );
