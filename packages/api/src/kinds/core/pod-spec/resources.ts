/**
 * Computes a pod's requests, limits and QoS class (upstream: component-helpers/resource,
 * apis/core/v1/helper/qos).
 */
import {
  addResourceLists,
  maxResourceLists,
  parseQuantity,
  type ResourceList,
} from "../../../quantity.ts";
import type { Container, PodSpec } from "../types.ts";

/**
 * Returns whether an init container is a sidecar, which keeps running alongside the main containers
 * (KEP-753).
 */
export const isSidecar = (container: Container): boolean => container.restartPolicy === "Always";

export const podRequests = (spec: PodSpec): ResourceList => podResources(spec, "requests");
export const podLimits = (spec: PodSpec): ResourceList => podResources(spec, "limits");

/** Returns whether this resource may be set at pod level, in `spec.resources` (KEP-2837). */
export const isPodLevelResource = (name: string): boolean =>
  name === "cpu" || name === "memory" || name.startsWith("hugepages-");

export const hasPodLevelResources = ({ resources }: PodSpec): boolean =>
  Object.keys({ ...resources?.requests, ...resources?.limits }).some(isPodLevelResource);

/**
 * Returns the pod's requests or limits, including overhead. A pod-level value replaces the
 * containers' aggregate.
 */
function podResources(spec: PodSpec, which: "requests" | "limits"): ResourceList {
  const declared = Object.entries(spec.resources?.[which] ?? {}).filter(([name]) =>
    isPodLevelResource(name),
  );
  const total = { ...containerResources(spec, which), ...Object.fromEntries(declared) };
  return spec.overhead && (which === "requests" || Object.keys(total).length > 0)
    ? addOverhead(total, spec.overhead, which)
    : total;
}

/**
 * Returns the containers' aggregate requests or limits. Regular containers and sidecars run
 * concurrently, so they are summed. Each init container runs only with the sidecars started before
 * it. The result is the maximum over these phases.
 */
export function containerResources(spec: PodSpec, which: "requests" | "limits"): ResourceList {
  let running: ResourceList = {};
  for (const container of spec.containers ?? []) {
    running = addResourceLists(running, container.resources?.[which] ?? {});
  }
  let sidecars: ResourceList = {};
  let starting: ResourceList = {};
  for (const container of spec.initContainers ?? []) {
    const declared = container.resources?.[which] ?? {};
    if (isSidecar(container)) {
      sidecars = addResourceLists(sidecars, declared);
      starting = maxResourceLists(starting, sidecars);
    } else {
      starting = maxResourceLists(starting, addResourceLists(sidecars, declared));
    }
  }
  return maxResourceLists(addResourceLists(running, sidecars), starting);
}

/**
 * Adds the overhead to requests, but to a limit only if there is one: otherwise the overhead would
 * become the limit.
 */
function addOverhead(
  total: ResourceList,
  overhead: ResourceList,
  which: "requests" | "limits",
): ResourceList {
  if (which === "requests") return addResourceLists(total, overhead);
  const counted = Object.fromEntries(
    Object.entries(overhead).filter(([name]) => total[name] !== undefined),
  );
  return addResourceLists(total, counted);
}

export type QosClass = "Guaranteed" | "Burstable" | "BestEffort";

/**
 * Returns the QoS class, for which only cpu and memory count. "Guaranteed" means that limits equal
 * requests at pod level, or else in each container.
 */
export function podQosClass(spec: PodSpec): QosClass {
  let any = false;
  let guaranteed = true;
  const sources = hasPodLevelResources(spec)
    ? [spec]
    : [...(spec.containers ?? []), ...(spec.initContainers ?? [])];
  for (const { resources } of sources) {
    const requests = resources?.requests ?? {};
    const limits = resources?.limits ?? {};
    for (const name of ["cpu", "memory"]) {
      const request = parseNanos(requests[name]);
      const limit = parseNanos(limits[name]);
      if (request > 0n || limit > 0n) any = true;
      if (limit === 0n || (requests[name] !== undefined && request !== limit)) guaranteed = false;
    }
  }
  if (!any) return "BestEffort";
  return guaranteed ? "Guaranteed" : "Burstable";
}

const parseNanos = (text: string | undefined): bigint => (text ? parseQuantity(text).nanos : 0n);
