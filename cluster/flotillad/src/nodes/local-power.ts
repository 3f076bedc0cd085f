import { mkdirSync } from "node:fs";
import { quantityValue } from "@flotilla/api";
import { type Clock, type Logger, Mutex, parseDuration } from "@flotilla/base";
import { nodeDirs, resourcesOf } from "@flotilla/cluster-spec";
import { type ProcessId, signal } from "@flotilla/process/proc.ts";
import { cgroupProcesses, NodeDisk, nodeProcesses, type Supervised, type SystemContainers, terminateProcess } from "@flotilla/supervisor";
import { type NodeContext, nodeContainerLabels } from "./components.ts";
import { forgetConnections } from "./connections.ts";
import { defaultDisk_bytes } from "./disk-support.ts";
import { type Docker, eachContainer } from "./docker.ts";
import type { Power, PowerState } from "./power.ts";
import { applyResources, nodeCgroup } from "./resources.ts";
import { shareMounts } from "./share-mounts.ts";

/** Grace period for processes when a node is stopped. After that they are killed. */
const STOP_GRACE_MS = 3000;

const LEASE_HOLDERS = new Set(["kube-scheduler", "kube-controller-manager"]);

/** Power control for a node whose processes this flotillad supervises. */
export class LocalPower implements Power {
  private readonly context: NodeContext;
  private readonly deps: { clock: Clock; log: Logger; docker: Docker };
  private readonly supervised: readonly Supervised[];
  private readonly containers: SystemContainers;
  /** Serializes everything that mounts or unmounts the disk. */
  private readonly mutex = new Mutex();
  private paused = false;
  private up = false;
  /** False until this flotillad starts or stops the node. Until then, a previous flotillad's processes may be running on it. */
  private touched = false;

  constructor(
    context: NodeContext,
    deps: { clock: Clock; log: Logger; docker: Docker },
    supervised: readonly Supervised[],
    containers: SystemContainers,
  ) {
    this.context = context;
    this.deps = deps;
    this.supervised = supervised;
    this.containers = containers;
  }

  get state(): PowerState {
    if (!this.touched) return this.supervised.some((each) => each.process) ? "running" : "dead";
    return !this.up ? "dead" : this.paused ? "paused" : "running";
  }

  get hasFailedDisk(): boolean {
    return this.up && this.disk?.state === "failed";
  }

  prepareDisk(): Promise<void> {
    return this.mutex.runExclusive(() => {
      if (this.hasFailedDisk) {
        this.up = false;
        this.paused = false;
      }
      return this.mountDisk();
    });
  }

  async start(): Promise<void> {
    if (this.up) return;
    this.touched = true;
    this.up = true;
    try {
      await this.mutex.runExclusive(() => this.boot());
    } catch (error) {
      this.up = false;
      throw error;
    }
  }

  private async boot(): Promise<void> {
    const { spec, node, layout, hosts } = this.context;
    await this.mountDisk();
    for (const dir of nodeDirs(this.paths)) mkdirSync(dir, { recursive: true });
    applyResources(layout, spec, node);
    await Promise.all([shareMounts(this.paths.kubelet, this.deps.log), hosts.setLink(node, "up")]);
    if (!this.up) return; // it was powered off in the meantime
    for (const process of this.supervised) process.start();
  }

  private async mountDisk(): Promise<void> {
    const { disk } = this;
    if (!disk) return;
    if (disk.state === "missing") {
      const size = resourcesOf(this.context.spec, this.context.node).disk;
      await disk.create(size ? quantityValue(size) : defaultDisk_bytes(this.context.layout));
    }
    if (disk.state === "unmounted") await disk.mount();
    if (disk.state === "failed") await this.recoverDisk(disk);
  }

  /** The host's disk was full, or a previous flotillad crashed during a power failure. */
  private async recoverDisk(disk: NodeDisk): Promise<void> {
    this.deps.log.warn("the node's disk has failed; restarting the node");
    // Their records may be unreadable, but the daemons are also found in the node's network namespace.
    await Promise.allSettled(this.supervised.map((process) => process.stop(0)));
    await this.killAll(this.residents());
    await disk.remount();
  }

