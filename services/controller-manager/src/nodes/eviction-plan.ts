import { type Pod, type Taint, type Toleration, toleratesTaint } from "@flotilla/api";
import { type Eviction, toleratedUntil } from "../shared/taint-eviction.ts";

/**
 * Decides how NoExecute taints affect a pod. A taint without a matching toleration evicts the pod at once. With
 * tolerationSeconds, it evicts the pod after that time, counted from the moment when both the taint and the pod existed.
 * @param since_ms when we first saw the taint on the pod's node; used for taints without timeAdded, such as those that users set
 */
export function planEviction(pod: Pod, taints: Taint[], since_ms: number, now_ms: number): Eviction {
  const created_ms = time(pod.metadata.creationTimestamp) ?? 0;
  const toleratedSince = ({ timeAdded }: Taint) => Math.max(time(timeAdded) ?? since_ms, created_ms);
  const tolerations = (pod.spec?.tolerations ?? []) as Toleration[];
  // As upstream, only the first toleration that matches a taint counts.
  const first = (taint: Taint) => tolerations.filter((one) => toleratesTaint(one, taint)).slice(0, 1);
  const at_ms = Math.min(...taints.map((taint) => toleratedUntil([taint], first(taint), toleratedSince)));
  return at_ms === Number.POSITIVE_INFINITY ? { kind: "stay" } : { kind: "evict", at_ms: Math.max(at_ms, now_ms) };
}

function time(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Date.parse(text);
}
