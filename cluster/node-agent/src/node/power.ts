import { mkdirSync } from "node:fs";
import { type Clock, type Logger, Mutex, unlessErrorCode } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { type ProcessId, readNamespaceId, readStat, signal } from "@flotilla/process/proc.ts";
import { PowerRequest_Action as Action, NodeStatus_Power as State } from "@flotilla/rpc/node";
import {
  cgroupProcesses,
  createDocker,
  type Docker,
  eachContainer,
  isPaused,
  limitNodeCgroup,
  NodeDisk,
  nodeProcesses,
  removeContainers,
  type Supervised,
  setCgroupWeight,
  terminateProcess,
  unmountAll,
  VolumeDisks,
} from "@flotilla/supervisor";
import { forgetConnections } from "./connections.ts";
import type { Node } from "./node.ts";
import { shareMounts } from "./share-mounts.ts";

/** Grace period for processes when a node is stopped. After that they are killed. */
const STOP_GRACE_MS = 3000;

/** Each check writes to the disk. */
const DISK_CHECK_MS = 5000;

const LEASE_HOLDERS = new Set(["kube-scheduler", "kube-controller-manager"]);

/** Powers the node on and off. All actions are idempotent. */
export class Power {
  private readonly node: Omit<Node, "power">;
  private readonly deps: { clock: Clock; log: Logger };
  private readonly supervised: readonly Supervised[];
  private readonly docker: Docker | undefined;
  private readonly volumes: VolumeDisks;
  /** Serializes everything that mounts or unmounts the disk. */
  private readonly mutex = new Mutex();
  private diskCheck = { atMs: 0, hasFailed: false };
  private paused = false;
  private up = false;
  /**
   * False until this agent starts or stops the node. Until then, a previous agent's processes may
   * be running on it.
   */
  private isManaged = false;
  /** The processes that PREPARE_FREEZE has found. */
  private toFreeze: readonly ProcessId[] = [];
  /** Unix time at which FREEZE last stopped them. */
  frozenMs = 0;

  constructor(node: Omit<Node, "power">, deps: { clock: Clock; log: Logger }) {
    this.node = node;
    this.deps = deps;
    this.supervised = node.services.all;
    this.volumes = new VolumeDisks(node.paths.root, deps);
    this.docker = node.config.docker && createDocker(node.config.docker.endpoint);
  }

  get state(): State {
    if (this.isManaged) return !this.up ? State.OFF : this.paused ? State.PAUSED : State.ON;
    const running =
      unlessErrorCode(["EIO"], () => this.supervised.flatMap((each) => each.process ?? [])) ?? [];
    return running.length === 0 ? State.OFF : running.every(isPaused) ? State.PAUSED : State.ON;
  }

  /** node.proto describes the actions. */
  async perform(action: Action): Promise<void> {
    const { sandbox, config } = this.node;
    if (!sandbox.isDedicated && action !== Action.ON)
      throw new UsageError(`${config.name} is a separate host: power it off or on there`);
    const actions: Record<Action, () => Promise<void>> = {
      [Action.ON]: () => this.start(),
      [Action.QUIESCE]: () => this.quiesce(),
      [Action.SHUT_DOWN]: () => this.stop(),
      [Action.CUT]: () => this.kill(),
      [Action.PAUSE]: () => this.pause(),
      [Action.RESUME]: () => this.resume(),
      [Action.MOUNT_DISK]: () => this.prepareDisk(),
      [Action.PREPARE_FREEZE]: async () => {
        this.toFreeze = this.allProcesses();
      },
      [Action.FREEZE]: () => this.freeze(),
    };
    const before = this.state;
    await actions[action]();
    const state = Object.entries(State).find(([, value]) => value === this.state)?.[0];
    if (this.state !== before) this.deps.log.info("the node's power state has changed", { state });
  }

  /**
   * Shuts down because the node's container stops. It may be removed next, and what the node has
   * created outside of it would be leaked.
   */
  async shutDownForGood(): Promise<void> {
    const { docker, deps, node } = this;
    await this.perform(Action.SHUT_DOWN);
    if (!docker || !node.config.docker) return;
    await removeContainers({ ...deps, docker }, node.config.docker.labels);
    await unmountAll(node.paths.root, deps.log);
  }

