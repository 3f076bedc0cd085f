import { type Pod, type Taint, type Toleration, toleratesTaint } from "@flotilla/api";
import { type Eviction, toleratedUntil } from "../shared/taint-eviction.ts";

/**
 * Decides how NoExecute taints affect a pod. A taint without a matching toleration evicts the pod
 * at once. With tolerationSeconds, it evicts the pod after that time.
 * @param sinceMs when this process first saw the pod on the tainted node. As upstream, a taint's
 *   timeAdded is ignored, so the time starts again with each new leader
 */
export function planEviction(pod: Pod, taints: Taint[], sinceMs: number, nowMs: number): Eviction {
  const tolerations = (pod.spec?.tolerations ?? []) as Toleration[];
  // As upstream, only the first toleration that matches a taint counts.
  const first = (taint: Taint) =>
    tolerations.filter((one) => toleratesTaint(one, taint)).slice(0, 1);
  const atMs = Math.min(
    ...taints.map((taint) => toleratedUntil([taint], first(taint), () => sinceMs)),
  );
  return atMs === Number.POSITIVE_INFINITY
    ? { kind: "stay" }
    : { kind: "evict", atMs: Math.max(atMs, nowMs) };
}
