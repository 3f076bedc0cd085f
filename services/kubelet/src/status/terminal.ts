import { type ContainerStatus, isConditionTrue, type PodStatus } from "@flotilla/api";
import { isStaticPod, isTerminalPhase, type Pod } from "../pods/pod.ts";

/**
 * The terminated state of a container of which the runtime has no record. The exit code means that
 * SIGKILL ended the process.
 */
export const UNKNOWN_TERMINATION = {
  exitCode: 137,
  reason: "ContainerStatusUnknown",
  message: "The container could not be located when the pod was terminated",
};

/**
 * Finalizes the status of a terminated pod. Jobs and other controllers wait for a terminal phase
 * (KEP-3329), so a pod that never started fails. A container that could have started, but has no
 * recorded exit, is reported as killed. Containers that were waiting for an init container keep
 * their state.
 */
export function terminalStatus(pod: Pod, status: PodStatus, previous: PodStatus): PodStatus {
  const { initContainerStatuses: init, containerStatuses: main = [] } = status;
  const hasStarted = ({ state, lastState }: ContainerStatus) =>
    !state?.waiting || lastState?.terminated !== undefined;
  // An init container may exit with 0 because it was stopped. So only the previous status indicates
  // whether the pod was initialized.
  const isInitialized = !init || isConditionTrue(previous.conditions, "Initialized");
  const killed = (one: ContainerStatus): ContainerStatus =>
    one.state?.terminated ? one : { ...one, state: { terminated: UNKNOWN_TERMINATION } };
  const lastStarted = Math.max(0, init?.findLastIndex(hasStarted) ?? 0);
  return {
    ...status,
    // A static pod restarts with the same UID if its manifest reappears.
    phase: isTerminalPhase(status.phase) || isStaticPod(pod) ? status.phase : "Failed",
    ...(init && {
      initContainerStatuses: init.map((one, at) => (at <= lastStarted ? killed(one) : one)),
    }),
    containerStatuses: isInitialized ? main.map(killed) : main,
  };
}
