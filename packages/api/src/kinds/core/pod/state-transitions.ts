/**
 * Checks that terminated containers that won't be restarted stay terminated (upstream:
 * ValidateContainerStateTransition). A stale status can arrive late, for example because an API
 * server was paused while handling the request, and must not resurrect a finished pod.
 */

import type { FieldErrors } from "../../../field-error.ts";
import { firstByName } from "../../../validation/repeats.ts";
import type { Container, Pod, PodSpec } from "../types.ts";

type Statuses = NonNullable<NonNullable<Pod["status"]>["containerStatuses"]>;

export function validateStateTransitions(pod: Pod, old: Pod, errors: FieldErrors): void {
  const spec = old.spec ?? ({} as PodSpec);
  const containers = new Map(
    (spec.containers ?? []).map((container) => [container.name, container]),
  );
  if ([...(spec.initContainers ?? []), ...containers.values()].some(restartsAll)) return;

  const mayRestart = (name: string, exitCode: number) => {
    const container = containers.get(name);
    return container !== undefined && restartsAfter(spec, container, exitCode);
  };
  compare(
    pod.status?.containerStatuses,
    old.status?.containerStatuses,
    "status.containerStatuses",
    mayRestart,
    errors,
  );

  const { ephemeralContainerStatuses: now } = pod.status ?? {};
  compare(
    now,
    old.status?.ephemeralContainerStatuses,
    "status.ephemeralContainerStatuses",
    () => false,
    errors,
  );
}

function compare(
  now: Statuses | undefined,
  before: Statuses | undefined,
  field: string,
  mayRestart: (name: string, exitCode: number) => boolean,
  errors: FieldErrors,
): void {
  const byName = firstByName(now);
  (before ?? []).forEach(({ name, state }, index) => {
    const same = byName.get(name);
    if (
      !state?.terminated ||
      !same ||
      same.state?.terminated ||
      mayRestart(name, state.terminated.exitCode ?? 0)
    ) {
      return;
    }
    errors.forbidden(`${field}[${index}].state`, "may not be transitioned to non-terminated state");
  });
}

const restartsAll = ({ restartPolicyRules = [] }: Container): boolean =>
  restartPolicyRules.some(({ action }) => action === "RestartAllContainers");

/**
 * Returns whether the container is restarted after this exit code, by its own rules and policy or
 * by the pod's.
 */
function restartsAfter(
  spec: PodSpec,
  { restartPolicy, restartPolicyRules = [] }: Container,
  exitCode: number,
): boolean {
  const matches = ({ operator, values = [] }: { operator?: string; values?: number[] } = {}) =>
    operator === "NotIn" ? !values.includes(exitCode) : values.includes(exitCode);
  if (restartPolicyRules.some(({ exitCodes }) => matches(exitCodes))) return true;
  const policy = restartPolicy ?? spec.restartPolicy ?? "Always";
  return policy === "Always" || (policy === "OnFailure" && exitCode !== 0);
}
