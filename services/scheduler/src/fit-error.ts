import type { Framework } from "./decide.ts";
import type { Cycle, Rejection } from "./plugin.ts";
import type { PreemptionResult } from "./preempt.ts";

export const NO_NODES = "no nodes available to schedule pods";

/**
 * Builds the message of a pod's FailedScheduling event and PodScheduled condition, with the same
 * text as upstream.
 * @param postFilterMessages why PostFilter could not make the pod schedulable
 */
export function fitError(
  nodes: number,
  rejections: ReadonlyMap<string, Rejection>,
  postFilterMessages: readonly string[],
  preFilterMessage?: string,
): string {
  const reasons = preFilterMessage ?? histogram([...rejections.values()].flatMap((r) => r.reasons));
  const body = `0/${nodes} nodes are available${reasons ? `: ${reasons}.` : ""}`;
  return postFilterMessages.length > 0 ? `${body} ${postFilterMessages.join(", ")}` : body;
}

/**
 * Returns the PostFilter messages for the pod, or nothing if preemption succeeds.
 * @param done what the plugins have done in `postFilter`
 * @param preFilterMessage set if a plugin has rejected the pod before any node was evaluated
 */
export function postFilterMessages(
  cycle: Cycle,
  framework: Framework,
  result: PreemptionResult | undefined,
  rejections: ReadonlyMap<string, Rejection>,
  done: string[],
  preFilterMessage: string | undefined,
): string[] {
  const hasDevices = framework.plugins.some(({ plugin }) => plugin.name === "DynamicResources");
  const claims = done.length === 0 && hasDevices ? [claimsError(cycle, preFilterMessage)] : done;
  switch (result?.kind) {
    case undefined:
      return claims;
    case "found":
      return [];
    case "none":
      return [
        ...claims,
        `preemption: ${preemptionError(cycle.snapshot.nodes.length, rejections, result.tried)}`,
      ];
    case "ineligible":
      return [...claims, `preemption: ${result.why}`];
  }
}

/**
 * Reports that no claims can be deallocated, as upstream's DynamicResources plugin does for every
 * pod.
 */
function claimsError(
  { pod, amounts, listers }: Cycle,
  preFilterMessage: string | undefined,
): string {
  const needsDevices =
    (pod.spec.resourceClaims ?? []).length > 0 ||
    listers.devices.offered(amounts.requested).size > 0;
  return needsDevices && preFilterMessage === undefined
    ? "still not schedulable"
    : "no new claims to deallocate";
}

/**
 * Builds the message for why preemption was not possible: on some nodes it cannot help, on others
 * it finds no victims.
 */
function preemptionError(
  nodes: number,
  rejections: ReadonlyMap<string, Rejection>,
  tried: ReadonlyMap<string, string[]>,
): string {
  const reasons = [...rejections].flatMap(
    ([name, r]) => tried.get(name) ?? (r.unresolvable ? NOT_HELPFUL : NO_VICTIMS),
  );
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
