import type { ProcessId } from "@flotilla/process/proc.ts";
import { Code, RpcError } from "@flotilla/rpc";
import * as cri from "@flotilla/rpc/cri";
import type { Runtime } from "../cri/runtime.ts";

interface FakeContainer {
  id: string;
  sandboxId: string;
  config: cri.ContainerConfig;
  state: cri.ContainerState;
  exitCode: number;
  createdAtMs: number;
  startedAtMs: number;
  finishedAtMs: number;
  reason: string;
}

interface FakeSandbox {
  id: string;
  config: cri.PodSandboxConfig;
  handler: string;
  ready: boolean;
  createdAtMs: number;
  ip: string;
}

const NOT_FOUND = new RpcError(Code.NOT_FOUND, "not found");
const ns = (ms: number) => `${BigInt(Math.round(ms)) * 1_000_000n}`;

/** An in-memory CRI runtime. Its containers run until the test makes them exit. */
export class FakeRuntime implements Runtime {
  readonly sandboxes = new Map<string, FakeSandbox>();
  readonly containers = new Map<string, FakeContainer>();
  readonly images = new Set<string>(["app:v1", "side:v1"]);
  readonly calls: string[] = [];
  /** Exit codes by container name. These containers exit immediately after they start. */
  readonly exits = new Map<string, number>();
  /** The names of containers that exit with 0 when they are stopped. */
  readonly exitsCleanly = new Set<string>();
  /** Returns the exit code of a command that is run in a container. */
  execCode: (command: string[]) => number | Promise<number> = () => 0;
  failSandbox: string | undefined;
  private serial = 0;
  /** Whether the runtime reports events of containers, as newer ones do. */
  hasEvents = false;
  private readonly watchers = new Set<{
    onEvent: (event: cri.ContainerEventResponse) => void;
    fail: (error: RpcError) => void;
  }>();

  watchContainers(onEvent: (event: cri.ContainerEventResponse) => void): Promise<never> {
    if (!this.hasEvents) {
      return Promise.reject(new RpcError(Code.UNIMPLEMENTED, "unknown method GetContainerEvents"));
    }
    return new Promise((_, fail) => this.watchers.add({ onEvent, fail }));
  }

  /** Breaks all event streams, as a runtime restart does. */
  breakEvents(): void {
    for (const watcher of this.watchers) {
      watcher.fail(new RpcError(Code.UNAVAILABLE, "the connection is broken"));
    }
    this.watchers.clear();
  }

  moreConditions: Partial<cri.RuntimeCondition>[] = [];
  version = async () => cri.VersionResponse.create({ runtimeName: "fake", runtimeVersion: "1.0" });
  status = async () =>
    cri.StatusResponse.create({
      status: {
        conditions: [
          { type: "RuntimeReady", status: true },
          { type: "NetworkReady", status: true },
          ...this.moreConditions,
        ],
      },
    });

  async runPodSandbox(config: cri.PodSandboxConfig, handler: string): Promise<string> {
    this.calls.push(`run ${config.metadata?.name}`);
    if (this.failSandbox) throw new RpcError(Code.UNKNOWN, this.failSandbox);
    const id = `s${++this.serial}`;
    const hostNetwork =
      config.linux?.securityContext?.namespaceOptions?.network === cri.NamespaceMode.NODE;
    const ip = hostNetwork ? "" : `10.244.0.${this.serial}`;
    this.sandboxes.set(id, { id, config, handler, ready: true, createdAtMs: Date.now(), ip });
    return id;
  }

  async stopPodSandbox(id: string): Promise<void> {
    this.calls.push(`stop sandbox ${id}`);
    const sandbox = this.sandboxes.get(id);
    if (sandbox) sandbox.ready = false;
    for (const c of this.containers.values()) if (c.sandboxId === id) this.exit(c.id, 137);
  }

  async removePodSandbox(id: string): Promise<void> {
    this.sandboxes.delete(id);
    for (const c of this.containers.values()) if (c.sandboxId === id) this.containers.delete(c.id);
  }

