import { mkdirSync } from "node:fs";
import { type Clock, type Logger, parseDuration } from "@flotilla/base";
import { nodeDirs } from "@flotilla/cluster-spec";
import { type ProcessId, signal } from "@flotilla/process/proc.ts";
import { cgroupProcesses, nodeProcesses, type Supervised, type SystemContainers, terminateProcess } from "@flotilla/supervisor";
import { containerdCgroup, type NodeContext, nodeContainerLabels } from "./components.ts";
import { type Docker, eachContainer } from "./docker.ts";
import type { Power, PowerState } from "./power.ts";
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

  async start(): Promise<void> {
    if (this.up) return;
    this.touched = true;
    for (const dir of nodeDirs(this.paths)) mkdirSync(dir, { recursive: true });
    this.up = true;
    await shareMounts(this.paths.kubelet, this.deps.log);
    if (!this.up) return; // it was powered off in the meantime
    for (const process of this.supervised) process.start();
  }

  async kill(): Promise<void> {
    this.touched = true;
    this.up = false;
    this.paused = false;
    await Promise.all([
      ...this.supervised.map((process) => process.stop(0)),
      this.terminateRemaining(0),
      this.eachContainer((id) => this.deps.docker.kill(id)),
    ]);
    // A process that was just being started may have been missed.
    await this.terminateRemaining(0);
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

  private allProcesses(): ProcessId[] {
    const daemons = this.supervised.flatMap((process) => process.process ?? []);
    const { spec, node, layout, hosts } = this.context;
    const rest = spec.runtime === "containerd" ? cgroupProcesses(containerdCgroup(layout, node.name)) : [];
    const all = new Map([...daemons, ...nodeProcesses(hosts.network(node), this.paths.cri), ...rest].map((id) => [id.pid, id]));
    all.delete(process.pid);
    return [...all.values()];
  }

  private async terminateRemaining(grace_ms: number): Promise<void> {
    await Promise.all(this.allProcesses().map((id) => terminateProcess(this.deps.clock, id, grace_ms)));
  }

  private async eachContainer(act: (id: string) => Promise<void>): Promise<void> {
    if (this.context.spec.runtime === "docker") await eachContainer(this.deps, nodeContainerLabels(this.context), act);
  }
}

/** Returns the graceful node shutdown period that the kubelet's flags configure. */
function shutdownPeriod_ms({ spec, node }: NodeContext): number {
  const flags = { ...spec.flags.kubelet, ...node.kubeletFlags };
  const steps = (flags["shutdown-grace-period-by-pod-priority"] ?? "").split(",").map((step) => Number(step.split("=")[1] ?? 0) * 1000);
  return (parseDuration(flags["shutdown-grace-period"] ?? "0") ?? 0) + steps.reduce((sum, ms) => sum + ms, 0);
}