  /**
   * Creates the node's cgroup and sets its limits.
   * @throws Error if a limit can't be set
   */
  applyResources(): void {
    const { cgroup } = this.node.config;
    if (!cgroup) return;
    limitNodeCgroup(cgroup.name, {
      cpuMillicores: cgroup.cpuMillicores,
      memoryBytes: cgroup.memoryBytes,
    });
    for (const [name, weight] of Object.entries(cgroup.weights)) setCgroupWeight(name, weight);
  }

  /**
   * Whether the node is on, but its disk rejects all writes, because the host's disk was full. It
   * may be a few seconds out of date.
   */
  get hasFailedDisk(): boolean {
    const nowMs = this.deps.clock.monotonic();
    if (!this.up) return false;
    if (nowMs - this.diskCheck.atMs > DISK_CHECK_MS)
      this.diskCheck = { atMs: nowMs, hasFailed: this.disk?.state === "failed" };
    return this.diskCheck.hasFailed;
  }

  private prepareDisk(): Promise<void> {
    return this.mutex.runExclusive(() => {
      if (this.disk?.state === "failed") {
        this.up = false;
        this.paused = false;
      }
      return this.mountDisk();
    });
  }

  private async start(): Promise<void> {
    if (this.up) return;
    this.paused = this.state === State.PAUSED;
    this.isManaged = true;
    this.up = true;
    try {
      await this.mutex.runExclusive(() => this.boot());
    } catch (error) {
      this.up = false;
      throw error;
    }
  }

  private async boot(): Promise<void> {
    const { paths, sandbox } = this.node;
    await this.mountDisk();
    for (const dir of paths.directories) mkdirSync(dir, { recursive: true });
    this.applyResources();
    await Promise.all([
      sandbox
        .setUp()
        .then(() => (sandbox.isDedicated ? shareMounts(paths.kubelet, this.deps.log) : undefined)),
      sandbox.setLink("up"),
    ]);
    if (!this.up) return; // it was powered off in the meantime
    this.node.services.boot();
  }

  private async mountDisk(): Promise<void> {
    const { disk } = this;
    if (!disk) return;
    if (disk.state === "missing") await disk.create(this.node.config.disk?.sizeBytes ?? 0);
    if (disk.state === "unmounted") await disk.mount();
    if (disk.state === "failed") await this.recoverDisk(disk);
  }

  /** The host's disk was full, or a previous agent crashed during a power failure. */
  private async recoverDisk(disk: NodeDisk): Promise<void> {
    this.deps.log.warn("the node's disk has failed; restarting the node");
    // Their records may be unreadable, but the daemons are also found in the node's network
    // namespace.
    await Promise.allSettled(this.supervised.map((process) => process.stop(0)));
    await this.killAll(this.findProcesses());
    await disk.remount();
    this.diskCheck.hasFailed = false;
  }

  private kill(): Promise<void> {
    this.isManaged = true;
    this.up = false;
    this.paused = false;
    return this.mutex.runExclusive(async () => {
      // A pod's processes can only be identified while its pause process runs.
      const victims = this.findProcesses();
      const isOn = victims.length > 0;
      // The order matters: a dying process closes its connections, and unmounting a container's
      // root syncs the disk.
      if (isOn) await this.node.sandbox.setLink("down");
      if (isOn) this.storage.cutPower();
      await Promise.all([
        Promise.allSettled(this.supervised.map((process) => process.stop(0))),
        this.killAll(victims),
      ]);
      if (!isOn) return;
      await Promise.all([
        forgetConnections().catch((error) =>
          this.deps.log.warn("peers may still see connections close", { error }),
        ),
        this.storage.remount(),
      ]);
    });
  }

  private async killAll(victims: readonly ProcessId[]): Promise<void> {
    const kill = (all: readonly ProcessId[]) =>
      Promise.all(all.map((id) => terminateProcess(this.deps.clock, id, 0)));
    await Promise.all([kill(victims), this.eachContainer((docker, id) => docker.kill(id))]);
    // A process that was just being started may have been missed.
    await kill(this.findProcesses());
  }

