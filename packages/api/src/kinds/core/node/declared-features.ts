/**
 * Nodes list optional features in status.declaredFeatures, and some pods need a node with a certain
 * feature (KEP-5328).
 */
import { jsonEqual } from "../../../json-equal.ts";
import { isSidecar } from "../pod-spec/resources.ts";
import type { PodSpec } from "../types.ts";

export const RESTART_ALL_CONTAINERS = "RestartAllContainersOnContainerExits";
export const RESIZE_POD_RESOURCES = "InPlacePodLevelResourcesVerticalScaling";
export const RESIZE_INIT_CONTAINERS = "InPlacePodVerticalScalingInitContainers";

/** Returns the features that a node must have to run the pod as its spec says. */
export function featuresToRun({ containers, initContainers = [] }: PodSpec): string[] {
  const rules = [...containers, ...initContainers].flatMap(
    (container) => container.restartPolicyRules ?? [],
  );
  return rules.some(({ action }) => action === "RestartAllContainers")
    ? [RESTART_ALL_CONTAINERS]
    : [];
}

/** Returns the features that the pod's node must have for this change of the pod's spec. */
export function featuresToUpdate(spec: PodSpec, old: PodSpec): string[] {
  const needed: string[] = [];
  if (!jsonEqual(spec.resources, old.resources)) needed.push(RESIZE_POD_RESOURCES);
  const changed = (old.initContainers ?? []).some(
    (c, i) => !isSidecar(c) && !jsonEqual(c.resources, spec.initContainers?.[i]?.resources),
  );
  if (changed) needed.push(RESIZE_INIT_CONTAINERS);
  return needed;
}
