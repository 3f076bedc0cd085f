import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import type { Fault, Flow } from "@flotilla/rpc/control";
import { LATENCY_RULE, PACKET_FIELDS, type PacketSpec, packetsOf, shareRule } from "./network/packets.ts";
import { choice, described, object, texts } from "./schema.ts";

/** The parameters of a node network fault. */
interface Effect {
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

export type MachineNetwork = Partial<Record<(typeof NETWORK_ACTIONS)[number], Effect>>;

export const NETWORK_ACTIONS = [
  "network-partition",
  "network-delay",
  "network-loss",
  "network-duplicate",
  "network-corrupt",
  "network-bandwidth",
] as const;

const fieldsOf = (field: string): Record<string, JsonSchema> => (PACKET_FIELDS[field]?.["properties"] ?? {}) as Record<string, JsonSchema>;
const where = {
  address: described("The nodes at the other end. Defaults to all other nodes, except for a partition.", { ...texts, minItems: 1 }),
  direction: described("Whether the fault affects packets to those nodes, from them, or both.", {
    ...choice("to", "from", "both"),
    default: "both",
  }),
};
const share = { ...where, percent: fieldsOf("loss")["loss"]!, correlation: fieldsOf("loss")["correlation"]! };
const { latency, jitter, correlation } = fieldsOf("delay");
const { rate, limit, buffer } = fieldsOf("bandwidth");

export const NETWORK_FIELDS: Record<string, JsonSchema> = {
  "network-partition": described("Drops all packets between nodes.", object(where, ["address"])),
  "network-delay": described(
    "Delays packets between nodes.",
    object({ ...where, latency: latency!, jitter: jitter!, correlation: correlation! }, ["latency"], [LATENCY_RULE]),
  ),
  "network-loss": described("Drops a percentage of the packets between nodes.", object(share, ["percent"], [shareRule("percent")])),
  "network-duplicate": described(
    "Duplicates a percentage of the packets between nodes.",
    object(share, ["percent"], [shareRule("percent")]),
  ),
  "network-corrupt": described("Corrupts a percentage of the packets between nodes.", object(share, ["percent"], [shareRule("percent")])),
  "network-bandwidth": described(
    "Limits the bandwidth between nodes.",
    object({ ...where, rate: rate!, limit: limit!, buffer: buffer! }, ["rate"]),
  ),
};

/** Converts to the equivalent NetworkChaos spec. */
function packetSpec(action: (typeof NETWORK_ACTIONS)[number], effect: Effect): PacketSpec {
  const { latency = "0ms", jitter = "0ms", percent = "0", correlation = "0", rate = "", limit, buffer } = effect;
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
      return { action: "bandwidth", bandwidth: { rate, ...(limit ? { limit } : {}), ...(buffer ? { buffer } : {}) } };
  }
}

/** Builds the network fault for one node. @param chosen all nodes that get this fault */
export function networkFault(
  spec: MachineNetwork,
  action: (typeof NETWORK_ACTIONS)[number],
  name: string,
  chosen: readonly string[],
): Fault {
  const effect = spec[action]!;
  const others = effect.address?.filter((other) => other !== name) ?? [""];
  const flow = (from: string, to: string): Flow => ({ from, to, fromPorts: [], toPorts: [] });
  const out = effect.direction === "from" ? [] : others.map((other) => flow(name, other));
  // The fault of another chosen node already hits what that node sends to this one.
  const isCovered = (other: string) => effect.direction === "both" && chosen.includes(other) && effect.address?.includes(name);
  const back = effect.direction === "to" ? [] : others.filter((other) => !isCovered(other)).map((other) => flow(other, name));
  return { kind: { $case: "network", value: { ...packetsOf(packetSpec(action, effect)), flows: [...out, ...back], podFlows: [] } } };
}
