import {
  findCondition,
  isPodLevelResource,
  isPodReady,
  isPodTerminating,
  isSidecar,
  type Pod,
  podRequests,
  quantityMilliValue,
  type Stored,
} from "@flotilla/api";
import type { PodMetric, PodValues } from "./metrics.ts";

/** Deviation of the usage from the target that is ignored, as a fraction of the target. */
export interface Tolerance {
  up: number;
  down: number;
}

export interface ReadinessDelays {
  /**
   * During this time after a pod's start, its CPU usage only counts if the pod was ready for the
   * whole measurement window.
   */
  cpuInitializationMs: number;
  /**
   * A pod that became unready within this time after its start counts as never having been ready.
   */
  initialDelayMs: number;
}

/** The number of replicas that a metric of the pods needs. `average` is in milli-units. */
export interface Proposal {
  replicas: number;
  average: number;
  /** Usage in percent of the pods' requests. */
  utilization?: number;
}

interface Groups {
  ready: number;
  unready: string[];
  missing: string[];
  counted: PodValues;
}

const isWithin = (ratio: number, { up, down }: Tolerance): boolean =>
  1 - down <= ratio && ratio <= 1 + up;

/**
 * Computes how many pods bring a metric to its target, like upstream's replica calculator. For pods
 * without a value, it assumes a usage that weakens the change but never reverses it.
 * @param computeRatio returns the ratio of the usage of some pods to the target
 * @param assumed returns the usage that a pod without a value is assumed to have, if the others
 *   would scale down
 */
export function proposeFromPods(
  current: number,
  pods: Pod[],
  groups: Groups,
  tolerance: Tolerance,
  computeRatio: (values: ReadonlyMap<string, number>) => number,
  assumed: (pod: string) => number,
): number {
  const values = new Map([...groups.counted].map(([name, { value }]) => [name, value]));
  if (pods.length === 0) {
    throw new Error("no pods returned by selector while calculating replica count");
  }
  if (values.size === 0) {
    throw new Error("did not receive metrics for targeted pods (pods might be unready)");
  }
  const ratio = computeRatio(values);
  const withUnready = groups.unready.length > 0 && ratio > 1;
  if (!withUnready && groups.missing.length === 0) {
    return isWithin(ratio, tolerance) ? current : Math.ceil(ratio * groups.ready);
  }
  for (const name of groups.missing) {
    if (ratio !== 1) values.set(name, ratio < 1 ? assumed(name) : 0);
  }
  if (withUnready) for (const name of groups.unready) values.set(name, 0);
  const next = computeRatio(values);
  if (isWithin(next, tolerance) || (ratio < 1 && next > 1) || (ratio > 1 && next < 1)) {
    return current;
  }
  const replicas = Math.ceil(next * values.size);
  return (next < 1 && replicas > current) || (next > 1 && replicas < current) ? current : replicas;
}

/**
 * Sorts the pods into ready, unready and missing ones. Terminating and failed pods are ignored. For
 * CPU, pods that are still starting count as unready.
 */
export function groupPods(
  pods: Stored<Pod>[],
  values: PodValues,
  resource: string | undefined,
  readiness: ReadinessDelays,
  nowMs: number,
): Groups {
  const groups: Groups = { ready: 0, unready: [], missing: [], counted: new Map() };
  for (const pod of pods) {
    const name = pod.metadata.name;
    const value = values.get(name);
    if (isPodTerminating(pod) || pod.status?.phase === "Failed") continue;
    if (pod.status?.phase === "Pending") {
      groups.unready.push(name);
    } else if (!value) {
      groups.missing.push(name);
    } else if (resource === "cpu" && isWarmingUp(pod, value, readiness, nowMs)) {
      groups.unready.push(name);
    } else {
      groups.ready++;
      groups.counted.set(name, value);
    }
  }
  return groups;
}

function isWarmingUp(
  { status }: Pod,
  { atMs, windowMs }: PodMetric,
  readiness: ReadinessDelays,
  nowMs: number,
): boolean {
  const ready = findCondition(status?.conditions, "Ready");
  if (!ready || !status?.startTime) return true;
  const startMs = Date.parse(status.startTime);
  const changedMs = Date.parse(ready.lastTransitionTime ?? status.startTime);
  if (startMs + readiness.cpuInitializationMs > nowMs) {
    return ready.status === "False" || atMs < changedMs + windowMs;
  }
  return ready.status === "False" && startMs + readiness.initialDelayMs > changedMs;
}

