import type { Container, ContainerStatus } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type { ObservedContainer, ObservedPod } from "../cri/observed.ts";
import {
  absoluteMountPath,
  ephemeralContainers,
  initContainers,
  isSidecar,
  mainContainers,
  type Pod,
} from "../pods/pod.ts";
import { restartsAfter } from "../pods/restart.ts";
import { UNKNOWN_TERMINATION } from "./terminal.ts";

export interface StartFailure {
  reason: string;
  message: string;
}

export interface ContainerStatusInput {
  /** The runtime's name, such as "docker" or "process". Container IDs begin with it. */
  runtimeName: string;
  /** Returns why the last attempt to start a container has failed, or undefined if it hasn't. */
  startFailure(name: string): StartFailure | undefined;
  started(container: Container, id: string): boolean;
  ready(container: Container, id: string): boolean;
  /** Returns the resources of a running container, or undefined if they aren't known. */
  resources(id: string): Container["resources"] | undefined;
  terminationMessage(container: Container, id: string): string | undefined;
  devices(container: Container): ContainerStatus["allocatedResourcesStatus"];
  /** Whether all containers are being removed for a restart (RestartAllContainers). */
  restartingAll?: boolean;
  /** Whether the pod has terminated permanently. */
  terminal?: boolean;
}

/** The exit code of a killed container: 128 plus the number of SIGKILL. */
const KILLED = 137;

type State = NonNullable<ContainerStatus["state"]>;

/** The three lists of containers in a pod. */
export type ContainerList = "init" | "main" | "ephemeral";

const LISTS: Record<ContainerList, (pod: Pod) => Container[]> = {
  init: initContainers,
  main: mainContainers,
  ephemeral: ephemeralContainers,
};

/**
 * Returns the statuses of one list of containers.
 * @param previous the statuses that were published last
 */
export function containerStatuses(
  pod: Pod,
  observed: ObservedPod,
  input: ContainerStatusInput,
  previous: readonly ContainerStatus[],
  list: ContainerList,
): ContainerStatus[] {
  const initialized = initContainers(pod).length === 0;
  // No container of a deleted pod is started anymore, so it doesn't matter why one couldn't be.
  const effectiveInput = pod.metadata.deletionTimestamp
    ? { ...input, startFailure: () => undefined }
    : input;
  return LISTS[list](pod).map((container) => {
    const instances = observed.containers.filter((c) => c.name === container.name);
    const before = previous.find((s) => s.name === container.name);
    const waiting: State = {
      waiting: { reason: initialized ? "ContainerCreating" : "PodInitializing" },
    };
    const status = buildContainerStatus(
      pod,
      container,
      instances,
      effectiveInput,
      before,
      waiting,
      list,
    );
    // The field "started" reports the startup probe, which ephemeral containers can't have.
    if (list === "ephemeral") delete status.started;
    return status;
  });
}

function buildContainerStatus(
  pod: Pod,
  container: Container,
  instances: ObservedContainer[],
  input: ContainerStatusInput,
  before: ContainerStatus | undefined,
  waiting: State,
  list: ContainerList,
): ContainerStatus {
  const [current, older] = instances;
  const status: ContainerStatus = {
    name: container.name,
    state: waiting,
    lastState: {},
    ready: false,
    restartCount: before?.restartCount ?? 0,
    image: container.image ?? "",
    imageID: "",
    started: false,
    ...buildMountStatus(container, current),
  };

  if (!current) {
    if (input.restartingAll && list !== "ephemeral") return removedForRestart(status, before);
    // The runtime has no record of the container anymore, so its status is based on the last one.
    if (before?.state?.terminated || before?.state?.running) {
      return withoutRecord(pod, container, before, input);
    }
    if (before?.lastState?.terminated) status.lastState = before.lastState;
    const failure = input.startFailure(container.name);
    if (failure) status.state = { waiting: { ...failure } };
    return status;
  }

  Object.assign(status, {
    state: buildContainerState(pod, container, current, input),
    image: current.image || container.image,
    imageID: current.imageRef,
    containerID: `${input.runtimeName}://${current.id}`,
    restartCount: Math.max(current.restartCount, before?.restartCount ?? 0),
    ...(list === "ephemeral" ? {} : buildResourceStatus(container, current, input)),
    ...buildDeviceStatus(input.devices(container)),
    ...(current.user ? { user: { linux: current.user } } : {}),
  });
  if (older) {
    status.lastState = { terminated: buildTerminatedState(container, older, input) };
  } else if (before?.lastState?.terminated) {
    status.lastState = before.lastState;
  }

  if (status.state?.running) {
    status.started = input.started(container, current.id);
    status.ready =
      list === "ephemeral" || (list === "init" && !isSidecar(container))
        ? false
        : status.started && input.ready(container, current.id);
  } else if (
    list === "init" &&
    current.state === "exited" &&
    current.exitCode === 0 &&
    !isSidecar(container)
  ) {
    status.ready = true;
  }

  if (current.state !== "running" && willRestart(pod, container, current)) {
    explainWaiting(status, container.name, input);
  }
  return status;
}

