import { Code, RpcError } from "@flotilla/rpc";
import * as cri from "@flotilla/rpc/cri";
import type { Runtime } from "../cri/runtime.ts";
import type { Sandbox, SimulatedContainer, SimulatedRuntime } from "./runtime.ts";

/** The process of a kubelet that calls a simulated runtime. */
export interface RuntimeCaller {
  /** Runs code as part of the process: later if it is paused, and never if it has exited. */
  enter(code: () => void): void;
  /** Runs code as `enter` does, but for responses and events, which may take time to arrive. */
  deliver(code: () => void): void;
  readonly exited: AbortSignal;
}

const STATES = {
  created: cri.ContainerState.CONTAINER_CREATED,
  running: cri.ContainerState.CONTAINER_RUNNING,
  exited: cri.ContainerState.CONTAINER_EXITED,
};

const STATUS = cri.StatusResponse.create({
  status: { conditions: ["RuntimeReady", "NetworkReady"].map((type) => ({ type, status: true })) },
  features: { supplementalGroupsPolicy: true },
});

/**
 * Connects a kubelet's process to the runtime of its node. Requests and responses pass through the
 * process, so a kubelet that has been killed makes no more calls, and a paused one gets its
 * responses late.
 */
export function connectRuntime(process: RuntimeCaller, runtime: SimulatedRuntime): Runtime {
  const { deliver } = process;

  const call =
    <Args extends unknown[], Result>(handle: (...args: Args) => Result | Promise<Result>) =>
    (...args: Args) =>
      new Promise<Result>((resolve, reject) =>
        process.enter(async () => {
          try {
            const result = await handle(...args);
            deliver(() => resolve(result));
          } catch (error) {
            deliver(() => reject(error));
          }
        }),
      );

  const unimplemented = (what: string) =>
    call((): never => {
      throw new RpcError(Code.UNIMPLEMENTED, `the simulated runtime does not support ${what}`);
    });
  const { images } = runtime;
  const running = () =>
    [...runtime.containers.values()].filter(({ state }) => state.kind === "running");

  return {
    version: call(() =>
      cri.VersionResponse.create({ runtimeName: "simulated", runtimeVersion: "1.0" }),
    ),
    status: call(() => STATUS),
    runPodSandbox: call((config) => runtime.runSandbox(config)),
    stopPodSandbox: call((id) => runtime.stopSandbox(id)),
    removePodSandbox: call((id) => runtime.removeSandbox(id)),
    podSandboxStatus: call((id) => sandboxStatus(runtime.sandbox(id))),
    listPodSandboxes: call((labels) => withLabels(runtime.sandboxes, labels).map(listedSandbox)),
    createContainer: call((sandboxId, config) => runtime.createContainer(sandboxId, config)),
    startContainer: call((id) => runtime.startContainer(id)),
    stopContainer: call((id, timeoutSeconds) => runtime.stopContainer(id, timeoutSeconds)),
    removeContainer: call((id) => runtime.removeContainer(id)),
    listContainers: call((labels) => withLabels(runtime.containers, labels).map(listedContainer)),
    containerStatus: call((id) => containerStatus(runtime.container(id))),
    listContainerStats: call(() => running().map(containerStats)),
    containerStats: call((id) => containerStats(runtime.container(id))),
    updateContainerResources: call((id, resources) => runtime.updateResources(id, resources)),
    execSync: call((id, command, timeoutSeconds) => runtime.task(id).exec(command, timeoutSeconds)),
    imageStatus: call((image, handler) => images.imageStatus(image, handler)),
    listImages: call(() => images.listImages()),
    pullImage: call((request, signal) => images.pullImage(request, signal)),
    removeImage: call((id) => images.removeImage(id)),
    watchContainers: (onEvent) =>
      watchExits(process, runtime, (event) => deliver(() => onEvent(event))),
    // There are no processes, cgroups or image files for the kubelet to inspect.
    daemonProcess: async () => undefined,
    mainProcess: async () => undefined,
    imageDirectory: async () => undefined,
    updatePodSandboxResources: unimplemented("pod cgroups"),
    reopenContainerLog: unimplemented("log rotation by the kubelet"),
    exec: unimplemented("streaming URLs"),
    attach: unimplemented("streaming URLs"),
    portForward: unimplemented("streaming URLs"),
    close() {},
  };
}

/** Streams container exits to a kubelet. The stream lasts as long as the kubelet's process. */
function watchExits(
  process: RuntimeCaller,
  runtime: SimulatedRuntime,
  send: (event: cri.ContainerEventResponse) => void,
): Promise<never> {
  const containerEventType = cri.ContainerEventType.CONTAINER_STOPPED_EVENT;
  const listener = (containerId: string) =>
    send(cri.ContainerEventResponse.create({ containerId, containerEventType }));
  runtime.exitListeners.add(listener);
  process.exited.addEventListener("abort", () => runtime.exitListeners.delete(listener), {
    once: true,
  });
  return new Promise(() => {});
}

function withLabels<T extends Sandbox | SimulatedContainer>(
  all: ReadonlyMap<string, T>,
  labels: Record<string, string> = {},
): T[] {
  const required = Object.entries(labels);
  return [...all.values()].filter(({ config }) =>
    required.every(([key, value]) => config.labels[key] === value),
  );
}

/** Converts milliseconds to a CRI time, which is nanoseconds as decimal text. */
const nanoseconds = (timeMs: number): string => `${timeMs}000000`;

const listedSandbox = ({ id, config, isReady, createdAtMs }: Sandbox): cri.PodSandbox =>
  cri.PodSandbox.create({
    id,
    metadata: config.metadata,
    labels: config.labels,
    state: isReady ? cri.PodSandboxState.SANDBOX_READY : cri.PodSandboxState.SANDBOX_NOTREADY,
    createdAt: nanoseconds(createdAtMs),
  });

const sandboxStatus = (sandbox: Sandbox): cri.PodSandboxStatus =>
  cri.PodSandboxStatus.create({
    ...listedSandbox(sandbox),
    network: { ip: sandbox.isReady ? sandbox.address : undefined },
  });

const listedContainer = ({
  id,
  sandbox,
  config,
  state,
  createdAtMs,
}: SimulatedContainer): cri.Container =>
  cri.Container.create({
    id,
    podSandboxId: sandbox.id,
    metadata: config.metadata,
    image: { image: config.image?.userSpecifiedImage },
    imageRef: config.image?.image,
    state: STATES[state.kind],
    createdAt: nanoseconds(createdAtMs),
    labels: config.labels,
    annotations: config.annotations,
  });

function containerStatus(container: SimulatedContainer): cri.ContainerStatus {
  const { state, logPath } = container;
  return cri.ContainerStatus.create({
    ...listedContainer(container),
    logPath,
    ...(state.kind !== "created" && { startedAt: nanoseconds(state.startedAtMs) }),
    ...(state.kind === "exited" && { finishedAt: nanoseconds(state.finishedAtMs), ...state.exit }),
  });
}

const containerStats = ({ id, config, state }: SimulatedContainer): cri.ContainerStats =>
  cri.ContainerStats.create({
    attributes: { id, metadata: config.metadata, labels: config.labels },
    memory: {
      workingSetBytes: { value: state.kind === "running" ? state.task.usage().memoryBytes : 0 },
    },
  });