  async podSandboxStatus(id: string): Promise<cri.PodSandboxStatus> {
    const s = this.sandboxes.get(id);
    if (!s) throw NOT_FOUND;
    return cri.PodSandboxStatus.create({ ...this.sandbox(s), network: { ip: s.ip } });
  }

  listPodSandboxes = async (labels: Record<string, string> = {}) =>
    [...this.sandboxes.values()]
      .filter((s) => matches(s.config.labels, labels))
      .map((s) => cri.PodSandbox.create(this.sandbox(s)));

  private sandbox(s: FakeSandbox) {
    const { READY, NOTREADY } = {
      READY: cri.PodSandboxState.SANDBOX_READY,
      NOTREADY: cri.PodSandboxState.SANDBOX_NOTREADY,
    };
    return {
      id: s.id,
      metadata: s.config.metadata,
      labels: s.config.labels,
      state: s.ready ? READY : NOTREADY,
      createdAt: ns(s.createdAtMs),
    };
  }

  async createContainer(sandboxId: string, config: cri.ContainerConfig): Promise<string> {
    const id = `c${++this.serial}`;
    this.calls.push(`create ${config.metadata!.name}`);
    this.containers.set(id, {
      id,
      sandboxId,
      config,
      state: cri.ContainerState.CONTAINER_CREATED,
      exitCode: 0,
      createdAtMs: Date.now(),
      startedAtMs: 0,
      finishedAtMs: 0,
      reason: "",
    });
    return id;
  }

  async startContainer(id: string): Promise<void> {
    const c = this.containers.get(id)!;
    this.calls.push(`start ${c.config.metadata!.name}`);
    if (c.config.command[0] === "/missing") {
      throw new RpcError(Code.UNKNOWN, 'exec: "/missing": no such file or directory');
    }
    c.state = cri.ContainerState.CONTAINER_RUNNING;
    c.startedAtMs = Date.now();
    const code = this.exits.get(c.config.metadata!.name);
    if (code !== undefined) this.exit(id, code);
  }

  async stopContainer(id: string, timeoutSeconds: number): Promise<void> {
    const c = this.containers.get(id);
    if (!c) throw NOT_FOUND;
    this.calls.push(`stop ${c.config.metadata!.name} ${timeoutSeconds}`);
    this.exit(id, this.exitsCleanly.has(c.config.metadata!.name) ? 0 : 143);
  }

  /** Simulates the exit of a container's process. */
  exit(id: string, code: number): void {
    const c = this.containers.get(id)!;
    if (c.state !== cri.ContainerState.CONTAINER_RUNNING) return;
    Object.assign(c, {
      state: cri.ContainerState.CONTAINER_EXITED,
      exitCode: code,
      finishedAtMs: Date.now(),
    });
    const containerEventType = cri.ContainerEventType.CONTAINER_STOPPED_EVENT;
    for (const { onEvent } of this.watchers) {
      onEvent(cri.ContainerEventResponse.create({ containerId: id, containerEventType }));
    }
  }

  byName(name: string): FakeContainer | undefined {
    return [...this.containers.values()].filter((c) => c.config.metadata!.name === name).at(-1);
  }

  async updatePodSandboxResources(
    id: string,
    resources: cri.LinuxContainerResources,
  ): Promise<void> {
    const linux = this.sandboxes.get(id)?.config.linux;
    // Our runtimes only create a cgroup for a pod that starts with resources.
    if (!linux?.resources) throw new RpcError(Code.UNIMPLEMENTED, "the pod has no cgroup");
    linux.resources = resources;
    this.calls.push(`update sandbox ${id} ${resources.cpuQuota} ${resources.memoryLimitInBytes}`);
  }

  async updateContainerResources(id: string, linux: cri.LinuxContainerResources): Promise<void> {
    const c = this.containers.get(id);
    if (!c) throw NOT_FOUND;
    this.calls.push(
      `update ${c.config.metadata!.name} ${linux.cpuQuota} ${linux.memoryLimitInBytes}`,
    );
  }

