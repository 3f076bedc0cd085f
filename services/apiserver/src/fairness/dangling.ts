/**
 * Computes the only condition of a FlowSchema: whether the priority level that it names exists
 * (apf_controller.go).
 */
export interface Condition {
  type?: string;
  status?: string;
  reason?: string;
  message?: string;
  lastTransitionTime?: string;
}

export function checkDangling(level: string, exists: boolean): Condition {
  const references = `This FlowSchema references the PriorityLevelConfiguration object named ${JSON.stringify(level)}`;
  return exists
    ? { type: "Dangling", status: "False", reason: "Found", message: `${references} and it exists` }
    : {
        type: "Dangling",
        status: "True",
        reason: "NotFound",
        message: `${references} but there is no such object`,
      };
}

/** Returns the conditions with `desired` added or replaced, or undefined if nothing changes. */
export function withCondition(
  conditions: readonly Condition[],
  desired: Condition,
  now: string,
): Condition[] | undefined {
  const known = conditions.find(({ type }) => type === desired.type);
  if (
    known &&
    known.status === desired.status &&
    known.reason === desired.reason &&
    known.message === desired.message
  ) {
    return undefined;
  }
  return [...conditions.filter((one) => one !== known), { ...desired, lastTransitionTime: now }];
}
