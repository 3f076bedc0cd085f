import type { Fault } from "@flotilla/rpc/control";
import type { FaultArguments, WireFields, WireKind } from "./definition.ts";
import { dropsAllPackets, namesPeers } from "./network.ts";
import { FAULT_NAMES, FAULTS, type FaultName } from "./registry.ts";
import { type FaultSpec, getCommand, InvalidFaultError, validateFault } from "./spec.ts";

const toFields = ({ kind }: Fault): WireFields => (kind ? { [kind.$case]: kind.value } : {});

const listMatches = (fault: Fault): FaultName[] =>
  FAULT_NAMES.filter((name) => FAULTS[name].matches?.(toFields(fault)));

/** Returns the name of the first fault in a message, whoever wrote it. */
export const identifyFault = (fault: Fault): FaultName | undefined => listMatches(fault)[0];

/** Describes a message for display, without its targets: "delay 100ms, loss 20%". */
export function labelFault(fault: Fault): string {
  const labels = listMatches(fault).map((name) => {
    const amount = FAULTS[name].formatAmount?.(toFields(fault));
    return amount ? `${name} ${amount}` : name;
  });
  return labels.join(", ") || (fault.kind?.$case ?? "unknown");
}

/** Returns the node that a message names in its field `node`, or that runs its `pod`. */
export function findFaultNode({ kind }: Fault): string | undefined {
  if (!kind) return undefined;
  if ("node" in kind.value) return kind.value.node;
  return "pod" in kind.value ? kind.value.pod?.node : undefined;
}

export const encodeFault = (spec: FaultSpec): Fault => ({
  kind: getCommand(spec.action).encode(spec as FaultSpec & FaultArguments),
});

/**
 * Returns the spec that encodes to exactly this message. There is none if the message says more
 * than a spec can, such as the ports or the jitter of a Chaos Mesh fault.
 */
export function decodeFault(fault: Fault): FaultSpec | undefined {
  const action = identifyFault(fault);
  const command = action && FAULTS[action].command;
  if (!command) return undefined;

  try {
    const spec = validateFault({ action, ...command.decode(toFields(fault)) });
    return serialize(encodeFault(spec)) === serialize(fault) ? spec : undefined;
  } catch (error) {
    if (error instanceof InvalidFaultError) return undefined;
    throw error;
  }
}

/**
 * Serializes a fault as JSON. Equal messages give the same text, whatever the order of their
 * fields.
 */
const serialize = (fault: Fault): string =>
  JSON.stringify(fault, (_key, value) =>
    typeof value === "object"
      ? Object.fromEntries(Object.entries({ ...value }).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );

/**
 * What a backend can inject: a field of the `Fault` message, or one of these:
 * - "partition": only those network faults that drop all packets between named nodes.
 * - "zone": a power fault that names a zone.
 */
export type FaultCapability = WireKind["$case"] | "partition" | "zone";

export function supportsFault(capabilities: readonly FaultCapability[], fault: Fault): boolean {
  const { network, power } = toFields(fault);
  if (power?.zone) return capabilities.includes("zone");

  const isPartition =
    network?.podFlows.length === 0 && dropsAllPackets(network) && namesPeers(network);
  return capabilities.some(
    (each) => each === fault.kind?.$case || (each === "partition" && isPartition),
  );
}
