// Converts between the nodes that a user names and the flows of a network fault.
import type { NetworkFault } from "@flotilla/rpc/control";
import type { FaultArguments, WireFields, WireKind } from "./definition.ts";

export const ALL_PACKETS = { lossPermille: 1000 };
/** The value for one end of a flow that stands for everything except the other end. */
export const EVERYTHING = "";

export const dropsAllPackets = ({ lossPermille }: NetworkFault): boolean =>
  lossPermille >= ALL_PACKETS.lossPermille;

export const namesPeers = ({ flows, podFlows }: NetworkFault): boolean =>
  flows.some(({ from, to }) => from !== EVERYTHING && to !== EVERYTHING) ||
  podFlows.some(({ addresses }) => addresses.length > 0);

/** Applies an effect to the links between the first target and each of the others. */
export function encodeLinks(
  { targets: [node = "", ...peers], oneWay }: FaultArguments<"oneWay">,
  effect: Partial<NetworkFault>,
): WireKind {
  const flow = (from: string, to: string) => ({ from, to, toPorts: [], fromPorts: [] });
  const flows = peers.flatMap((peer) => [flow(node, peer), ...(oneWay ? [] : [flow(peer, node)])]);

  const healthy = { lossPermille: 0, rateBytes: 0, delayMs: 0, jitterMs: 0, packets: undefined };
  return { $case: "network", value: { flows, podFlows: [], ...healthy, ...effect } };
}

export function decodeLinks({ network }: WireFields): FaultArguments<"oneWay"> {
  const flows = network?.flows ?? [];
  const targets = [...new Set(flows.flatMap(({ from, to }) => [from, to]))];
  return { targets, oneWay: flows.every(({ from }) => from === targets[0]) };
}
