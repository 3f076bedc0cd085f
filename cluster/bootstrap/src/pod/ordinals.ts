import { addressAt, countAddresses, parseCidr } from "@flotilla/base";

/**
 * A node's role and StatefulSet ordinal, taken from its pod's name: "flotilla-cp-0",
 * "flotilla-worker-2".
 */
export interface NodeOrdinal {
  role: "control-plane" | "worker";
  number: number;
}

/** The offset of each role's first address in the node CIDR. */
const FIRST = { "control-plane": 11, worker: 257 };

/** Returns undefined if the pod doesn't belong to one of the chart's StatefulSets. */
export function parseOrdinal(pod: string): NodeOrdinal | undefined {
  const [, kind, number] = /-(cp|worker)-(\d+)$/.exec(pod) ?? [];
  return kind === undefined
    ? undefined
    : { role: kind === "cp" ? "control-plane" : "worker", number: Number(number) };
}

/**
 * Returns a node's stable address, which is independent of its pod IP. In 10.200.0.0/16, the first
 * control plane node has 10.200.0.11 and the first worker 10.200.1.1.
 * @throws Error if the CIDR is too small
 */
export function getNodeAddress(cidr: string, { role, number }: NodeOrdinal): string {
  const parsed = parseCidr(cidr)!;
  const offset = FIRST[role] + number;
  if (offset > countAddresses(parsed) - 2n) {
    throw new Error(`the range ${cidr} has no address for ${role} ${number}: use a larger one`);
  }
  return addressAt(parsed, offset);
}
