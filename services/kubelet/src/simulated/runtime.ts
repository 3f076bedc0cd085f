import type { Timer } from "@flotilla/base";
import { Code, RpcError } from "@flotilla/rpc";
import {
  type ContainerConfig,
  type LinuxContainerResources,
  NamespaceMode,
  type PodSandboxConfig,
} from "@flotilla/rpc/cri";
import type { ContainerBackend, Exit, Task } from "./backend.ts";

export interface PodIdentity {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

/** An observer that is notified of every container that starts or exits. */
export interface ContainerObserver {
  started(node: string, pod: PodIdentity): void;
  exited(node: string, pod: PodIdentity): void;
}

export interface Sandbox {
  readonly id: string;
  readonly pod: PodIdentity;
  readonly config: PodSandboxConfig;
  readonly createdAtMs: number;
  /** The pod's IP address. Undefined if the pod uses the node's network. */
  readonly address: string | undefined;
  isReady: boolean;
}

export type ContainerState =
  | { readonly kind: "created" }
  | {
      readonly kind: "running";
      readonly task: Task;
      readonly startedAtMs: number;
      readonly exited: PromiseWithResolvers<void>;
    }
  | {
      readonly kind: "exited";
      readonly task: Task;
      readonly startedAtMs: number;
      readonly finishedAtMs: number;
      readonly exit: Exit;
    };

export interface SimulatedContainer {
  readonly id: string;
  readonly name: string;
  readonly sandbox: Sandbox;
  readonly config: ContainerConfig;
  readonly createdAtMs: number;
  readonly logPath: string;
  state: ContainerState;
}

/** The time in which a runtime runs: simulated time, or real time. */
export interface RuntimeTime {
  /** The Unix time at which `nowMs` is 0. */
  readonly epochMs: number;
  readonly nowMs: number;
  after(delayMs: number, run: () => void): Timer;
  sleep(delayMs: number): Promise<void>;
  /** Returns a random number in this range. */
  between(from: number, to: number): number;
}

/** The shortest and the longest duration of a step, in milliseconds. */
type Latency = readonly [number, number];

export interface RuntimeOptions {
  readonly node: string;
  /** The first three octets of the pods' addresses, such as "10.244.1". */
  readonly subnet: string;
  readonly backend: ContainerBackend;
  readonly observer?: ContainerObserver;
  /**
   * How long it takes to create a sandbox, and to start a container. Both default to 25 to 750 ms.
   */
  readonly latency?: { readonly sandbox: Latency; readonly container: Latency };
}

const START_MS: Latency = [25, 750];
/** The addresses of pods end in 1 to this number. */
const ADDRESSES = 250;
/** containerd's exit code for a container whose command couldn't be executed. */
const NOT_STARTED = 128;
const KILLED: Exit = { exitCode: 137, reason: "Error" };

/**
 * The container runtime of one node, in memory. Kubelets call it through `connectRuntime`. As in a
 * real runtime:
 * 1. Containers keep running while the kubelet restarts, and an in-flight call completes even if
 *    its caller has exited.
 * 2. A container runs only while its sandbox is ready.
 * 3. A power failure stops everything, but the records of sandboxes and containers are retained.
 */
export class SimulatedRuntime {
  readonly sandboxes = new Map<string, Sandbox>();
  /** The containers by ID, oldest first. */
  readonly containers = new Map<string, SimulatedContainer>();
  readonly images: ContainerBackend["images"];
  /** Called with the id of each container that exits. */
  readonly exitListeners = new Set<(id: string) => void>();
  private readonly time: RuntimeTime;
  private readonly options: RuntimeOptions;
  private serial = 0;

  constructor(time: RuntimeTime, options: RuntimeOptions) {
    this.time = time;
    this.options = options;
    this.images = options.backend.images;
  }

  /**
   * Returns the sandbox with this ID.
   * @throws RpcError (NOT_FOUND)
   */
  sandbox(id: string): Sandbox {
    return this.sandboxes.get(id) ?? notFound("sandbox", id);
  }

  /**
   * Returns the container with this ID.
   * @throws RpcError (NOT_FOUND)
   */
  container(id: string): SimulatedContainer {
    return this.containers.get(id) ?? notFound("container", id);
  }

  /**
   * Returns the task of a running container.
   * @throws RpcError if the container isn't running
   */
  task(id: string): Task {
    const { state } = this.container(id);
    if (state.kind !== "running") {
      throw new RpcError(Code.UNKNOWN, `container "${id}" is in ${state.kind} state`);
    }
    return state.task;
  }

  updateResources(id: string, { memoryLimitInBytes }: LinuxContainerResources): void {
    this.task(id).limitMemory(Number(memoryLimitInBytes));
  }

  /** Returns the containers of the pods that match, the oldest one first. */
  listPodContainers(matches: (pod: PodIdentity) => boolean): SimulatedContainer[] {
    return [...this.containers.values()].filter(({ sandbox }) => matches(sandbox.pod));
  }

  /**
   * Creates a sandbox, and returns its ID.
   * @throws RpcError if the pod already has a sandbox with this attempt number, or no address is
   *   free
   */
  async runSandbox(config: PodSandboxConfig): Promise<string> {
    const { namespace = "", name = "", uid = "", attempt } = config.metadata ?? {};
    await this.time.sleep(this.time.between(...(this.options.latency?.sandbox ?? START_MS)));
    const same = [...this.sandboxes.values()].find(
      (other) => other.pod.uid === uid && other.config.metadata?.attempt === attempt,
    );
    if (same) {
      throw new RpcError(
        Code.UNKNOWN,
        `sandbox name "${name}_${namespace}_${uid}_${attempt}" is reserved for "${same.id}"`,
      );
    }
    const id = `s${++this.serial}`;
    const usesHostNetwork =
      config.linux?.securityContext?.namespaceOptions?.network === NamespaceMode.NODE;
    const address = usesHostNetwork ? undefined : this.freeAddress();
    this.sandboxes.set(id, {
      id,
      pod: { namespace, name, uid },
      config,
      createdAtMs: this.nowMs,
      address,
      isReady: true,
    });
    return id;
  }

