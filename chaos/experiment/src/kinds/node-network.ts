import type { JsonSchema, Rule } from "@flotilla/api/custom/structural.ts";
import { assert } from "@flotilla/base";
import type { Fault, Flow } from "@flotilla/rpc/control";
import {
  LATENCY_RULE,
  PACKET_FIELDS,
  type PacketSpec,
  percentRule,
  toPacketFault,
} from "./network/packets.ts";
import { type Partition, SHAPE_FIELDS, SHAPE_RULES, type ShapeSpec } from "./network/shapes.ts";
import { NODE_ROLE_FIELDS, type NodesByRole } from "./roles.ts";
import { atLeastOne, atMostOne } from "./rules.ts";
import { choice, object, texts, withDescription } from "./schema.ts";

/** The parameters of a node network fault. */
interface Effect extends NodesByRole, ShapeSpec {
  /** The peer nodes. If unset, all other nodes. */
  address?: string[];
  direction: "to" | "from" | "both";
  latency?: string;
  jitter?: string;
  percent?: string;
  correlation?: string;
  rate?: string;
  limit?: number;
  buffer?: number;
}

export type NodeNetwork = Partial<Record<(typeof NETWORK_ACTIONS)[number], Effect>>;

export const NETWORK_ACTIONS = [
  "network-partition",
  "network-delay",
  "network-loss",
  "network-duplicate",
  "network-corrupt",
  "network-bandwidth",
] as const;

/** Returns the schema of a NetworkChaos field, such as `delay.latency`. */
function packetField(group: string, name: string): JsonSchema {
  const schema = (PACKET_FIELDS[group]?.["properties"] as Record<string, JsonSchema> | undefined)?.[
    name
  ];
  assert(schema, `NetworkChaos has the field ${group}.${name}`);
  return schema;
}

/** The fields that select nodes. */
export const NODE_SELECTORS = ["address", ...Object.keys(NODE_ROLE_FIELDS)];

const withPeers = (
  properties: Record<string, JsonSchema>,
  required: string[],
  rules: Rule[] = [],
): JsonSchema =>
  object({ ...peerFields, ...properties }, required, [atMostOne(NODE_SELECTORS), ...rules]);

const peerFields = {
  address: withDescription(
    "The nodes at the other end. Defaults to all other nodes, except for a partition.",
    { ...texts, minItems: 1 },
  ),
  ...NODE_ROLE_FIELDS,
  direction: withDescription(
    "Whether the fault affects packets to those nodes, from them, or both.",
    {
      ...choice("to", "from", "both"),
      default: "both",
    },
  ),
};
const percentFields = {
  percent: packetField("loss", "loss"),
  correlation: packetField("loss", "correlation"),
};
const packetFields = (group: string, names: string[]) =>
  Object.fromEntries(names.map((name) => [name, packetField(group, name)]));

export const NETWORK_FIELDS: Record<string, JsonSchema> = {
  "network-partition": withDescription(
    "Drops all packets between nodes.",
    object(
      { ...peerFields, ...SHAPE_FIELDS },
      [],
      [
        atLeastOne([...NODE_SELECTORS, "shape"]),
        atMostOne([...NODE_SELECTORS, "shape"]),
        ...SHAPE_RULES,
      ],
    ),
  ),
  "network-delay": withDescription(
    "Delays packets between nodes.",
    withPeers(
      packetFields("delay", ["latency", "jitter", "correlation"]),
      ["latency"],
      [LATENCY_RULE],
    ),
  ),
  "network-loss": withDescription(
    "Drops a percentage of the packets between nodes.",
    withPeers(percentFields, ["percent"], [percentRule("percent")]),
  ),
  "network-duplicate": withDescription(
    "Duplicates a percentage of the packets between nodes.",
    withPeers(percentFields, ["percent"], [percentRule("percent")]),
  ),
  "network-corrupt": withDescription(
    "Corrupts a percentage of the packets between nodes.",
    withPeers(percentFields, ["percent"], [percentRule("percent")]),
  ),
  "network-bandwidth": withDescription(
    "Limits the bandwidth between nodes.",
    withPeers(packetFields("bandwidth", ["rate", "limit", "buffer"]), ["rate"]),
  ),
};

/** Converts to the equivalent NetworkChaos spec. */
function packetSpec(action: (typeof NETWORK_ACTIONS)[number], effect: Effect): PacketSpec {
  const {
    latency = "0ms",
    jitter = "0ms",
    percent = "0",
    correlation = "0",
    rate = "",
    limit,
    buffer,
  } = effect;

  switch (action) {
    case "network-partition":
      return { action: "partition" };
    case "network-delay":
      return { action: "delay", delay: { latency, jitter, correlation } };
    case "network-loss":
      return { action: "loss", loss: { loss: percent, correlation } };
    case "network-duplicate":
      return { action: "duplicate", duplicate: { duplicate: percent, correlation } };
    case "network-corrupt":
      return { action: "corrupt", corrupt: { corrupt: percent, correlation } };
    case "network-bandwidth":
      return {
        action: "bandwidth",
        bandwidth: { rate, ...(limit ? { limit } : {}), ...(buffer ? { buffer } : {}) },
      };
  }
}

const flow = (from: string, to: string): Flow => ({ from, to, fromPorts: [], toPorts: [] });

/** Builds the network fault for all nodes of a shape. */
export function partitionFault({ members }: Partition<string>): Fault {
  const flows = members.flatMap(({ member, unreachable }) =>
    unreachable.map((other) => flow(member, other)),
  );
  return {
    kind: {
      $case: "network",
      value: { ...toPacketFault({ action: "partition" }), flows, podFlows: [] },
    },
  };
}

/**
 * Builds the network fault for one node.
 * @param chosen all nodes that get this fault
 */
export function networkFault(
  spec: NodeNetwork,
  action: (typeof NETWORK_ACTIONS)[number],
  name: string,
  chosen: readonly string[],
): Fault {
  const effect = spec[action];
  assert(effect, "a validated spec has the field of its action");
  const others = effect.address?.filter((other) => other !== name) ?? [""];
  const out = effect.direction === "from" ? [] : others.map((other) => flow(name, other));
  // The fault of another chosen node already matches what that node sends to this one.
  const isCovered = (other: string) =>
    effect.direction === "both" && chosen.includes(other) && effect.address?.includes(name);
  const back =
    effect.direction === "to"
      ? []
      : others.filter((other) => !isCovered(other)).map((other) => flow(other, name));
  return {
    kind: {
      $case: "network",
      value: {
        ...toPacketFault(packetSpec(action, effect)),
        flows: [...out, ...back],
        podFlows: [],
      },
    },
  };
}
