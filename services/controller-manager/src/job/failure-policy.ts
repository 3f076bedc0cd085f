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
    const what = matches(rule, pod);
    if (what === undefined) continue;
    const { action } = rule;
    return {
      action,
      counts: action !== "Ignore",
      ...(action === "FailJob"
        ? { failsJob: `${what} matching FailJob rule at index ${index}` }
        : {}),
    };
  }
  return { counts: true };
}

/** Returns a message that says how the pod matches the rule, or undefined if it doesn't. */
function matches(rule: Rule, pod: Pod): string | undefined {
  const name = `${pod.metadata.namespace}/${pod.metadata.name}`;
  if (rule.onExitCodes) {
    const container =
      failedContainer(pod.status?.containerStatuses, rule.onExitCodes) ??
      failedContainer(pod.status?.initContainerStatuses, rule.onExitCodes);
    return (
      container &&
      `Container ${container.name} for pod ${name} failed with exit code ${container.state?.terminated?.exitCode}`
    );
  }
  const patterns = rule.onPodConditions ?? [];
  const condition = pod.status?.conditions?.find(({ type, status }) =>
    patterns.some((each) => each.type === type && each.status === status),
  );
  return condition && `Pod ${name} has condition ${condition.type}`;
}

function failedContainer(
  statuses: ContainerStatus[] | undefined,
  { containerName, operator, values }: ExitCodes,
): ContainerStatus | undefined {
  return statuses?.find(({ name, state }) => {
    const code = state?.terminated?.exitCode ?? 0;
    return (
      code !== 0 &&
      (containerName === undefined || containerName === name) &&
      values.includes(code) === (operator === "In")
    );
  });
}