  removeContainer = async (id: string) => void this.containers.delete(id);
  reopenContainerLog = async (id: string) =>
    void this.calls.push(`reopen log of ${this.containers.get(id)!.config.metadata!.name}`);
  removeImage = async (id: string) => void this.images.delete(id);

  listContainers = async (labels: Record<string, string> = {}) =>
    [...this.containers.values()]
      .filter((c) => matches(c.config.labels, labels))
      .map((c) =>
        cri.Container.create({
          id: c.id,
          podSandboxId: c.sandboxId,
          metadata: c.config.metadata,
          image: c.config.image,
          imageRef: "sha256:1",
          state: c.state,
          createdAt: ns(c.createdAtMs),
          labels: c.config.labels,
          annotations: c.config.annotations,
        }),
      );

  async containerStatus(id: string): Promise<cri.ContainerStatus> {
    const c = this.containers.get(id);
    if (!c) throw NOT_FOUND;
    return cri.ContainerStatus.create({
      id,
      metadata: c.config.metadata,
      state: c.state,
      createdAt: ns(c.createdAtMs),
      startedAt: ns(c.startedAtMs),
      finishedAt: ns(c.finishedAtMs),
      exitCode: c.exitCode,
      image: c.config.image,
      imageRef: "sha256:1",
      reason: c.reason,
      logPath: `${this.sandboxes.get(c.sandboxId)?.config.logDirectory}/${c.config.logPath}`,
      labels: c.config.labels,
      annotations: c.config.annotations,
    });
  }

  execSync = async (_id: string, command: string[]) => ({
    stdout: Buffer.from("out"),
    stderr: Buffer.alloc(0),
    exitCode: await this.execCode(command),
  });
  /** The URL of the test's streaming server. */
  streamUrl = "";
  exec = async () => this.streamUrl;
  attach = async () => this.streamUrl;
  portForward = async () => this.streamUrl;
  mainProcess = async () => undefined;
  /** The daemon process that the runtime reports. */
  process: ProcessId | undefined;
  daemonProcess = async () => this.process;
  /** The working set and the writable layer of each container in bytes, by container name. */
  readonly memory = new Map<string, number>();
  readonly layers = new Map<string, number>();
  /** If set, these stats are returned instead of the computed ones. */
  stats: cri.ContainerStats[] | undefined;
  listContainerStats = async () =>
    this.stats ??
    [...this.containers.values()]
      .filter((c) => c.state === cri.ContainerState.CONTAINER_RUNNING)
      .map((c) => this.buildStats(c, 0));
  containerStats = async (id: string) => {
    const c = this.containers.get(id);
    return c && this.buildStats(c, this.layers.get(c.config.metadata!.name) ?? 0);
  };
  imageDirectory = async () => undefined;

  private buildStats(c: FakeContainer, layer: number): cri.ContainerStats {
    return cri.ContainerStats.create({
      attributes: { id: c.id, metadata: c.config.metadata, labels: c.config.labels },
      memory: { workingSetBytes: { value: this.memory.get(c.config.metadata!.name) ?? 0 } },
      writableLayer: { usedBytes: { value: layer } },
    });
  }

  imageStatus = async (image: string) =>
    this.images.has(image)
      ? cri.Image.create({ id: image, repoTags: [image], size: 1000 })
      : undefined;
  listImages = async () =>
    [...this.images].map((i) => cri.Image.create({ id: i, repoTags: [i], size: 1000 }));

  async pullImage(request: cri.PullImageRequest, signal?: AbortSignal): Promise<string> {
    const image = request.image!.image;
    this.calls.push(`pull ${image}`);
    if (image.startsWith("endless")) {
      const cancelled = new Promise((resolve) => signal?.addEventListener("abort", resolve));
      await cancelled;
      this.calls.push(`cancel ${image}`);
      throw new RpcError(Code.CANCELLED, "context canceled");
    }
    if (image.startsWith("missing")) throw new RpcError(Code.NOT_FOUND, `${image}: not found`);
    this.images.add(image);
    return image;
  }

  close(): void {}
}

function matches(labels: Record<string, string>, selector: Record<string, string>): boolean {
  return Object.entries(selector).every(([key, value]) => labels[key] === value);
}
