/**
 * Selects the pods to preempt so that a critical pod can run, as upstream does
 * (pkg/kubelet/preemption).
 */
import { podQosClass, podRequests } from "@flotilla/api";
import { isCritical, type Pod } from "../pods/pod.ts";
import { getAmount, type Shortage } from "./admission.ts";

/** The amounts that still have to be freed, by the name of the resource. */
type Missing = ReadonlyMap<string, number>;

/**
 * Returns whether `by` may preempt `pod`. Critical pods preempt non-critical ones; otherwise the
 * higher priority wins.
 */
export function isPreemptable(by: Pod, pod: Pod): boolean {
  if (isCritical(by) && !isCritical(pod)) return true;
  const higher = by.spec?.priority;
  const lower = pod.spec?.priority;
  return higher !== undefined && lower !== undefined && higher > lower;
}

/**
 * Chooses as few pods as possible. BestEffort pods are preferred, then Burstable, then Guaranteed
 * ones. Returns undefined if even all candidates together don't free enough.
 */
export function getPodsToPreempt(
  by: Pod,
  others: readonly Pod[],
  shortages: readonly Shortage[],
): Pod[] | undefined {
  const missing: Missing = new Map(
    shortages.map(({ name, requested, used, capacity }) => [name, used + requested - capacity]),
  );
  const candidates = others.filter((pod) => isPreemptable(by, pod));
  if (without(missing, candidates).size > 0) return undefined;
  const of = (qos: string) => candidates.filter((pod) => podQosClass(pod.spec) === qos);
  const bestEffort = of("BestEffort");
  const burstable = of("Burstable");
  // Pods of a higher QoS class only have to free what all pods of the lower classes together can't.
  const guaranteed = getPodsToPreemptByDistance(
    of("Guaranteed"),
    without(missing, [...bestEffort, ...burstable]),
  );
  const fromBurstable = getPodsToPreemptByDistance(
    burstable,
    without(missing, [...bestEffort, ...guaranteed]),
  );
  const fromBestEffort = getPodsToPreemptByDistance(
    bestEffort,
    without(missing, [...fromBurstable, ...guaranteed]),
  );
  return [...fromBestEffort, ...fromBurstable, ...guaranteed];
}

/**
 * Greedily picks the pod with the smallest distance to the remaining shortage. Ties go to the
 * smaller pod.
 */
function getPodsToPreemptByDistance(pods: readonly Pod[], missing: Missing): Pod[] {
  const chosen: Pod[] = [];
  for (let left = missing; left.size > 0; left = without(left, [chosen.at(-1)!])) {
    const [best] = pods
      .filter((pod) => !chosen.includes(pod))
      .sort(
        (a, b) =>
          distance(left, a) - distance(left, b) ||
          getRequestedAmount(a, "memory") - getRequestedAmount(b, "memory") ||
          getRequestedAmount(a, "cpu") - getRequestedAmount(b, "cpu"),
      );
    if (!best) break;
    chosen.push(best);
  }
  return chosen;
}

const getRequestedAmount = (pod: Pod, name: string): number =>
  name === "pods" ? 1 : getAmount(name, podRequests(pod.spec));

/**
 * Returns how much would still be missing without a pod. Each resource counts the same, whatever
 * its unit is.
 */
function distance(missing: Missing, pod: Pod): number {
  let sum = 0;
  for (const [name, amount] of missing) {
    sum += (Math.max(0, amount - getRequestedAmount(pod, name)) / amount) ** 2;
  }
  return sum;
}

function without(missing: Missing, pods: readonly Pod[]): Missing {
  const left = [...missing].map(
    ([name, amount]) =>
      [name, pods.reduce((rest, pod) => rest - getRequestedAmount(pod, name), amount)] as const,
  );
  return new Map(left.filter(([, amount]) => amount > 0));
}
