import type { ContainerStatus, PodStatus } from "@flotilla/api";
import {
  initContainers,
  isSidecar,
  isTerminalPhase,
  mainContainers,
  type Pod,
} from "../pods/pod.ts";
import { restartsAfter } from "../pods/restart.ts";

export type PodPhase = "Pending" | "Running" | "Succeeded" | "Failed";

/**
 * Returns the phase that results from the container statuses, as Kubernetes' documentation on the
 * pod lifecycle defines it.
 */
export function podPhase(
  pod: Pod,
  init: readonly ContainerStatus[],
  main: readonly ContainerStatus[],
  { terminal = false } = {},
): PodPhase {
  const counts = count(pod, main);
  const initialization = initProgress(pod, init, counts.running + counts.stopped > 0);
  if (initialization === "failed") return "Failed";
  if (counts.waiting > 0 || counts.unknown > 0) return "Pending";
  if (counts.running > 0) return "Running";
  if (initialization === "pending") return "Pending";
  if (counts.stopped === 0) return "Pending";
  if (counts.restarting > 0 && !terminal) return "Running";
  return counts.stopped === counts.succeeded ? "Succeeded" : "Failed";
}

/**
 * Returns whether the pod has finished, so that none of its containers restarts. Sidecars may still
 * run, and the phase changes only once they have exited too.
 */
export function isFinished(
  pod: Pod,
  { phase, initContainerStatuses = [], containerStatuses = [] }: PodStatus,
): boolean {
  return (
    isTerminalPhase(phase) ||
    isTerminalPhase(podPhase(pod, initContainerStatuses, containerStatuses))
  );
}

function count(pod: Pod, statuses: readonly ContainerStatus[]) {
  const counts = { unknown: 0, waiting: 0, running: 0, stopped: 0, succeeded: 0, restarting: 0 };
  for (const container of mainContainers(pod)) {
    const status = statuses.find((s) => s.name === container.name);
    const { running, waiting, terminated } = status?.state ?? {};
    if (running) {
      counts.running++;
    } else if (terminated) {
      counts.stopped++;
      if (terminated.exitCode === 0) counts.succeeded++;
      if (restartsAfter(pod, container, terminated.exitCode)) counts.restarting++;
    } else if (waiting && status?.lastState?.terminated) {
      counts.stopped++;
      counts.restarting++;
    } else if (waiting) {
      counts.waiting++;
    } else {
      counts.unknown++;
    }
  }
  return counts;
}

/**
 * Returns the progress of the initialization.
 * @param mainHasRun whether a main container has been started; the initialization stays "done" from
 *   then on, even if a sidecar has to restart
 */
function initProgress(
  pod: Pod,
  statuses: readonly ContainerStatus[],
  mainHasRun: boolean,
): "done" | "pending" | "failed" {
  const progress = initContainers(pod).map((container) => {
    const status = statuses.find((s) => s.name === container.name);
    if (isSidecar(container)) {
      return mainHasRun || status?.started || status?.state?.terminated ? "done" : "pending";
    }
    const terminated = status?.state?.terminated;
    if (!terminated) return "pending";
    if (terminated.exitCode === 0) return "done";
    return restartsAfter(pod, container, terminated.exitCode) ? "pending" : "failed";
  });
  return (
    progress.find((each) => each === "failed") ??
    progress.find((each) => each === "pending") ??
    "done"
  );
}
