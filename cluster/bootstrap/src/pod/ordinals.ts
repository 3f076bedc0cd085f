import { addressAt, parseCidr, sizeOf } from "@flotilla/base";

/** Which machine of the cluster a pod is. Its name says so, because StatefulSets number their pods: "flotilla-cp-0", "flotilla-worker-2". */
export interface Place {
  role: "control-plane" | "worker";
  number: number;
}

/** Where the addresses of each role begin in the range of the machines. */
const FIRST = { "control-plane": 11, worker: 257 };

/** Returns undefined if none of the chart's StatefulSets makes pods with this name. */
export function placeOf(pod: string): Place | undefined {
  const [, kind, number] = /-(cp|worker)-(\d+)$/.exec(pod) ?? [];
  return kind === undefined ? undefined : { role: kind === "cp" ? "control-plane" : "worker", number: Number(number) };
}

/**
 * Returns the address that a machine always has, whatever address its pod gets. In the range 10.200.0.0/16, the first control plane has
 * 10.200.0.11, and the first worker 10.200.1.1. @throws Error if the range is too small
 */
export function addressOf(range: string, { role, number }: Place): string {
  const parsed = parseCidr(range)!;
  const offset = FIRST[role] + number;
  if (offset > sizeOf(parsed) - 2n) throw new Error(`the range ${range} has no address for ${role} ${number}: use a larger one`);
  return addressAt(parsed, offset);
}
