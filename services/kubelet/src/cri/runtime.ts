import type { Clock, Tracer } from "@flotilla/base";
import type { ProcessId } from "@flotilla/process/proc.ts";
import { Channel, Code, RpcError, type UnaryMethod } from "@flotilla/rpc";
import * as cri from "@flotilla/rpc/cri";

export type ProcFile = "cgroup" | "net/dev";

/** The init process of a container. */
export interface MainProcess {
  /** The PID in the runtime's PID namespace. */
  pid: number;
  /** The current contents of files below /proc/PID, if the kubelet can't see the process. */
  procFiles?: Record<ProcFile, string>;
}

/**
 * The calls of a CRI runtime (runtime.v1) that the kubelet uses. All promises reject with RpcError.
 */
export interface Runtime {
  version(): Promise<cri.VersionResponse>;
  status(): Promise<cri.StatusResponse>;
  /** Returns the runtime daemon's process. Only Flotilla's runtimes report it. */
  daemonProcess(): Promise<ProcessId | undefined>;
  /**
   * Creates and starts a sandbox. RunPodSandbox, CreateContainer and StartContainer have no
   * timeout. The runtime would continue working on them, so they must not be retried while in
   * flight.
   */
  runPodSandbox(
    config: cri.PodSandboxConfig,
    runtimeHandler: string,
    signal?: AbortSignal,
  ): Promise<string>;
  stopPodSandbox(id: string): Promise<void>;
  removePodSandbox(id: string): Promise<void>;
  podSandboxStatus(id: string): Promise<cri.PodSandboxStatus>;
  listPodSandboxes(labels?: Record<string, string>): Promise<cri.PodSandbox[]>;
  createContainer(
    sandboxId: string,
    config: cri.ContainerConfig,
    sandboxConfig: cri.PodSandboxConfig,
  ): Promise<string>;
  startContainer(id: string): Promise<void>;
  /**
   * Stops a container and resolves when it has exited. It gets SIGKILL after `timeoutSeconds`
   * seconds.
   */
  stopContainer(id: string, timeoutSeconds: number): Promise<void>;
  removeContainer(id: string): Promise<void>;
  /** Updates the pod-level cgroup limits. */
  updatePodSandboxResources(id: string, resources: cri.LinuxContainerResources): Promise<void>;
  /** Changes the limits of a running container in place. */
  updateContainerResources(id: string, linux: cri.LinuxContainerResources): Promise<void>;
  /** Opens the container's log again, after its file was renamed. */
  reopenContainerLog(id: string): Promise<void>;
  listContainers(labels?: Record<string, string>): Promise<cri.Container[]>;
  containerStatus(id: string): Promise<cri.ContainerStatus>;
  /** Returns a container's init process, or undefined if the runtime doesn't report it. */
  mainProcess(id: string): Promise<MainProcess | undefined>;
  /**
   * Reports everything that happens to containers and sandboxes. Rejects as soon as events may be
   * missed, and immediately with UNIMPLEMENTED if the runtime has no events.
   */
  watchContainers(
    onEvent: (event: cri.ContainerEventResponse) => void,
    signal: AbortSignal,
  ): Promise<never>;
  /** Runs a command in a container and waits for it to exit. A timeout of 0 means no timeout. */
  execSync(id: string, command: string[], timeoutSeconds: number): Promise<cri.ExecSyncResponse>;
  /**
   * Prepares to run a command in a container. Like `attach` and `portForward`, it returns a URL of
   * the runtime's streaming server.
   */
  exec(request: cri.ExecRequest): Promise<string>;
  attach(request: cri.AttachRequest): Promise<string>;
  portForward(sandboxId: string, ports: number[]): Promise<string>;
  listContainerStats(): Promise<cri.ContainerStats[]>;
  /** Includes the size of the writable layer, which listContainerStats omits. */
  containerStats(id: string): Promise<cri.ContainerStats | undefined>;
  /**
   * Returns the directory with the images on this node, or undefined if the runtime doesn't report
   * it.
   */
  imageDirectory(): Promise<string | undefined>;
  /**
   * Returns an image's status, or undefined if the image isn't present.
   * @param runtimeHandler the handler whose images are searched, since each one may have its own
   */
  imageStatus(image: string, runtimeHandler: string): Promise<cri.Image | undefined>;
  listImages(): Promise<cri.Image[]>;
  pullImage(request: cri.PullImageRequest, signal?: AbortSignal): Promise<string>;
  removeImage(id: string): Promise<void>;
  close(): void;
}

/**
 * Connects to a runtime at a gRPC address such as "unix:///run/cri.sock", and reconnects
 * automatically.
 * @param limitMs the default timeout; image pulls and container starts and stops have their own
 */
