import {
  isPodReady,
  isPodTerminating,
  type Pod,
  type PodDisruptionBudget,
  type Stored,
  scaledValue,
  withDisruptionAllowed,
} from "@flotilla/api";

/**
 * If a pod is still not being deleted this long after its eviction was allowed, the eviction did
 * not happen.
 */
const DELETION_TIMEOUT_MS = 120_000;

export type BudgetStatus = NonNullable<PodDisruptionBudget["status"]>;

export interface BudgetPlan {
  status: BudgetStatus;
  /** Pods whose eviction was allowed but did not happen. */
  notDeleted: Pod[];
  /** Time after which the next allowed eviction counts as failed. */
  recheckMs?: number;
}

/**
 * Returns whether the number of expected pods is needed. This is so for percentages and for
 * maxUnavailable, but not for an absolute minAvailable.
 */
export function needsScale({ spec }: PodDisruptionBudget): boolean {
  return spec?.maxUnavailable !== undefined || typeof spec?.minAvailable === "string";
}

/**
 * Computes the status of a budget.
 * @param scale how many pods the owners of these pods should have; only used if `needsScale`
 *   returns true
 */
export function planBudget(
  budget: PodDisruptionBudget,
  pods: Stored<Pod>[],
  scale: number,
  nowMs: number,
): BudgetPlan {
  const expectedPods = needsScale(budget)
    ? scale
    : budget.spec?.minAvailable === undefined
      ? 0
      : pods.length;
  const desiredHealthy = getDesiredHealthy(budget, expectedPods);

  const { disruptedPods = {}, conditions } = budget.status ?? {};
  const active = pods.filter((pod) => !isPodTerminating(pod));
  const leftMs = (pod: Stored<Pod>) =>
    Date.parse(disruptedPods[pod.metadata.name] as string) + DELETION_TIMEOUT_MS - nowMs;
  const awaited = active.filter((pod) => leftMs(pod) > 0);
  const notDeleted = active.filter((pod) => leftMs(pod) <= 0);
  const currentHealthy = active.filter((pod) => isPodReady(pod) && !awaited.includes(pod)).length;

  // A budget without matching pods must not allow the eviction of the first pods that appear.
  const disruptionsAllowed = expectedPods > 0 ? Math.max(0, currentHealthy - desiredHealthy) : 0;
  const status = {
    observedGeneration: budget.metadata.generation,
    disruptionsAllowed,
    currentHealthy,
    desiredHealthy,
    expectedPods,
    ...(awaited.length > 0
      ? {
          disruptedPods: Object.fromEntries(
            awaited.map(({ metadata: { name } }) => [name, disruptedPods[name]]),
          ),
        }
      : {}),
    ...(conditions ? { conditions } : {}),
  } as BudgetStatus;

  return {
    status: withDisruptionAllowed(status, nowMs),
    notDeleted,
    ...(awaited.length > 0 ? { recheckMs: Math.min(...awaited.map(leftMs)) } : {}),
  };
}

function getDesiredHealthy({ spec }: PodDisruptionBudget, expected: number): number {
  if (spec?.maxUnavailable !== undefined) {
    return Math.max(
      0,
      expected - scaledValue(spec.maxUnavailable as string | number, expected, "up"),
    );
  }
  return spec?.minAvailable === undefined
    ? 0
    : scaledValue(spec.minAvailable as string | number, expected, "up");
}
