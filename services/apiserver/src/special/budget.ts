import {
  ApiError,
  apiError,
  findCondition,
  isPodReady,
  type Pod,
  type PodDisruptionBudget,
  type StatusCause,
  withDisruptionAllowed,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { forbidden } from "../request/errors.ts";

/**
 * Limit of evictions that the disruption controller hasn't confirmed yet. If there are more, the
 * controller probably doesn't run.
 */
const MAX_DISRUPTED = 2_000;
const RETRY_SECONDS = 10;
const BUDGETS = { group: "policy", resource: "poddisruptionbudget" };
const VIOLATES_BUDGET = "Cannot evict pod as it would violate the pod's disruption budget.";

type BudgetStatus = NonNullable<PodDisruptionBudget["status"]>;

/**
 * Whether an eviction uses one of the allowed disruptions. It is free if the pod is unhealthy and
 * the budget allows that.
 */
export type EvictionCost = { kind: "free" } | { kind: "disruption"; status: BudgetStatus };

/**
 * Returns whether the budget allows evicting this pod now, and whether that consumes a disruption.
 * KEP-3017 has the rules for unhealthy pods.
 * @throws ApiError TooManyRequests; ApiError Forbidden
 */
export function computeEvictionCost(
  budget: PodDisruptionBudget,
  pod: Pod,
  nowMs: number,
): EvictionCost {
  const { spec, status, metadata } = budget;
  const budgetName = metadata.name!;
  const {
    currentHealthy = 0,
    desiredHealthy = 0,
    disruptionsAllowed = 0,
    disruptedPods = {},
  } = status ?? {};

  const canEvictUnhealthy =
    spec?.unhealthyPodEvictionPolicy === "AlwaysAllow" ||
    (desiredHealthy > 0 && currentHealthy >= desiredHealthy);
  if (!isPodReady(pod) && canEvictUnhealthy) return { kind: "free" };
  if ((status?.observedGeneration ?? 0) < (metadata.generation ?? 0)) {
    throw beingProcessed(budgetName);
  }

  const name = `The disruption budget ${metadata.name}`;
  if (disruptionsAllowed < 0) {
    const why = "pdb disruptions allowed is negative";
    throw withCause(
      forbidden(BUDGETS, budgetName, why),
      `${name} does not allow evicting pods currently: ${why}`,
    );
  }
  if (Object.keys(disruptedPods).length > MAX_DISRUPTED) {
    const error = forbidden(
      BUDGETS,
      budgetName,
      "DisruptedPods map too big - too many evictions not confirmed by PDB controller",
    );
    throw withCause(
      error,
      `${name} does not allow evicting pods currently: too many pending evictions not confirmed by PDB controller`,
    );
  }

  // There is no Retry-After header, since clients would then wait silently instead of telling the
  // user.
  if (disruptionsAllowed === 0) {
    throw withCause(apiError("TooManyRequests", VIOLATES_BUDGET), `${name} ${whyNone(budget)}`);
  }

  const spent = {
    ...status,
    disruptionsAllowed: disruptionsAllowed - 1,
    disruptedPods: { ...disruptedPods, [pod.metadata.name!]: rfc3339(nowMs) },
  } as BudgetStatus;
  return {
    kind: "disruption",
    status: disruptionsAllowed === 1 ? withDisruptionAllowed(spent, nowMs) : spent,
  };
}

/**
 * Returns the error for a budget that the controller hasn't processed yet,
 * or that other evictions keep changing. The client should try again soon.
 */
export function beingProcessed(budget: string): ApiError {
  const error = apiError("TooManyRequests", VIOLATES_BUDGET, { retryAfterSeconds: RETRY_SECONDS });
  return withCause(
    error,
    `The disruption budget ${budget} is still being processed by the server.`,
  );
}

function whyNone({ status }: PodDisruptionBudget): string {
  const { currentHealthy = 0, desiredHealthy = 0, conditions } = status ?? {};
  const condition = findCondition(conditions, "DisruptionAllowed");
  const blocking = condition?.status === "False" && condition.message ? condition : undefined;
  if (blocking?.reason === "SyncFailed") {
    return `does not allow evicting pods currently because it failed sync: ${blocking.message}`;
  }
  if (currentHealthy <= desiredHealthy) {
    return `needs ${desiredHealthy} healthy pods and has ${currentHealthy} currently`;
  }
  return `does not allow evicting pods currently${blocking ? ` (${blocking.reason}): ${blocking.message}` : ""}`;
}

function withCause({ status }: ApiError, message: string): ApiError {
  const cause: StatusCause = { reason: "DisruptionBudget", message };
  return new ApiError({ ...status, details: { ...status.details, causes: [cause] } });
}