  /** Kills the sandbox's containers and releases its address. */
  stopSandbox(id: string): void {
    const sandbox = this.sandbox(id);
    if (!sandbox.isReady) return;
    sandbox.isReady = false;
    for (const container of this.containers.values()) {
      if (container.sandbox === sandbox) this.exit(container, KILLED);
    }
    if (sandbox.address) this.options.backend.released?.(sandbox.address);
  }

  removeSandbox(id: string): void {
    if (!this.sandboxes.has(id)) return;
    this.stopSandbox(id);
    for (const container of this.containers.values()) {
      if (container.sandbox.id === id) this.removeContainer(container.id);
    }
    this.sandboxes.delete(id);
  }

  createContainer(sandboxId: string, config: ContainerConfig): string {
    const sandbox = this.sandbox(sandboxId);
    const id = `c${++this.serial}`;
    const name = config.metadata?.name ?? "";
    const logPath = `${sandbox.config.logDirectory}/${config.logPath}`;
    this.containers.set(id, {
      id,
      name,
      sandbox,
      config,
      logPath,
      createdAtMs: this.nowMs,
      state: { kind: "created" },
    });
    return id;
  }

  /**
   * Starts a created container.
   * @throws RpcError if the container has been started or removed, its sandbox has stopped, or its
   *   command doesn't exist
   */
  async startContainer(id: string): Promise<void> {
    await this.time.sleep(this.time.between(...(this.options.latency?.container ?? START_MS)));

    const container = this.container(id);
    const { sandbox, config, state } = container;
    if (state.kind !== "created") {
      throw new RpcError(Code.UNKNOWN, `container "${id}" is in ${state.kind} state`);
    }
    if (!sandbox.isReady) {
      throw new RpcError(Code.UNKNOWN, `sandbox container "${sandbox.id}" is not running`);
    }

    const { node, backend, observer } = this.options;
    const task = backend.run(
      { id, sandbox: sandbox.config, config, address: sandbox.address },
      (exit) => this.exit(container, exit),
    );

    if (task.startError !== undefined) {
      const message = `failed to create task for container: ${task.startError}`;
      const exit: Exit = { exitCode: NOT_STARTED, reason: "StartError", message };
      container.state = {
        kind: "exited",
        task,
        startedAtMs: this.nowMs,
        finishedAtMs: this.nowMs,
        exit,
      };
      for (const listener of this.exitListeners) listener(id);
      throw new RpcError(Code.UNKNOWN, message);
    }

    container.state = {
      kind: "running",
      task,
      startedAtMs: this.nowMs,
      exited: Promise.withResolvers(),
    };
    observer?.started(node, sandbox.pod);
  }

  /** Sends SIGTERM, and SIGKILL after the timeout. Resolves when the container has exited. */
  async stopContainer(id: string, timeoutSeconds: number): Promise<void> {
    const container = this.container(id);
    const { state } = container;
    if (state.kind !== "running") return;
    if (timeoutSeconds > 0) state.task.terminate(timeoutSeconds * 1000);
    const kill = this.time.after(timeoutSeconds * 1000, () => this.exit(container, KILLED));
    await state.exited.promise;
    kill.cancel();
  }

  /** Kills the container if it is running. */
  removeContainer(id: string): void {
    const container = this.containers.get(id);
    if (!container) return;
    this.exit(container, KILLED);
    this.containers.delete(id);
    this.options.backend.removed?.(id);
  }

  /** Kills the running containers of a pod, and returns their names. */
  killPod(uid: string): string[] {
    const running = this.listPodContainers((pod) => pod.uid === uid).filter(
      ({ state }) => state.kind === "running",
    );
    for (const container of running) this.exit(container, KILLED);
    return running.map(({ name }) => name);
  }

  powerOff(): void {
    for (const id of this.sandboxes.keys()) this.stopSandbox(id);
  }

  /**
   * Returns an address that no ready sandbox has. Allocation is round-robin, so a released address
   * isn't reused immediately.
   */
  private freeAddress(): string {
    const { subnet } = this.options;
    const used = new Set(
      [...this.sandboxes.values()].filter(({ isReady }) => isReady).map(({ address }) => address),
    );
    for (let offset = 0; offset < ADDRESSES; offset++) {
      const address = `${subnet}.${1 + ((this.serial + offset) % ADDRESSES)}`;
      if (!used.has(address)) return address;
    }
    throw new RpcError(Code.UNKNOWN, `no IP addresses available in ${subnet}.0/24`);
  }

  private get nowMs(): number {
    return this.time.epochMs + Math.floor(this.time.nowMs);
  }

  private exit(container: SimulatedContainer, exit: Exit): void {
    if (container.state.kind !== "running") return;
    const { task, startedAtMs, exited } = container.state;
    container.state = { kind: "exited", task, startedAtMs, finishedAtMs: this.nowMs, exit };
    task.kill();
    this.options.observer?.exited(this.options.node, container.sandbox.pod);
    exited.resolve();
    for (const listener of this.exitListeners) listener(container.id);
  }
}

function notFound(kind: string, id: string): never {
  throw new RpcError(
    Code.NOT_FOUND,
    `an error occurred when try to find ${kind} "${id}": not found`,
  );
}
