import {
  type ContainerStatus,
  type Int64,
  isConditionTrue,
  type PodStatus,
  transitionTime,
} from "@flotilla/api";
import { afterLast } from "@flotilla/base";
import { initContainers, isSidecar, mainContainers, type Pod } from "../pods/pod.ts";
import type { PodPhase } from "./phase.ts";

export type PodCondition = NonNullable<PodStatus["conditions"]>[number];

/**
 * The types of conditions that the kubelet writes. Conditions of other types in a pod's status come
 * from other clients.
 */
export const KUBELET_CONDITIONS = [
  "PodReadyToStartContainers",
  "Initialized",
  "Ready",
  "ContainersReady",
  "PodScheduled",
  "PodResizePending",
  "PodResizeInProgress",
  "AllContainersRestarting",
];

/**
 * A condition that other clients write too. It marks a pod that is terminated by a disruption
 * instead of its own failure.
 */
export const DISRUPTION_TARGET = "DisruptionTarget";

/**
 * The lastProbeTime of conditions. The API returns null for it, although its type doesn't allow
 * that.
 */
const NEVER = null as unknown as string;

export interface ConditionResult {
  type: string;
  status: boolean;
  reason?: string;
  message?: string;
  /** The pod's generation that the condition is based on, if it isn't the newest one. */
  generation?: Int64 | undefined;
}

/**
 * Returns the pod's conditions. The kubelet-owned ones are recomputed, and their transition times
 * change only if their status does. The conditions of other clients are preserved.
 */
export function podConditions(
  pod: Pod,
  phase: PodPhase,
  init: readonly ContainerStatus[],
  main: readonly ContainerStatus[],
  sandboxReady: boolean,
  previous: readonly PodCondition[],
  nowMs: number,
  extra: readonly ConditionResult[] = [],
): PodCondition[] {
  const containersReady = containersReadyCondition(pod, phase, init, main);
  const results: ConditionResult[] = [
    { type: "PodReadyToStartContainers", status: sandboxReady },
    initializedCondition(pod, phase, init, main, previous),
    readyCondition(pod, containersReady, previous),
    containersReady,
    { type: "PodScheduled", status: true },
    ...extra,
  ];
  const kubeletOwned = results.map((v) =>
    condition({ generation: pod.metadata.generation, ...v }, previous, nowMs),
  );
  return [
    ...kubeletOwned,
    ...previous.filter(
      (c) => !KUBELET_CONDITIONS.includes(c.type) && !kubeletOwned.some((o) => o.type === c.type),
    ),
  ];
}

/**
 * Returns a status with the latest results of the readiness probes, and with the conditions that
 * follow from them. Upstream: SetContainerReadiness in status_manager.go.
 * @param getResult returns undefined for a container without a readiness probe
 */
export function withReadiness(
  pod: Pod,
  status: PodStatus,
  getResult: (containerId: string) => boolean | undefined,
  nowMs: number,
): PodStatus {
  const update = (container: ContainerStatus): ContainerStatus => {
    if (!container.state?.running || !container.started) return container;
    const ready = getResult(afterLast(container.containerID ?? "", "://"));
    return ready === undefined || ready === container.ready ? container : { ...container, ready };
  };
  const { initContainerStatuses = [], containerStatuses = [], conditions = [] } = status;
  if ([...initContainerStatuses, ...containerStatuses].every((each) => update(each) === each)) {
    return status;
  }

  const init = initContainerStatuses.map(update);
  const main = containerStatuses.map(update);
  const containersReady = containersReadyCondition(pod, status.phase as PodPhase, init, main);
  const results = [containersReady, readyCondition(pod, containersReady, conditions)];
  return {
    ...status,
    ...(init.length > 0 && { initContainerStatuses: init }),
    containerStatuses: main,
    conditions: conditions.map((before) => {
      const result = results.find(({ type }) => type === before.type);
      const { generation } = pod.metadata;
      return result ? condition({ generation, ...result }, conditions, nowMs) : before;
    }),
  };
}

function condition(
  v: ConditionResult,
  previous: readonly PodCondition[],
  nowMs: number,
): PodCondition {
  const before = previous.find((c) => c.type === v.type);
  const status = v.status ? "True" : "False";
  return {
    type: v.type,
    ...(v.generation ? { observedGeneration: v.generation } : {}),
    status,
    lastProbeTime: NEVER,
    lastTransitionTime: transitionTime(before, status, nowMs),
    ...(v.reason ? { reason: v.reason } : {}),
    ...(v.message ? { message: v.message } : {}),
  };
}

function initializedCondition(
  pod: Pod,
  phase: PodPhase,
  init: readonly ContainerStatus[],
  main: readonly ContainerStatus[],
  previous: readonly PodCondition[],
): ConditionResult {
  const type = "Initialized";
  if (phase === "Succeeded") return { type, status: true, reason: "PodCompleted" };
  // A pod stays initialized, even if a sidecar exits before the main containers could start.
  if (isConditionTrue(previous, type)) return { type, status: true };
  const mainHasRun = main.some(
    (s) => s.state?.running || s.state?.terminated || s.lastState?.terminated,
  );
  const incomplete = initContainers(pod)
    .filter((c) => {
      const status = init.find((s) => s.name === c.name);
      return isSidecar(c) ? !status?.started && !mainHasRun : !status?.ready && !mainHasRun;
    })
    .map((c) => c.name);
  if (incomplete.length === 0) return { type, status: true };
  return {
    type,
    status: false,
    reason: "ContainersNotInitialized",
    message: `containers with incomplete status: [${incomplete.join(" ")}]`,
  };
}

function containersReadyCondition(
  pod: Pod,
  phase: PodPhase,
  init: readonly ContainerStatus[],
  main: readonly ContainerStatus[],
): ConditionResult {
  const type = "ContainersReady";
  if (phase === "Succeeded") return { type, status: false, reason: "PodCompleted" };
  if (phase === "Failed") return { type, status: false, reason: "PodFailed" };
  const watched = [...initContainers(pod).filter(isSidecar), ...mainContainers(pod)];
  const statuses = [...init, ...main];
  const unknown = watched
    .filter((c) => !statuses.some((s) => s.name === c.name))
    .map((c) => c.name);
  const unready = watched
    .filter((c) => statuses.some((s) => s.name === c.name && !s.ready))
    .map((c) => c.name);
  const messages = [
    ...(unknown.length ? [`containers with unknown status: [${unknown.join(" ")}]`] : []),
    ...(unready.length ? [`containers with unready status: [${unready.join(" ")}]`] : []),
  ];
  if (messages.length === 0) return { type, status: true };
  return { type, status: false, reason: "ContainersNotReady", message: messages.join(", ") };
}

function readyCondition(
  pod: Pod,
  containersReady: ConditionResult,
  previous: readonly PodCondition[],
): ConditionResult {
  if (!containersReady.status) return { ...containersReady, type: "Ready" };
  const messages: string[] = [];
  for (const { conditionType } of pod.spec?.readinessGates ?? []) {
    const gate = previous.find(({ type }) => type === conditionType);
    if (!gate) {
      messages.push(
        `corresponding condition of pod readiness gate "${conditionType}" does not exist.`,
      );
    } else if (gate.status !== "True") {
      messages.push(
        `the status of pod readiness gate "${conditionType}" is not "True", but ${gate.status}`,
      );
    }
  }
  if (messages.length === 0) return { type: "Ready", status: true };
  return {
    type: "Ready",
    status: false,
    reason: "ReadinessGatesNotReady",
    message: messages.join(", "),
  };
}
