import type { RuntimeCondition } from "@flotilla/rpc/cri";
import { Owners } from "./owners.ts";
import type { Runtime } from "./runtime.ts";

/**
 * Multiplexes several runtimes behind one interface. Each runs the pods of its runtime handlers,
 * and `main` runs all others. Calls are routed by sandbox or container ID. Every list call
 * refreshes the owners, so routing survives a kubelet restart.
 */
export function multiplexRuntimes(main: Runtime, byHandler: ReadonlyMap<string, Runtime>): Runtime {
  const group = new RuntimeGroup(main, byHandler);
  return {
    ...runtimeCalls(group),
    ...sandboxCalls(group),
    ...containerCalls(group),
    ...streamCalls(group),
    ...imageCalls(group),
  };
}

/** Tracks which runtime owns each sandbox and container. */
class RuntimeGroup {
  readonly main: Runtime;
  readonly all: readonly Runtime[];
  readonly sandboxes = new Owners<Runtime>();
  readonly containers = new Owners<Runtime>();
  private readonly byHandler: ReadonlyMap<string, Runtime>;

  constructor(main: Runtime, byHandler: ReadonlyMap<string, Runtime>) {
    this.main = main;
    this.byHandler = byHandler;
    this.all = [main, ...new Set(byHandler.values())];
  }

  handling(handler: string): Runtime {
    return this.byHandler.get(handler) ?? this.main;
  }

  readonly listPodSandboxes: Runtime["listPodSandboxes"] = (labels) =>
    this.sandboxes.learn(
      this.all,
      (runtime) => runtime.listPodSandboxes(labels),
      labels === undefined,
    );

  readonly listContainers: Runtime["listContainers"] = (labels) =>
    this.containers.learn(
      this.all,
      (runtime) => runtime.listContainers(labels),
      labels === undefined,
    );

  /**
   * Returns the runtime that owns a sandbox or container. Falls back to `main`, which responds with
   * NotFound.
   */
  async owner(id: string): Promise<Runtime> {
    if (!this.known(id)) await Promise.all([this.listPodSandboxes(), this.listContainers()]);
    return this.known(id) ?? this.main;
  }

  private known(id: string): Runtime | undefined {
    return this.containers.get(id) ?? this.sandboxes.get(id);
  }
}

const runtimeCalls = ({
  main,
  all,
}: RuntimeGroup): Pick<
  Runtime,
  "version" | "status" | "daemonProcess" | "watchContainers" | "close"
> => ({
  version: () => main.version(),
  daemonProcess: () => main.daemonProcess(),
  status: async () => {
    const replies = await Promise.all(all.map((runtime) => runtime.status()));
    const conditions = worst(replies.flatMap(({ status }) => status?.conditions ?? []));
    return { ...replies[0]!, status: { ...replies[0]!.status, conditions } };
  },
  watchContainers: (onEvent, signal) => {
    const cancel = new AbortController(); // the other streams are useless once one has closed
    const watches = all.map((runtime) =>
      runtime.watchContainers(onEvent, AbortSignal.any([signal, cancel.signal])),
    );
    return Promise.race(watches).finally(() => cancel.abort());
  },
  close: () => {
    for (const runtime of all) runtime.close();
  },
});

type SandboxCalls =
  | "runPodSandbox"
  | "stopPodSandbox"
  | "removePodSandbox"
  | "podSandboxStatus"
  | "listPodSandboxes"
  | "updatePodSandboxResources";

const sandboxCalls = (group: RuntimeGroup): Pick<Runtime, SandboxCalls> => ({
  runPodSandbox: async (config, handler, signal) => {
    const runtime = group.handling(handler);
    const id = await runtime.runPodSandbox(config, handler, signal);
    group.sandboxes.set(id, runtime);
    return id;
  },
  stopPodSandbox: async (id) => (await group.owner(id)).stopPodSandbox(id),
  removePodSandbox: async (id) => {
    await (await group.owner(id)).removePodSandbox(id);
    group.sandboxes.delete(id);
  },
  podSandboxStatus: async (id) => (await group.owner(id)).podSandboxStatus(id),
  listPodSandboxes: group.listPodSandboxes,
  updatePodSandboxResources: async (id, resources) =>
    (await group.owner(id)).updatePodSandboxResources(id, resources),
});

type ContainerCalls =
  | "createContainer"
  | "startContainer"
  | "stopContainer"
  | "removeContainer"
  | "updateContainerResources"
  | "reopenContainerLog"
  | "listContainers"
  | "containerStatus"
  | "mainProcess"
  | "listContainerStats"
  | "containerStats";

const containerCalls = (group: RuntimeGroup): Pick<Runtime, ContainerCalls> => ({
  createContainer: async (sandboxId, config, sandboxConfig) => {
    const runtime = await group.owner(sandboxId);
    const id = await runtime.createContainer(sandboxId, config, sandboxConfig);
    group.containers.set(id, runtime);
    return id;
  },
  startContainer: async (id) => (await group.owner(id)).startContainer(id),
  stopContainer: async (id, timeoutSeconds) =>
    (await group.owner(id)).stopContainer(id, timeoutSeconds),
  removeContainer: async (id) => {
    await (await group.owner(id)).removeContainer(id);
    group.containers.delete(id);
  },
  updateContainerResources: async (id, linux) =>
    (await group.owner(id)).updateContainerResources(id, linux),
  reopenContainerLog: async (id) => (await group.owner(id)).reopenContainerLog(id),
  listContainers: group.listContainers,
  containerStatus: async (id) => (await group.owner(id)).containerStatus(id),
  mainProcess: async (id) => (await group.owner(id)).mainProcess(id),
  listContainerStats: async () =>
    (await Promise.all(group.all.map((runtime) => runtime.listContainerStats()))).flat(),
  containerStats: async (id) => (await group.owner(id)).containerStats(id),
});

const streamCalls = (
  group: RuntimeGroup,
): Pick<Runtime, "execSync" | "exec" | "attach" | "portForward"> => ({
  execSync: async (id, command, timeoutSeconds) =>
    (await group.owner(id)).execSync(id, command, timeoutSeconds),
  exec: async (request) => (await group.owner(request.containerId)).exec(request),
  attach: async (request) => (await group.owner(request.containerId)).attach(request),
  portForward: async (sandboxId, ports) =>
    (await group.owner(sandboxId)).portForward(sandboxId, ports),
});

const imageCalls = (
  group: RuntimeGroup,
): Pick<
  Runtime,
  "imageDirectory" | "imageStatus" | "listImages" | "pullImage" | "removeImage"
> => ({
  imageDirectory: () => group.main.imageDirectory(),
  imageStatus: (image, handler) => group.handling(handler).imageStatus(image, handler),
  listImages: async () =>
    (await Promise.all(group.all.map((runtime) => runtime.listImages()))).flat(),
  pullImage: (request, signal) =>
    group.handling(request.image?.runtimeHandler ?? "").pullImage(request, signal),
  // The other runtimes share their images with other nodes, so they collect unused ones themselves.
  removeImage: (id) => group.main.removeImage(id),
});

/**
 * Merges conditions by type. A condition is true only if it is true in every runtime that reports
 * it.
 */
function worst(conditions: readonly RuntimeCondition[]): RuntimeCondition[] {
  const found = new Map<string, RuntimeCondition>();
  for (const condition of conditions) {
    if (found.get(condition.type)?.status !== false) found.set(condition.type, condition);
  }
  return [...found.values()];
}