  kill(): Promise<void> {
    this.touched = true;
    this.up = false;
    this.paused = false;
    return this.mutex.runExclusive(async () => {
      const { node, hosts } = this.context;
      // A pod's processes can only be identified while its pause process runs.
      const victims = this.residents();
      const isOn = victims.length > 0;
      // The order matters: a dying process closes its connections, and unmounting a container's root syncs the disk.
      if (isOn) await hosts.setLink(node, "down");
      if (isOn) this.disk?.cutPower();
      await Promise.all([Promise.allSettled(this.supervised.map((process) => process.stop(0))), this.killAll(victims)]);
      if (!isOn) return;
      await Promise.all([
        forgetConnections(hosts.enter(node)).catch((error) => this.deps.log.warn("peers may still see connections close", { error })),
        this.disk?.remount(),
      ]);
    });
  }

  private async killAll(victims: readonly ProcessId[]): Promise<void> {
    const kill = (all: readonly ProcessId[]) => Promise.all(all.map((id) => terminateProcess(this.deps.clock, id, 0)));
    await Promise.all([kill(victims), this.eachContainer((id) => this.deps.docker.kill(id))]);
    // A process that was just being started may have been missed.
    await kill(this.residents());
  }

  async quiesce(): Promise<void> {
    this.touched = true;
    if (!this.up) return;
    if (this.paused) await this.resume();
    this.up = false;
    // Stop the kubelet first, because it would restart the others.
    const kubelet = this.supervised.find(({ spec }) => spec.component === "kubelet");
    await kubelet?.stop(STOP_GRACE_MS + shutdownPeriod_ms(this.context), "SIGPWR");
    const holders = (await this.containers.list()).filter(({ component }) => LEASE_HOLDERS.has(component));
    await Promise.all(holders.flatMap(({ main }) => (main ? [terminateProcess(this.deps.clock, main, STOP_GRACE_MS)] : [])));
  }

  async stop(): Promise<void> {
    await this.quiesce();
    await Promise.all(this.supervised.map((process) => process.stop(STOP_GRACE_MS)));
    await Promise.all([this.terminateRemaining(STOP_GRACE_MS), this.eachContainer((id) => this.deps.docker.kill(id))]);
    await this.terminateRemaining(0);
    await this.mutex.runExclusive(() => this.disk?.sync());
  }

  async pause(): Promise<void> {
    this.paused = true;
    for (const id of this.allProcesses()) signal(id, "SIGSTOP");
    await this.eachContainer((id) => this.deps.docker.pause(id));
  }

  async resume(): Promise<void> {
    this.paused = false;
    await this.eachContainer((id) => this.deps.docker.unpause(id));
    // Resume children first: nsenter(1), the parent of many containers, stops itself again if its child is still stopped.
    for (const id of this.allProcesses().sort((a, b) => b.pid - a.pid)) signal(id, "SIGCONT");
  }

  private get paths() {
    return this.context.layout.node(this.context.node.name);
  }

  private get disk(): NodeDisk | undefined {
    const { spec, node, layout } = this.context;
    return spec.nodeStorage?.kind === "disk" ? new NodeDisk(layout.nodeDisk(node.name), this.paths.root, this.deps.log) : undefined;
  }

  /** Finds the node's processes without reading its disk. Docker's containers are left to Docker. */
  private residents(): ProcessId[] {
    const { spec, node, layout, hosts } = this.context;
    const inCgroup = spec.runtime === "docker" ? [] : cgroupProcesses(nodeCgroup(layout, node));
    return distinct([...nodeProcesses(hosts.network(node), this.paths.cri), ...inCgroup]);
  }

  private allProcesses(): ProcessId[] {
    return distinct([...this.supervised.flatMap((process) => process.process ?? []), ...this.residents()]);
  }

  private async terminateRemaining(grace_ms: number): Promise<void> {
    await Promise.all(this.allProcesses().map((id) => terminateProcess(this.deps.clock, id, grace_ms)));
  }

  private async eachContainer(act: (id: string) => Promise<void>): Promise<void> {
    if (this.context.spec.runtime === "docker") await eachContainer(this.deps, nodeContainerLabels(this.context), act);
  }
}

const distinct = (all: readonly ProcessId[]): ProcessId[] =>
  [...new Map(all.map((id) => [id.pid, id])).values()].filter(({ pid }) => pid !== process.pid);

/** Returns the graceful node shutdown period that the kubelet's flags configure. */
function shutdownPeriod_ms({ spec, node }: NodeContext): number {
  const flags = { ...spec.flags.kubelet, ...node.kubeletFlags };
  const steps = (flags["shutdown-grace-period-by-pod-priority"] ?? "").split(",").map((step) => Number(step.split("=")[1] ?? 0) * 1000);
  return (parseDuration(flags["shutdown-grace-period"] ?? "0") ?? 0) + steps.reduce((sum, ms) => sum + ms, 0);
}
