/** Computes what a pod occupies on its node while its resources change (KEP-1287). */
import { jsonEqual } from "../../../json-equal.ts";
import { findCondition } from "../../../meta/conditions.ts";
import { maxResourceLists, type ResourceList } from "../../../quantity.ts";
import { isSidecar } from "../pod-spec/resources.ts";
import type { Container, ContainerStatus, Pod, PodSpec } from "../types.ts";

type Resources = Container["resources"];
type Told = Pick<ContainerStatus, "allocatedResources" | "resources">;

/** Returns the resources that count, given those of the spec and what the status tells about them. */
type Rule = (resources: Resources, told: Told | undefined, isInfeasible: boolean) => Resources;

/**
 * Returns the pod's spec with the requests that are reserved for the pod on its node. For each resource this is the highest
 * of three values: what the pod wants, what the kubelet has allocated, and what the containers still have. A wish that the
 * node can never fulfil doesn't count.
 */
export function withHeldRequests(pod: Pod): PodSpec {
  const { resources } = pod.spec;
  return {
    ...withContainers(pod, heldRequests),
    ...(resources ? { resources: heldRequests(resources, pod.status, isResizeInfeasible(pod)) } : {}),
  };
}

/**
 * Returns the pod's spec with the requests and limits that its containers hold, as quotas count them. As in upstream, the
 * resources of the pod as a whole stay those of the spec.
 */
export const withHeldContainerResources = (pod: Pod): PodSpec =>
  withContainers(pod, (resources, told, isInfeasible) => heldLimits(heldRequests(resources, told, isInfeasible), told, isInfeasible));

const isResizeInfeasible = ({ status }: Pod): boolean => findCondition(status?.conditions, "PodResizePending")?.reason === "Infeasible";

const heldRequests: Rule = (resources, told, isInfeasible) => {
  const wanted = (resources?.requests ?? {}) as ResourceList;
  const [given, has] = [told?.allocatedResources ?? {}, told?.resources?.requests];
  if (!has || (jsonEqual(wanted, has) && jsonEqual(wanted, given))) return resources;
  return { ...resources, requests: maxResourceLists(maxResourceLists(isInfeasible ? {} : wanted, given), has) };
};

const heldLimits: Rule = (resources, told, isInfeasible) => {
  if (!told?.resources) return resources;
  return { ...resources, limits: maxResourceLists(isInfeasible ? {} : (resources?.limits ?? {}), told.resources.limits ?? {}) };
};

function withContainers(pod: Pod, held: Rule): PodSpec {
  const { spec, status } = pod;
  const isInfeasible = isResizeInfeasible(pod);
  const of = (container: Container, statuses: readonly ContainerStatus[] = []): Container => {
    const told = statuses.find(({ name }) => name === container.name);
    const resources = held(container.resources, told, isInfeasible);
    return resources === container.resources ? container : { ...container, resources };
  };
  return {
    ...spec,
    containers: spec.containers.map((c) => of(c, status?.containerStatuses)),
    // Other init containers end before most resizes, so the resources in their spec count.
    ...(spec.initContainers
      ? { initContainers: spec.initContainers.map((c) => (isSidecar(c) ? of(c, status?.initContainerStatuses) : c)) }
      : {}),
  };
}
