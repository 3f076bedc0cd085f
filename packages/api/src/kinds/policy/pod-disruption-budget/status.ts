import { replaceCondition } from "../../../meta/conditions.ts";
import type { PodDisruptionBudget } from "../types.ts";

type BudgetStatus = NonNullable<PodDisruptionBudget["status"]>;

/**
 * Reasons of the condition DisruptionAllowed. SyncFailed: the number could not be computed, and the
 * message says why.
 */
type Reason = { reason: "SufficientPods" | "InsufficientPods" | "SyncFailed"; message: string };

/**
 * Returns the status with its DisruptionAllowed condition set to match status.disruptionsAllowed.
 * Evictions and the controller both call it.
 */
export function withDisruptionAllowed(
  status: BudgetStatus,
  nowMs: number,
  failure?: string,
): BudgetStatus {
  const allowed = (status.disruptionsAllowed ?? 0) > 0 && failure === undefined;
  const verdict: Reason =
    failure === undefined
      ? { reason: allowed ? "SufficientPods" : "InsufficientPods", message: "" }
      : { reason: "SyncFailed", message: failure };
  const next = {
    type: "DisruptionAllowed",
    status: allowed ? "True" : "False",
    ...(status.observedGeneration === undefined
      ? {}
      : { observedGeneration: status.observedGeneration }),
    ...verdict,
  };
  return { ...status, conditions: replaceCondition(status.conditions, next, nowMs) };
}
