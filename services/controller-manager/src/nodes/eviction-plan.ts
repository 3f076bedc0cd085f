import { type Pod, type Taint, type Toleration, toleratesTaint } from "@flotilla/api";
import { type Eviction, toleratedUntil } from "../shared/taint-eviction.ts";

/**
 * Decides how NoExecute taints affect a pod. A taint without a matching toleration evicts the pod
 * at once. With tolerationSeconds, it evicts the pod after that time, counted from the moment when
 * both the taint and the pod existed.
 * @param sinceMs when we first saw the taint on the pod's node; used for taints without timeAdded,
 *   such as those that users set
 */
export function planEviction(pod: Pod, taints: Taint[], sinceMs: number, nowMs: number): Eviction {
  const createdMs = time(pod.metadata.creationTimestamp) ?? 0;
  const toleratedSince = ({ timeAdded }: Taint) => Math.max(time(timeAdded) ?? sinceMs, createdMs);
  const tolerations = (pod.spec?.tolerations ?? []) as Toleration[];
  // As upstream, only the first toleration that matches a taint counts.
  const first = (taint: Taint) =>
    tolerations.filter((one) => toleratesTaint(one, taint)).slice(0, 1);
  const atMs = Math.min(
    ...taints.map((taint) => toleratedUntil([taint], first(taint), toleratedSince)),
  );
  return atMs === Number.POSITIVE_INFINITY
    ? { kind: "stay" }
    : { kind: "evict", atMs: Math.max(atMs, nowMs) };
}

function time(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Date.parse(text);
}
