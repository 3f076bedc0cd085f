import { findCondition, transitionTime } from "@flotilla/api";

export interface StatusCondition {
  type: string;
  status: string;
  reason?: string;
  message?: string;
  lastTransitionTime?: string;
  lastUpdateTime?: string;
}

/**
 * Returns the conditions with `next` in place of the one of its type. An entry whose status and
 * reason are unchanged stays as it is, and the transition time only changes with the status.
 */
export function withCondition<C extends StatusCondition>(
  conditions: readonly C[],
  next: C,
  nowMs: number,
): C[] {
  const old = findCondition(conditions, next.type);
  if (old && old.status === next.status && old.reason === next.reason) return [...conditions];
  const set = { ...next, lastTransitionTime: transitionTime(old, next.status, nowMs) };
  return [...conditions.filter((c) => c.type !== next.type), set];
}

export function withoutCondition<C extends StatusCondition>(
  conditions: readonly C[],
  type: string,
): C[] {
  return conditions.filter((c) => c.type !== type);
}
