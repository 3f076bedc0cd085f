import type { Clock, Logger } from "@flotilla/base";
import { readStat } from "@flotilla/process/proc.ts";
import { bind, Code, type Handlers, type ServiceBinding, type UnaryCall } from "@flotilla/rpc";
import { ImageServiceService, type RuntimeHandler, RuntimeServiceService } from "@flotilla/rpc/cri";
import type { Backend } from "../backend.ts";
import { CDI_SPEC_DIRS, withCdiDevices } from "../cdi/inject.ts";
import { CriError, criErrors } from "../errors.ts";
import type { StreamingServer } from "../streaming/server.ts";
import { streamEvents } from "./events.ts";
import { SingleFlight } from "./single-flight.ts";

/** The CRI version that every runtime with the API runtime.v1 reports. */
const CRI_VERSION = "0.1.0";
const API_VERSION = "v1";

/**
 * A Backend whose calls also name the runtime handler that they are meant for. "" is the default
 * handler.
 */
export interface Runtime
  extends Omit<Backend, "runSandbox" | "pullImage" | "imageStatus" | "handlerFeatures"> {
  /** The features of each handler. The default one is listed a second time with the name "". */
  readonly handlers: RuntimeHandler[];
  runSandbox: (config: Parameters<Backend["runSandbox"]>[0], handler: string) => Promise<string>;
  imageStatus: (image: string, handler: string) => ReturnType<Backend["imageStatus"]>;
  pullImage: (
    image: string,
    auth: Parameters<Backend["pullImage"]>[1],
    handler: string,
    signal: AbortSignal,
  ) => Promise<string>;
}

/** Returns the two services of CRI: one for pods and containers, one for images. */
export const criServices = (
  runtime: Runtime,
  streaming: StreamingServer,
  deps: { clock: Clock; log: Logger },
): ServiceBinding[] => [
  bind(RuntimeServiceService, {
    ...runtimeService(runtime, streaming, deps.log),
    getContainerEvents: (_, replies) => streamEvents(runtime, deps.clock, replies),
  }),
  bind(ImageServiceService, imageService(runtime, deps.log)),
];

type Handle<Req, Res> = (request: Req, call: UnaryCall) => Promise<Res>;

function unary<Req, Res>(name: string, log: Logger, handle: Handle<Req, Res>): Handle<Req, Res> {
  return (request, call) =>
    handle(request, call).catch((error: Error) => {
      const code = error instanceof CriError ? error.code : Code.UNKNOWN;
      log.debug("call failed", { call: name, code, error: error.message });
      if (!(error instanceof CriError)) log.warn("unexpected failure", { call: name, error });
      throw error;
    });
}

const empty = (done: Promise<unknown>): Promise<Record<string, never>> => done.then(() => ({}));

function required<T>(value: T | undefined | "", field: string): T {
  if (value === undefined || value === "") throw criErrors.missing(field);
  return value;
}

/** Identifies the runtime's process, so that the kubelet can report its resource usage. */
function processInfo(): Record<string, string> {
  const stat = readStat("self");
  return stat ? { process: JSON.stringify({ pid: stat.pid, startTicks: stat.startTicks }) } : {};
}

