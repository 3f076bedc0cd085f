import type { ContainerStatus, Job, Pod } from "@flotilla/api";

type Rule = NonNullable<NonNullable<Job["spec"]>["podFailurePolicy"]>["rules"][number];
type ExitCodes = NonNullable<Rule["onExitCodes"]>;

export interface FailurePolicyMatch {
  /** Whether the failure counts towards the backoff limits. */
  counts: boolean;
  action?: string;
  /** The reason why the whole Job fails, if it does. */
  failsJob?: string;
}

/** Applies a Job's podFailurePolicy to a failed pod. The first matching rule decides (KEP-3329). */
export function matchPodFailurePolicy(job: Job, pod: Pod): FailurePolicyMatch {
  for (const [index, rule] of (job.spec?.podFailurePolicy?.rules ?? []).entries()) {
    const match = describeMatch(rule, pod);
    if (match === undefined) continue;
    const { action } = rule;
    return {
      action,
      counts: action !== "Ignore",
      ...(action === "FailJob"
        ? { failsJob: `${match} matching FailJob rule at index ${index}` }
        : {}),
    };
  }
  return { counts: true };
}

/** Returns a message that says how the pod matches the rule, or undefined if it doesn't. */
function describeMatch(rule: Rule, pod: Pod): string | undefined {
  const name = `${pod.metadata.namespace}/${pod.metadata.name}`;
  if (rule.onExitCodes) {
    const container =
      findFailedContainer(pod.status?.containerStatuses, rule.onExitCodes) ??
      findFailedContainer(pod.status?.initContainerStatuses, rule.onExitCodes);
    if (!container) return undefined;
    const exitCode = container.state?.terminated?.exitCode;
    return `Container ${container.name} for pod ${name} failed with exit code ${exitCode}`;
  }
  const patterns = rule.onPodConditions ?? [];
  const condition = pod.status?.conditions?.find(({ type, status }) =>
    patterns.some((each) => each.type === type && each.status === status),
  );
  return condition && `Pod ${name} has condition ${condition.type}`;
}

function findFailedContainer(
  statuses: ContainerStatus[] | undefined,
  { containerName, operator, values }: ExitCodes,
): ContainerStatus | undefined {
  return statuses?.find(({ name, state }) => {
    const code = state?.terminated?.exitCode ?? 0;
    if (code === 0) return false;
    if (containerName !== undefined && containerName !== name) return false;
    return operator === "In" ? values.includes(code) : !values.includes(code);
  });
}
