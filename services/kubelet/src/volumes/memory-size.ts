import { type Container, podLimits } from "@flotilla/api";
import type { Pod } from "../pods/pod.ts";
import { bytes } from "../pods/quantity.ts";

/**
 * Returns the size limit of a memory-backed emptyDir, in bytes: the minimum of its sizeLimit, the
 * pod's limit and the node's memory. 0 means no limit.
 */
export function memoryDirBytes(
  pod: Pod,
  sizeLimit: string | undefined,
  allocatable: Record<string, string>,
): number {
  // If one container has no limit, the pod may use the whole memory of the node.
  const isLimited = ({ resources }: Pick<Container, "resources">) =>
    resources?.limits?.["memory"] !== undefined;
  const limited = isLimited(pod.spec) || pod.spec.containers.every(isLimited);
  const bounds = [
    bytes(allocatable["memory"]),
    limited ? bytes(podLimits(pod.spec)["memory"]) : 0,
    bytes(sizeLimit),
  ].filter((n) => n > 0);
  return bounds.length > 0 ? Math.min(...bounds) : 0;
}
