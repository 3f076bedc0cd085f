import type { Pod } from "@flotilla/api";
import type { Rejection } from "./plugin.ts";

export const NO_NODES = "no nodes available to schedule pods";

/**
 * Builds the message of a pod's FailedScheduling event and PodScheduled condition, with the same text as upstream.
 * @param remedies tells why nothing could be done to make room
 */
export function fitError(nodes: number, rejections: ReadonlyMap<string, Rejection>, remedies: readonly string[], refusal?: string): string {
  const reasons = refusal ?? histogram([...rejections.values()].flatMap((r) => r.reasons));
  const body = `0/${nodes} nodes are available${reasons ? `: ${reasons}.` : ""}`;
  return remedies.length > 0 ? `${body} ${remedies.join(", ")}` : body;
}

/** Tells that no devices can be taken from other claims, as upstream's plug-in DynamicResources does it for every pod. */
export const claimsError = ({ spec }: Pod): string =>
  (spec?.resourceClaims ?? []).length > 0 ? "still not schedulable" : "no new claims to deallocate";

/** Builds the message that tells why preemption was not possible: on some nodes it cannot help, on others it finds no victims. */
export function preemptionError(nodes: number, rejections: ReadonlyMap<string, Rejection>, tried: ReadonlyMap<string, string[]>): string {
  const reasons = [...rejections].flatMap(([name, r]) => tried.get(name) ?? (r.unresolvable ? NOT_HELPFUL : NO_VICTIMS));
  return `0/${nodes} nodes are available: ${histogram(reasons)}.`;
}

const NOT_HELPFUL = "Preemption is not helpful for scheduling";
const NO_VICTIMS = "No preemption victims found for incoming pod";

function histogram(reasons: string[]): string {
  const counts = new Map<string, number>();
  for (const reason of reasons) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  return [...counts]
    .map(([reason, count]) => `${count} ${reason}`)
    .sort()
    .join(", ");
}
