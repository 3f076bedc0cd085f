import { rfc3339 } from "@flotilla/base";

export interface Condition {
  type: string;
  status: string;
  reason?: string;
  message?: string;
  lastTransitionTime?: string;
}

/** Returns the condition of this type. The conditions can belong to an object of any kind. */
export function findCondition<C extends { type: string }>(
  conditions: readonly C[] | undefined,
  type: string,
): C | undefined {
  return conditions?.find((condition) => condition.type === type);
}

export function isConditionTrue(
  conditions: readonly { type: string; status: string }[] | undefined,
  type: string,
): boolean {
  return findCondition(conditions, type)?.status === "True";
}

/**
 * Returns since when the condition has had its status. This is the old transition time, or now if
 * the status changes.
 */
export function transitionTime(
  old: { status?: string; lastTransitionTime?: string } | undefined,
  status: string,
  nowMs: number,
): string {
  return (old?.status === status && old.lastTransitionTime) || rfc3339(nowMs);
}

/**
 * Returns the conditions with `next` in place of the old condition of the same type, or at the end
 * if there is none. The transition time changes only if the status does (upstream:
 * meta.SetStatusCondition).
 */
export function replaceCondition<C extends Condition>(
  conditions: readonly C[] | undefined,
  next: Omit<C, "lastTransitionTime">,
  nowMs: number,
): C[] {
  const old = findCondition(conditions, next.type);
  const set = { ...next, lastTransitionTime: transitionTime(old, next.status, nowMs) } as C;
  return old && conditions
    ? conditions.map((each) => (each === old ? set : each))
    : [...(conditions ?? []), set];
}
