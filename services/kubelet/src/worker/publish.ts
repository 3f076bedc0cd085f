import type { Container, PodStatus } from "@flotilla/api";
import type { ObservedPod } from "../cri/observed.ts";
import type { Pod } from "../pods/pod.ts";
import { PodStarts } from "../starts/pod-starts.ts";
import type { StartFailure } from "../status/containers.ts";
import { generatePodStatus, type PodFailure } from "../status/generate.ts";
import { attachProbes } from "./attach-probes.ts";
import type { WorkerDeps } from "./deps.ts";
import type { ContainerType, KubeletMetricsRecorder } from "./metrics-recorder.ts";
import { PodResources } from "./resize/resize.ts";
import { terminationMessage } from "./termination-message.ts";

/** The state that a worker keeps for its pod between syncs. */
export interface PodSyncState {
  /**
   * Why containers could not be started, by container name. If `reported` is set, the status has
   * that instead.
   */
  failures: Map<string, StartFailure & { reported?: StartFailure }>;
  /** The termination messages by container ID. */
  messages: Map<string, string>;
  resources: PodResources;
  starts: PodStarts;
  /** When the kubelet last changed something of the pod in the runtime (monotonic). */
  actedMs: number;
  /** When the pod's status was published first (monotonic). */
  seenMs: number | undefined;
  /**
   * When RestartAllContainers last removed all containers. Each container's backoff is counted from
   * this time.
   */
  restartedAllMs: number | undefined;
  /** The last status from before the kubelet began to stop the pod. */
  beforeTermination?: PodStatus;
}

export const createSyncState = (): PodSyncState => ({
  failures: new Map(),
  messages: new Map(),
  resources: new PodResources(),
  starts: new PodStarts(),
  actedMs: Number.NEGATIVE_INFINITY,
  seenMs: undefined,
  restartedAllMs: undefined,
});

/**
 * Records why a container could not be started. After a failed postStart hook, the status keeps
 * reporting that failure during the backoff, because no event or log has the hook's output.
 */
export function recordStartFailure(
  { failures }: PodSyncState,
  name: string,
  { reason, message }: StartFailure,
): void {
  const before = failures.get(name);
  const cause = before?.reported ?? before;
  const hidesHook = reason === "CrashLoopBackOff" && cause?.reason === "PostStartHookError";
  failures.set(name, { reason, message, ...(hidesHook && { reported: cause }) });
}

/** Starts and stops probes for the running containers, and then publishes the pod's status. */
export async function publish(
  deps: Pick<
    WorkerDeps,
    "claims" | "clock" | "devices" | "host" | "node" | "probes" | "status" | "metrics"
  >,
  pod: Pod,
  observed: ObservedPod,
  syncState: PodSyncState,
  termination?: { failure?: PodFailure; terminal: boolean },
): Promise<PodStatus> {
  const previous = deps.status.current(pod);

  syncState.seenMs ??= deps.clock.monotonic();
  if (termination) syncState.beforeTermination ??= previous;
  if (!termination?.terminal) attachProbes(deps, pod, observed, previous);
  await readTerminationMessages(deps, pod, observed, syncState);

  const status = generatePodStatus(pod, observed, {
    previous,
    beforeTermination: syncState.beforeTermination,
    hostIPs: deps.node.hostIPs(),
    nowMs: deps.clock.now(),
    runtimeName: deps.node.runtimeName(),
    failure: termination?.failure,
    terminal: termination?.terminal,
    resize: syncState.resources,
    ...containerStatusInput(deps, pod, syncState),
  });
  deps.status.set(pod, status);
  if (status.phase === "Running" && previous.phase !== "Running") {
    deps.metrics?.podStarted(deps.clock.monotonic() - syncState.seenMs);
  }

  countTerminations(
    deps.metrics,
    status.initContainerStatuses,
    previous.initContainerStatuses,
    "init_container",
  );
  countTerminations(
    deps.metrics,
    status.containerStatuses,
    previous.containerStatuses,
    "container",
  );
  countTerminations(
    deps.metrics,
    status.ephemeralContainerStatuses,
    previous.ephemeralContainerStatuses,
    "ephemeral_container",
  );
  return status;
}

/** Counts the containers that have terminated since the last status. */
function countTerminations(
  metrics: KubeletMetricsRecorder | undefined,
  now: Statuses,
  before: Statuses,
  type: ContainerType,
): void {
  for (const { name, state } of now ?? []) {
    if (!state?.terminated || before?.find((one) => one.name === name)?.state?.terminated) continue;
    metrics?.containerTerminated(type, state.terminated.exitCode, state.terminated.reason ?? "");
  }
}

type Statuses = PodStatus["containerStatuses"];

function containerStatusInput(
  deps: Pick<WorkerDeps, "claims" | "devices" | "probes">,
  pod: Pod,
  syncState: PodSyncState,
) {
  return {
    devices: (container: Container) => [
      ...(deps.devices.health(pod, container.name) ?? []),
      ...(deps.claims?.health(pod, container) ?? []),
    ],
    startFailure: (name: string) =>
      syncState.failures.get(name)?.reported ?? syncState.failures.get(name),
    started: (container: Container, id: string) =>
      !container.startupProbe || deps.probes.startup(id) === true,
    ready: (container: Container, id: string) =>
      !container.readinessProbe || deps.probes.readiness(id) === true,
    resources: (id: string) => syncState.resources.appliedTo(id),
    terminationMessage: (_container: Container, id: string) => syncState.messages.get(id),
  };
}

async function readTerminationMessages(
  deps: Pick<WorkerDeps, "clock" | "host">,
  pod: Pod,
  observed: ObservedPod,
  syncState: PodSyncState,
): Promise<void> {
  const ids = new Set(observed.containers.map((c) => c.id));
  for (const id of syncState.messages.keys()) if (!ids.has(id)) syncState.messages.delete(id);
  for (const c of observed.containers) {
    if (c.state !== "exited" || syncState.messages.has(c.id)) continue;
    syncState.messages.set(
      c.id,
      await terminationMessage({ clock: deps.clock, files: deps.host.files }, pod, c),
    );
  }
}
