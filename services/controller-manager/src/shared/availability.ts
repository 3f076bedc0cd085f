import { findCondition, isPodActive, isPodAvailable, isPodReady, type Pod } from "@flotilla/api";

/**
 * Returns the milliseconds until the next ready pod has been ready for `minReadySeconds`, or
 * undefined if no pod is waiting for that.
 * @param nowMs the time for which the status was computed. With a later one, a pod that has become
 *   available in between would neither be counted nor waited for
 */
export function nextAvailableMs(
  pods: Pod[],
  minReadySeconds: number,
  nowMs: number,
): number | undefined {
  if (minReadySeconds === 0) return undefined;
  const waits = pods
    .filter(
      (pod) => isPodActive(pod) && isPodReady(pod) && !isPodAvailable(pod, minReadySeconds, nowMs),
    )
    .map(
      (pod) =>
        Date.parse(findCondition(pod.status?.conditions, "Ready")?.lastTransitionTime ?? "") +
        minReadySeconds * 1000 -
        nowMs,
    )
    .filter((wait) => !Number.isNaN(wait));
  return waits.length === 0 ? undefined : Math.max(0, Math.min(...waits));
}
