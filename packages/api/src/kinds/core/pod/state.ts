/** Predicates on a pod's phase and conditions (upstream: pkg/api/v1/pod). */
import { findCondition, isConditionTrue } from "../../../meta/conditions.ts";
import type { Pod } from "../types.ts";

export const isPodReady = (pod: Pod): boolean => isConditionTrue(pod.status?.conditions, "Ready");

/** Returns whether the pod has been ready for at least `minReadySeconds`. */
export function isPodAvailable(pod: Pod, minReadySeconds: number, nowMs: number): boolean {
  const ready = findCondition(pod.status?.conditions, "Ready");
  if (ready?.status !== "True") return false;
  if (minReadySeconds === 0) return true;
  return (
    ready.lastTransitionTime !== undefined &&
    Date.parse(ready.lastTransitionTime) + minReadySeconds * 1000 <= nowMs
  );
}

export const isPodTerminal = (pod: Pod): boolean =>
  pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed";
export const isPodTerminating = (pod: Pod): boolean => pod.metadata.deletionTimestamp !== undefined;
/**
 * Returns whether the pod is neither finished nor being deleted. Only such pods count as replicas
 * of a ReplicaSet.
 */
export const isPodActive = (pod: Pod): boolean => !isPodTerminal(pod) && !isPodTerminating(pod);

/** Returns whether the pod is the copy of a static pod in the API. */
export const isMirrorPod = (pod: Pod): boolean =>
  pod.metadata.annotations?.["kubernetes.io/config.mirror"] !== undefined;