  private async quiesce(): Promise<void> {
    this.isManaged = true;
    if (!this.up) return;
    if (this.paused) await this.resume();
    this.up = false;
    // Stop the kubelet first, because it would restart the others.
    const kubelet = this.node.services.find("kubelet");
    await kubelet?.stop(STOP_GRACE_MS + this.node.config.shutdownPeriodMs, "SIGPWR");
    const holders = (await this.node.components.list()).filter(({ name }) =>
      LEASE_HOLDERS.has(name),
    );
    await Promise.all(
      holders.flatMap(({ main }) =>
        main ? [terminateProcess(this.deps.clock, main, STOP_GRACE_MS)] : [],
      ),
    );
  }

  private async stop(): Promise<void> {
    await this.quiesce();
    await Promise.all(this.supervised.map((process) => process.stop(STOP_GRACE_MS)));
    await Promise.all([
      this.terminateRemaining(STOP_GRACE_MS),
      this.eachContainer((docker, id) => docker.kill(id)),
    ]);
    await this.terminateRemaining(0);
    await this.mutex.runExclusive(() => this.storage.sync());
  }

  private async pause(): Promise<void> {
    this.paused = true;
    for (const id of this.allProcesses()) signal(id, "SIGSTOP");
    await this.eachContainer((docker, id) => docker.pause(id));
  }

  private async freeze(): Promise<void> {
    this.paused = true;
    for (const id of this.toFreeze) signal(id, "SIGSTOP");
    this.frozenMs = this.deps.clock.now();
    this.toFreeze = [];
    await this.eachContainer((docker, id) => docker.pause(id));
  }

  private async resume(): Promise<void> {
    this.paused = false;
    await this.eachContainer((docker, id) => docker.unpause(id));
    // Resume children first: nsenter(1), the parent of many containers, stops itself again if its
    // child is still stopped.
    for (const id of this.allProcesses().sort((a, b) => b.pid - a.pid)) signal(id, "SIGCONT");
  }

  private get disk(): NodeDisk | undefined {
    const { config, paths } = this.node;
    return config.disk && new NodeDisk(config.disk.image, paths.root, this.deps.log);
  }

  /** What loses unsynced writes in a power failure. A node's disk contains its volumes. */
  private get storage(): NodeDisk | VolumeDisks {
    return this.disk ?? this.volumes;
  }

  /**
   * Finds the node's processes without reading its disk. Docker's containers are left to Docker.
   */
  private findProcesses(): ProcessId[] {
    const { config, paths, sandbox } = this.node;
    // Services and shells have their own sessions. The agent's has its helpers, and in a container
    // also PID 1.
    const own = readStat("self")?.session;
    const inNetworks = nodeProcesses(readNamespaceId("self", "net"), paths.runtime).filter(
      (id) => readStat(id.pid)?.session !== own,
    );
    const inCgroup = config.docker || !config.cgroup ? [] : cgroupProcesses(config.cgroup.name);
    return distinct([...inNetworks, ...inCgroup]).filter((id) => !sandbox.owns(id));
  }

  /**
   * Returns the node's services and all its other processes, except for those in Docker's
   * containers.
   */
  allProcesses(): ProcessId[] {
    return distinct([
      ...this.supervised.flatMap((process) => process.process ?? []),
      ...this.findProcesses(),
    ]);
  }

  private async terminateRemaining(graceMs: number): Promise<void> {
    await Promise.all(
      this.allProcesses().map((id) => terminateProcess(this.deps.clock, id, graceMs)),
    );
  }

  private async eachContainer(act: (docker: Docker, id: string) => Promise<void>): Promise<void> {
    const { docker, deps, node } = this;
    if (docker && node.config.docker)
      await eachContainer({ ...deps, docker }, node.config.docker.labels, (id) => act(docker, id));
  }
}

const distinct = (all: readonly ProcessId[]): ProcessId[] =>
  [...new Map(all.map((id) => [id.pid, id])).values()].filter(({ pid }) => pid !== process.pid);
