import type { Container } from "@flotilla/api";
import { latest, type ObservedContainer, type ObservedPod } from "../cri/observed.ts";
import { ephemeralContainers, initContainers, mainContainers, type Pod } from "./pod.ts";

export type RestartPolicy = "Always" | "OnFailure" | "Never";

/**
 * Returns the effective restart policy of a container, which defaults to the pod's policy. An init
 * container that has succeeded is never restarted.
 */
export function getRestartPolicy(pod: Pod, container: Container): RestartPolicy {
  if (ephemeralContainers(pod).includes(container)) return "Never";
  if (container.restartPolicy) return container.restartPolicy as RestartPolicy;
  const policy = (pod.spec?.restartPolicy ?? "Always") as RestartPolicy;
  return policy === "Always" && initContainers(pod).includes(container) ? "OnFailure" : policy;
}

interface ExitCodes {
  operator?: string;
  values?: number[];
}

/** Returns the action of the first rule that matches the exit code (KEP-5307, KEP-5532). */
function ruleFor({ restartPolicyRules = [] }: Container, exitCode: number): string | undefined {
  const matches = ({ operator = "In", values = [] }: ExitCodes = {}) =>
    operator === "In" ? values.includes(exitCode) : !values.includes(exitCode);
  return restartPolicyRules.find(({ exitCodes }) => matches(exitCodes))?.action;
}

/** Returns whether a container that exited with this code is restarted. */
export function restartsAfter(pod: Pod, container: Container, exitCode: number): boolean {
  if (ruleFor(container, exitCode)) return true;
  const policy = getRestartPolicy(pod, container);
  return policy === "Always" || (policy === "OnFailure" && exitCode !== 0);
}

export const restartsAllAfter = (container: Container, exitCode: number): boolean =>
  ruleFor(container, exitCode) === "RestartAllContainers";

/** Returns the containers whose exit codes trigger RestartAllContainers. */
export function restartSources(pod: Pod, observed: ObservedPod): ObservedContainer[] {
  const [sandbox] = observed.sandboxes;
  // A new sandbox is created, in which all containers restart anyway.
  if (!sandbox?.ready) return [];
  const sources: ObservedContainer[] = [];
  for (const container of [...initContainers(pod), ...mainContainers(pod)]) {
    const last = latest(observed, container.name);
    if (
      last?.sandboxId === sandbox.id &&
      last.state === "exited" &&
      restartsAllAfter(container, last.exitCode)
    ) {
      sources.push(last);
    }
  }
  return sources;
}