export function connectRuntime(
  endpoint: string,
  clock: Clock,
  limitMs: number,
  tracer?: Tracer,
): Runtime {
  const channel = new Channel(endpoint, { clock, tracer });
  const runtime = cri.RuntimeServiceService;
  const images = cri.ImageServiceService;

  const call = <Q, R>(method: UnaryMethod<Q, R>, request: Q, timeoutMs = limitMs) =>
    channel.call(method, request, { timeoutMs });
  /** Makes a call without a timeout. */
  const start = <Q, R>(method: UnaryMethod<Q, R>, request: Q, signal?: AbortSignal) =>
    channel.call(method, request, { signal });
  const labelled = (labelSelector: Record<string, string>) => ({
    id: "",
    state: undefined,
    labelSelector,
    podSandboxId: "",
  });

  return {
    version: () => call(runtime.version, { version: "v1" }),
    status: () => call(runtime.status, { verbose: false }),
    daemonProcess: async () => {
      const { info } = await call(runtime.status, { verbose: true });
      return info.process === undefined ? undefined : (JSON.parse(info.process) as ProcessId);
    },
    runPodSandbox: async (config, runtimeHandler, signal) =>
      (await start(runtime.runPodSandbox, { config, runtimeHandler }, signal)).podSandboxId,
    stopPodSandbox: async (podSandboxId) =>
      void (await call(runtime.stopPodSandbox, { podSandboxId })),
    removePodSandbox: async (podSandboxId) =>
      void (await call(runtime.removePodSandbox, { podSandboxId })),
    podSandboxStatus: async (podSandboxId) =>
      (await call(runtime.podSandboxStatus, { podSandboxId, verbose: false })).status!,
    listPodSandboxes: async (labels) =>
      (await call(runtime.listPodSandbox, { filter: labels && labelled(labels) })).items,
    updatePodSandboxResources: async (podSandboxId, resources) =>
      void (await call(runtime.updatePodSandboxResources, { podSandboxId, resources })),
    createContainer: async (podSandboxId, config, sandboxConfig) =>
      (await start(runtime.createContainer, { podSandboxId, config, sandboxConfig })).containerId,
    startContainer: async (containerId) =>
      void (await start(runtime.startContainer, { containerId })),
    stopContainer: async (containerId, timeoutSeconds) =>
      void (await call(
        runtime.stopContainer,
        { containerId, timeout: timeoutSeconds },
        timeoutSeconds * 1000 + limitMs,
      )),
    removeContainer: async (containerId) =>
      void (await call(runtime.removeContainer, { containerId })),
    updateContainerResources: async (containerId, linux) =>
      void (await call(runtime.updateContainerResources, {
        containerId,
        linux,
        windows: undefined,
        annotations: {},
      })),
    reopenContainerLog: async (containerId) =>
      void (await call(runtime.reopenContainerLog, { containerId })),
    listContainers: async (labels) =>
      (await call(runtime.listContainers, { filter: labels && labelled(labels) })).containers,
    containerStatus: async (containerId) =>
      (await call(runtime.containerStatus, { containerId, verbose: false })).status!,
    mainProcess: async (containerId) => {
      const { info } = await call(runtime.containerStatus, { containerId, verbose: true }, 10_000);
      const { pid, procFiles } = JSON.parse(info.info ?? "{}") as Partial<MainProcess>;
      return pid ? { pid, procFiles } : undefined;
    },
    watchContainers: async (onEvent, signal) => {
      for await (const event of channel.replies(runtime.getContainerEvents, {}, { signal })) {
        onEvent(event);
      }
      throw new RpcError(Code.UNAVAILABLE, "the runtime closed the event stream");
    },
    execSync: (containerId, cmd, timeoutSeconds) =>
      timeoutSeconds > 0
        ? call(
            runtime.execSync,
            { containerId, cmd, timeout: timeoutSeconds },
            timeoutSeconds * 1000 + limitMs,
          )
        : start(runtime.execSync, { containerId, cmd, timeout: 0 }),
    exec: async (request) => (await call(runtime.exec, request)).url,
    attach: async (request) => (await call(runtime.attach, request)).url,
    portForward: async (podSandboxId, port) =>
      (await call(runtime.portForward, { podSandboxId, port })).url,
    listContainerStats: async () =>
      (await call(runtime.listContainerStats, { filter: undefined }, 10_000)).stats,
    containerStats: async (containerId) =>
      (await call(runtime.containerStats, { containerId }, 10_000)).stats,
    imageDirectory: async () =>
      (await call(images.imageFsInfo, {})).imageFilesystems[0]?.fsId?.mountpoint,
    imageStatus: async (image, runtimeHandler) =>
      (
        await call(images.imageStatus, {
          image: cri.ImageSpec.create({ image, runtimeHandler }),
          verbose: false,
        })
      ).image,
    listImages: async () => (await call(images.listImages, { filter: undefined })).images,
    pullImage: async (request, signal) =>
      (await channel.call(images.pullImage, request, { signal })).imageRef,
    removeImage: async (image) =>
      void (await call(images.removeImage, { image: cri.ImageSpec.create({ image }) })),
    close: () => channel.close(),
  };
}
