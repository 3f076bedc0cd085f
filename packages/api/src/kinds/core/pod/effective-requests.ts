/** Computes the resources that a pod holds on its node during an in-place resize (KEP-1287). */
import { jsonEqual } from "../../../json-equal.ts";
import { findCondition } from "../../../meta/conditions.ts";
import { maxResourceLists, type ResourceList } from "../../../quantity.ts";
import { isSidecar } from "../pod-spec/resources.ts";
import type { Container, ContainerStatus, Pod, PodSpec } from "../types.ts";

type Resources = Container["resources"];
type ReportedResources = Pick<ContainerStatus, "allocatedResources" | "resources">;

/** Returns the effective resources, given those in the spec and those reported in the status. */
type Rule = (
  resources: Resources,
  reported: ReportedResources | undefined,
  isInfeasible: boolean,
) => Resources;

/**
 * Returns the pod's spec with the requests that are reserved for it on its node. For each resource
 * this is the maximum of the desired, allocated and actual values. The desired value is ignored if
 * the resize is infeasible.
 */
export function withEffectiveRequests(pod: Pod): PodSpec {
  const { resources } = pod.spec;
  return {
    ...withContainers(pod, effectiveRequests),
    ...(resources
      ? { resources: effectiveRequests(resources, pod.status, isResizeInfeasible(pod)) }
      : {}),
  };
}

/**
 * Returns the pod's spec with the requests and limits that its containers hold, as quotas count
 * them. As in upstream, pod-level resources are taken from the spec.
 */
export const withEffectiveContainerResources = (pod: Pod): PodSpec =>
  withContainers(pod, (resources, reported, isInfeasible) =>
    effectiveLimits(effectiveRequests(resources, reported, isInfeasible), reported, isInfeasible),
  );

const isResizeInfeasible = ({ status }: Pod): boolean =>
  findCondition(status?.conditions, "PodResizePending")?.reason === "Infeasible";

const effectiveRequests: Rule = (resources, reported, isInfeasible) => {
  const desired = (resources?.requests ?? {}) as ResourceList;
  const allocated = reported?.allocatedResources ?? {};
  const actual = reported?.resources?.requests;
  if (!actual || (jsonEqual(desired, actual) && jsonEqual(desired, allocated))) return resources;
  return {
    ...resources,
    requests: maxResourceLists(maxResourceLists(isInfeasible ? {} : desired, allocated), actual),
  };
};

const effectiveLimits: Rule = (resources, reported, isInfeasible) => {
  if (!reported?.resources) return resources;
  return {
    ...resources,
    limits: maxResourceLists(
      isInfeasible ? {} : (resources?.limits ?? {}),
      reported.resources.limits ?? {},
    ),
  };
};

function withContainers(pod: Pod, effective: Rule): PodSpec {
  const { spec, status } = pod;
  const isInfeasible = isResizeInfeasible(pod);
  const of = (container: Container, statuses: readonly ContainerStatus[] = []): Container => {
    const reported = statuses.find(({ name }) => name === container.name);
    const resources = effective(container.resources, reported, isInfeasible);
    return resources === container.resources ? container : { ...container, resources };
  };
  return {
    ...spec,
    containers: spec.containers.map((c) => of(c, status?.containerStatuses)),
    // Non-sidecar init containers exit before most resizes, so their spec is used.
    ...(spec.initContainers
      ? {
          initContainers: spec.initContainers.map((c) =>
            isSidecar(c) ? of(c, status?.initContainerStatuses) : c,
          ),
        }
      : {}),
  };
}
