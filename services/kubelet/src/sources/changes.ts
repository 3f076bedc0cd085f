import { isDeepStrictEqual } from "node:util";
import type { Pod } from "../pods/pod.ts";

/**
 * Returns whether an update of a pod contains a change for its worker. Most updates are caused by
 * the kubelet's own changes of the status.
 */
export function podChanged(pod: Pod, old: Pod): boolean {
  const { metadata: a, spec: specA } = pod;
  const { metadata: b, spec: specB } = old;
  if (
    a.deletionTimestamp !== b.deletionTimestamp ||
    a.deletionGracePeriodSeconds !== b.deletionGracePeriodSeconds
  ) {
    return true;
  }
  if (!isDeepStrictEqual(a.labels, b.labels) || !isDeepStrictEqual(a.annotations, b.annotations)) {
    return true;
  }
  if (
    specA?.readinessGates?.length &&
    !isDeepStrictEqual(pod.status?.conditions, old.status?.conditions)
  ) {
    return true;
  }
  return !isDeepStrictEqual(specA, specB);
}