/**
 * Returns the requests of each pod, in milli-units. Pod-level requests (KEP-2837) take precedence,
 * unless the metric applies to one container.
 * @throws Error if a request is missing, since a percentage is then undefined
 */
export function getRequests(
  pods: Stored<Pod>[],
  resource: string,
  container: string | undefined,
): Map<string, number> {
  return new Map(
    pods.map((pod) => {
      const hasPodLevelRequests =
        container === undefined &&
        Object.keys(pod.spec?.resources?.requests ?? {}).some(isPodLevelResource);
      return [
        pod.metadata.name,
        hasPodLevelRequests
          ? podLevelRequest(pod, resource)
          : containersRequest(pod, resource, container),
      ];
    }),
  );
}

function podLevelRequest({ metadata, spec }: Pod, resource: string): number {
  const request = podRequests(spec)[resource];
  if (request === undefined) {
    throw new Error(`missing pod-level request for ${resource} in Pod ${metadata.name}`);
  }
  return quantityMilliValue(request);
}

function containersRequest(
  { metadata, spec }: Pod,
  resource: string,
  container: string | undefined,
): number {
  const running = [...(spec?.containers ?? []), ...(spec?.initContainers ?? []).filter(isSidecar)];
  const counted = running.filter(({ name }) => container === undefined || container === name);
  if (container !== undefined && counted.length === 0) {
    throw new Error(`container ${container} not found in Pod ${metadata.name}`);
  }
  const requests = counted.map(({ name, resources }) => {
    const request = resources?.requests?.[resource];
    if (request === undefined) {
      throw new Error(
        `missing request for ${resource} in container ${name} of Pod ${metadata.name}`,
      );
    }
    return quantityMilliValue(request);
  });
  return requests.reduce((sum, request) => sum + request, 0);
}

/**
 * Returns the usage of all pods in percent of their requests, rounded down, and the average usage
 * per pod.
 */
export function computeUtilization(
  values: ReadonlyMap<string, number>,
  requests: ReadonlyMap<string, number>,
): { percent: number; average: number } {
  const known = [...values]
    .map(([name, value]) => {
      const request = requests.get(name);
      return request === undefined ? undefined : { value, request };
    })
    .filter((sample) => sample !== undefined);
  const used = known.reduce((sum, { value }) => sum + value, 0);
  const requested = known.reduce((sum, { request }) => sum + request, 0);
  if (requested === 0) throw new Error("no metrics returned matched known pods");
  return {
    percent: Math.trunc((used * 100) / requested),
    average: Math.trunc(used / known.length),
  };
}

export const computeAverage = (values: ReadonlyMap<string, number>): number =>
  Math.trunc([...values.values()].reduce((sum, value) => sum + value, 0) / values.size);

/**
 * Computes the replica count for an object or external metric: at the current count, `total` should
 * equal `target`. With a current count of 0, the ratio itself is the new count.
 */
export function proposeFromTotal(
  current: number,
  pods: Pod[],
  total: number,
  target: number,
  tolerance: Tolerance,
): number {
  const ratio = total / target;
  if (current === 0) return Math.ceil(ratio);
  if (isWithin(ratio, tolerance)) return current;
  if (pods.length === 0) {
    throw new Error(
      "unable to calculate ready pods: no pods returned by selector while calculating replica count",
    );
  }
  return Math.ceil(
    ratio * pods.filter((pod) => pod.status?.phase === "Running" && isPodReady(pod)).length,
  );
}

/**
 * Computes the replica count for a metric whose `total` is divided among the pods, so that each pod
 * gets `targetPerPod`.
 */
export function replicasForAverageValue(
  running: number,
  total: number,
  targetPerPod: number,
  tolerance: Tolerance,
): { replicas: number; average: number } {
  const replicas = isWithin(total / (targetPerPod * running), tolerance)
    ? running
    : Math.ceil(total / targetPerPod);
  return { replicas, average: running === 0 ? 0 : Math.ceil(total / running) };
}
