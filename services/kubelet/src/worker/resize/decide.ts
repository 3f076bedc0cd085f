import { podRequests, quantityMilliValue, quantityValue, type ResourceList } from "@flotilla/api";
import { resources } from "../../admission/admission.ts";
import type { Pod } from "../../pods/pod.ts";
import type { ResizeRejection } from "./allocation.ts";

/**
 * Returns why a resize can't be admitted, or undefined if it can. "Infeasible" means never on this
 * node, and "Deferred" means after other pods have terminated.
 */
export function checkResize(
  pod: Pod,
  others: readonly Pod[],
  allocatable: ResourceList,
): ResizeRejection | undefined {
  const expected = podRequests(pod.spec);
  for (const [name, parse] of [
    ["memory", quantityValue] as const,
    ["cpu", quantityMilliValue] as const,
  ]) {
    const requested = parse(expected[name]);
    const capacity = parse(allocatable[name]);
    if (requested <= capacity) continue;
    const message = `Node didn't have enough capacity: ${name}, requested: ${requested}, capacity: ${capacity}`;
    return { reason: "Infeasible", message };
  }
  const insufficient = resources(pod, others, { allocatable });
  return insufficient && { reason: "Deferred", message: insufficient.message };
}