/**
 * Returns the status of the container's volume mounts, including whether read-only ones are
 * recursive (KEP-3857).
 */
function buildMountStatus(
  { volumeMounts = [] }: Container,
  current: ObservedContainer | undefined,
): Partial<ContainerStatus> {
  if (volumeMounts.length === 0) return {};
  const modeAt = (path: string) =>
    current?.recursivelyReadOnly?.includes(absoluteMountPath(path)) ? "Enabled" : "Disabled";
  const statuses = volumeMounts.map(({ name, mountPath, readOnly }) => ({
    name,
    mountPath,
    ...(readOnly ? { readOnly, recursiveReadOnly: modeAt(mountPath) } : {}),
  }));
  return { volumeMounts: statuses };
}

const buildDeviceStatus = (
  devices: ContainerStatus["allocatedResourcesStatus"] = [],
): Partial<ContainerStatus> => (devices.length > 0 ? { allocatedResourcesStatus: devices } : {});

/** Returns a container's allocated resources, and its actual resources while it runs (KEP-1287). */
function buildResourceStatus(
  { resources = {} }: Container,
  { id, state }: ObservedContainer,
  input: ContainerStatusInput,
): Partial<ContainerStatus> {
  return {
    ...(resources.requests ? { allocatedResources: resources.requests } : {}),
    resources: (state === "running" && input.resources(id)) || resources,
  };
}

function willRestart(pod: Pod, container: Container, current: ObservedContainer): boolean {
  return current.state === "created" || restartsAfter(pod, container, current.exitCode);
}

/**
 * Updates the state of a container that is due to restart but can't yet. It becomes "waiting", and
 * its termination becomes the last state.
 */
function explainWaiting(status: ContainerStatus, name: string, input: ContainerStatusInput): void {
  const failure = input.startFailure(name);
  if (!failure || input.terminal) return;
  if (status.state?.terminated) status.lastState = status.state;
  status.state = { waiting: { ...failure } };
}

/**
 * The state of a container that was removed for a restart, with the reason and message that
 * upstream uses. The real exit codes of the removed containers aren't kept.
 */
const REMOVED = {
  reason: "RestartingAllContainers",
  message: "The container is removed because RestartAllContainers in place",
};

function removedForRestart(
  status: ContainerStatus,
  before: ContainerStatus | undefined,
): ContainerStatus {
  const hasRun = before?.containerID ?? before?.lastState?.terminated;
  if (!hasRun) return status;
  return {
    ...status,
    state: { waiting: REMOVED },
    lastState: { terminated: { exitCode: KILLED, ...REMOVED } },
  };
}

function withoutRecord(
  pod: Pod,
  container: Container,
  before: ContainerStatus,
  input: ContainerStatusInput,
): ContainerStatus {
  if (before.state?.terminated) {
    const status = { ...before, ready: before.ready && before.state.terminated.exitCode === 0 };
    if (restartsAfter(pod, container, before.state.terminated.exitCode)) {
      explainWaiting(status, container.name, input);
    }
    return status;
  }
  const terminated = { ...UNKNOWN_TERMINATION, containerID: before.containerID };
  return { ...before, ready: false, started: false, state: { terminated } };
}

function buildContainerState(
  _pod: Pod,
  container: Container,
  current: ObservedContainer,
  input: ContainerStatusInput,
): State {
  if (current.state === "running") return { running: { startedAt: rfc3339(current.startedAtMs) } };
  if (current.state === "exited") {
    return { terminated: buildTerminatedState(container, current, input) };
  }
  return { waiting: { reason: "ContainerCreating" } };
}

function buildTerminatedState(
  container: Container,
  c: ObservedContainer,
  input: ContainerStatusInput,
): NonNullable<State["terminated"]> {
  const message = [c.message, input.terminationMessage(container, c.id)].filter(Boolean).join(": ");
  return {
    exitCode: c.exitCode,
    reason: c.reason || (c.exitCode === 0 ? "Completed" : "Error"),
    ...(message ? { message } : {}),
    // As in upstream, a container that never started has the Unix epoch as its start time.
    startedAt: rfc3339(c.startedAtMs),
    finishedAt: rfc3339(c.finishedAtMs),
    containerID: `${input.runtimeName}://${c.id}`,
  } as NonNullable<State["terminated"]>;
}