function runtimeService(
  runtime: Runtime,
  streaming: StreamingServer,
  log: Logger,
): Handlers<typeof RuntimeServiceService> {
  const on = <Req, Res>(name: string, handle: (request: Req) => Promise<Res>) =>
    unary(name, log, handle);
  const inFlight = new SingleFlight();
  return {
    version: on("Version", async () => {
      const { name, version } = await runtime.version();
      return {
        version: CRI_VERSION,
        runtimeName: name,
        runtimeVersion: version,
        runtimeApiVersion: API_VERSION,
      };
    }),
    status: on("Status", async (r) => ({
      status: { conditions: await runtime.conditions() },
      features: runtime.features,
      runtimeHandlers: runtime.handlers,
      info: r.verbose ? processInfo() : {},
    })),
    updateRuntimeConfig: on("UpdateRuntimeConfig", async () => ({})),

    runPodSandbox: on("RunPodSandbox", async (r) => {
      const config = required(r.config, "config");
      const key = ["RunPodSandbox", r.runtimeHandler, config.metadata];
      return {
        podSandboxId: await inFlight.join(key, () => runtime.runSandbox(config, r.runtimeHandler)),
      };
    }),
    stopPodSandbox: on("StopPodSandbox", (r) =>
      empty(runtime.stopSandbox(required(r.podSandboxId, "pod_sandbox_id"))),
    ),
    removePodSandbox: on("RemovePodSandbox", (r) =>
      empty(runtime.removeSandbox(required(r.podSandboxId, "pod_sandbox_id"))),
    ),
    updatePodSandboxResources: on("UpdatePodSandboxResources", (r) =>
      empty(
        runtime.updateSandboxResources(
          required(r.podSandboxId, "pod_sandbox_id"),
          required(r.resources, "resources"),
        ),
      ),
    ),
    podSandboxStatus: on("PodSandboxStatus", (r) =>
      runtime.sandboxStatus(required(r.podSandboxId, "pod_sandbox_id"), r.verbose),
    ),
    listPodSandbox: on("ListPodSandbox", async (r) => ({
      items: await runtime.listSandboxes(r.filter),
    })),

    createContainer: on("CreateContainer", async (r) => {
      const id = required(r.podSandboxId, "pod_sandbox_id");
      const config = required(r.config, "config");
      const create = async () =>
        runtime.createContainer(
          id,
          await withCdiDevices(config, CDI_SPEC_DIRS),
          required(r.sandboxConfig, "sandbox_config"),
        );
      return { containerId: await inFlight.join(["CreateContainer", id, config.metadata], create) };
    }),
    startContainer: on("StartContainer", (r) => {
      const id = required(r.containerId, "container_id");
      return empty(inFlight.join(["StartContainer", id], () => runtime.startContainer(id)));
    }),
    stopContainer: on("StopContainer", (r) =>
      empty(runtime.stopContainer(required(r.containerId, "container_id"), r.timeout)),
    ),
    removeContainer: on("RemoveContainer", (r) =>
      empty(runtime.removeContainer(required(r.containerId, "container_id"))),
    ),
    listContainers: on("ListContainers", async (r) => ({
      containers: await runtime.listContainers(r.filter),
    })),
    containerStatus: on("ContainerStatus", (r) =>
      runtime.containerStatus(required(r.containerId, "container_id"), r.verbose),
    ),
    updateContainerResources: on("UpdateContainerResources", async (r) => {
      await runtime.updateResources(
        required(r.containerId, "container_id"),
        required(r.linux, "linux"),
      );
      return {};
    }),
    reopenContainerLog: on("ReopenContainerLog", (r) =>
      empty(runtime.reopenLog(required(r.containerId, "container_id"))),
    ),
    containerStats: on("ContainerStats", async (r) => ({
      stats: await runtime.containerStats(required(r.containerId, "container_id")),
    })),
    listContainerStats: on("ListContainerStats", async (r) => ({
      stats: await runtime.listContainerStats(r.filter),
    })),

    execSync: on("ExecSync", (r) =>
      runtime.execSync(required(r.containerId, "container_id"), requireCommand(r.cmd), r.timeout),
    ),
    exec: on("Exec", async (r) => {
      const id = required(r.containerId, "container_id");
      const command = requireCommand(r.cmd);
      return {
        url: streaming.register({
          kind: "exec",
          streams: streams(r),
          open: () => runtime.exec(id, { ...streams(r), command }),
        }),
      };
    }),
    attach: on("Attach", async (r) => {
      const id = required(r.containerId, "container_id");
      return {
        url: streaming.register({
          kind: "attach",
          streams: streams(r),
          open: () => runtime.attach(id, streams(r)),
        }),
      };
    }),
    portForward: on("PortForward", async (r) => {
      const id = required(r.podSandboxId, "pod_sandbox_id");
      return {
        url: streaming.register({
          kind: "portforward",
          target: { pod: id, ports: r.port, dial: (port) => runtime.dial(id, port) },
        }),
      };
    }),
  };
}

function requireCommand(command: string[]): string[] {
  if (command.length === 0) throw criErrors.missing("cmd");
  return command;
}

function streams(r: { tty: boolean; stdin: boolean; stdout: boolean; stderr: boolean }) {
  if (!r.stdin && !r.stdout && !r.stderr) {
    throw criErrors.invalid("one of stdin, stdout and stderr must be set");
  }
  if (r.tty && r.stderr) throw criErrors.invalid("tty and stderr cannot both be set");
  return { tty: r.tty, stdin: r.stdin, stdout: r.stdout, stderr: r.stderr };
}

function imageService(runtime: Runtime, log: Logger): Handlers<typeof ImageServiceService> {
  const on = <Req, Res>(name: string, handle: Handle<Req, Res>) => unary(name, log, handle);

  return {
    listImages: on("ListImages", async (r) => ({
      images: await runtime.listImages(r.filter?.image?.image ?? ""),
    })),
    imageStatus: on("ImageStatus", async (r) => {
      const spec = required(r.image, "image");
      return {
        image: await runtime.imageStatus(required(spec.image, "image"), spec.runtimeHandler),
        info: {},
      };
    }),
    pullImage: on("PullImage", async (r, call) => {
      const spec = required(r.image, "image");
      const abort = new AbortController();
      call.onClose(() => abort.abort());
      return {
        imageRef: await runtime.pullImage(
          required(spec.image, "image"),
          r.auth,
          spec.runtimeHandler,
          abort.signal,
        ),
      };
    }),
    removeImage: on("RemoveImage", (r) =>
      empty(runtime.removeImage(required(r.image?.image, "image"))),
    ),
    imageFsInfo: on("ImageFsInfo", async () => ({ imageFilesystems: await runtime.imageFsInfo() })),
  };
}
