import { type Pod, podQosClass, podRequests } from "@flotilla/api";
import { amountOf } from "../../admission/admission.ts";

/** A pod that waits for the resources in its spec. */
export interface Waiting {
  /** The pod with the resources that its spec asks for. */
  desired: Pod;
  /** The pod with the resources that it was given. */
  given: Pod;
  since_ms: number;
}

const QOS = ["Guaranteed", "Burstable", "BestEffort"];

/** Whether the resize needs no additional resources. */
function asksForNoMore({ desired, given }: Waiting): boolean {
  const [wanted, has] = [podRequests(desired.spec), podRequests(given.spec)];
  return ["cpu", "memory"].every((name) => amountOf(name, wanted) <= amountOf(name, has));
}

/**
 * Sorts waiting pods. Those that need nothing more come first. The others are sorted by priority, then by QoS class, then by the
 * time that they have waited.
 */
export function compareWaiting(a: Waiting, b: Waiting): number {
  const priority = ({ desired }: Waiting) => desired.spec?.priority ?? 0;
  const qos = ({ desired }: Waiting) => QOS.indexOf(podQosClass(desired.spec));
  return Number(asksForNoMore(b)) - Number(asksForNoMore(a)) || priority(b) - priority(a) || qos(a) - qos(b) || a.since_ms - b.since_ms;
}
