import { podQosClass, podRequests } from "@flotilla/api";
import { getAmount } from "../../admission/admission.ts";
import type { Pod } from "../../pods/pod.ts";

/** A pod with a pending resize. */
export interface PendingResize {
  /** The pod with its desired resources. */
  desired: Pod;
  /** The pod with its allocated resources. */
  allocated: Pod;
  sinceMs: number;
}

const QOS = ["Guaranteed", "Burstable", "BestEffort"];

/** Returns whether the resize needs no additional resources. */
function needsNoMoreResources({ desired, allocated }: PendingResize): boolean {
  const requested = podRequests(desired.spec);
  const current = podRequests(allocated.spec);
  return ["cpu", "memory"].every((name) => getAmount(name, requested) <= getAmount(name, current));
}

/**
 * Sorts waiting pods. Those that need nothing more come first. The others are sorted by priority,
 * then by QoS class, then by the time that they have waited.
 */
export function comparePendingResizes(a: PendingResize, b: PendingResize): number {
  const priority = ({ desired }: PendingResize) => desired.spec?.priority ?? 0;
  const qos = ({ desired }: PendingResize) => QOS.indexOf(podQosClass(desired.spec));
  return (
    Number(needsNoMoreResources(b)) - Number(needsNoMoreResources(a)) ||
    priority(b) - priority(a) ||
    qos(a) - qos(b) ||
    a.sinceMs - b.sinceMs
  );
}
