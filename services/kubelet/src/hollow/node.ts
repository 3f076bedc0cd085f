import { isConditionTrue, Nodes } from "@flotilla/api";
import { HOLLOW_LABEL, type HollowNodeSpec, POOL_LABEL, ZONE_LABEL } from "@flotilla/api/hollow.ts";
import { type Clock, type Logger, type Random, untilAborted } from "@flotilla/base";
import {
  type ApiClient,
  createEventRecorder,
  type EventRecorder,
  type InformerFactory,
} from "@flotilla/client";
import type { KubeletConfig } from "../config.ts";
import type { Runtime } from "../cri/runtime.ts";
import { Kubelet } from "../kubelet.ts";
import { parseTaint } from "../node/registration.ts";
import {
  connectRuntime,
  type RuntimeTime,
  SimulatedRuntime,
  simulatedConfig,
} from "../simulated/index.ts";
import { createInformers } from "./connections.ts";
import { hollowContainers } from "./containers.ts";
import { Boot, Gate } from "./gate.ts";
import { hollowHost } from "./host.ts";
import { Link } from "./link.ts";
import type { RequestWindow } from "./window.ts";

/**
 * The period of a hollow kubelet's polling loops. Nothing on a hollow node changes without an
 * event, so polling is only a safety net.
 */
const POLL_PERIOD_MS = 3_600_000;
/** An unchanged status is written this often (upstream's nodeStatusReportFrequency). */
const STATUS_PERIOD_MS = 300_000;

/** What all hollow nodes of a process share. */
export interface HollowNodeDeps {
  clock: Clock;
  random: Random;
  getLog(node: string): Logger;
  getClient(node: string): ApiClient;
  window: RequestWindow;
  sharedInformers: InformerFactory;
  /** The server that answers for all kubelets. */
  server: { address: string; port: number };
  events: "warnings" | "all";
}

/**
 * A node with a real kubelet, and a runtime in memory. The runtime's records of containers survive
 * a power failure, as on a disk.
 */
export class HollowNode {
  readonly spec: HollowNodeSpec;
  /** The gate for the node's traffic. It is closed during a partition. */
  readonly network = new Gate();
  private readonly deps: HollowNodeDeps;
  private readonly runtime: SimulatedRuntime;
  /** The node's current boot and its kubelet. Undefined while the node is off. */
  private running: { boot: Boot; kubelet: Kubelet; hasBooted: boolean } | undefined;

  constructor(deps: HollowNodeDeps, spec: HollowNodeSpec) {
    this.deps = deps;
    this.spec = spec;
    const { startLatencyMs } = spec.pool;
    const time = new NodeTime(deps, () => this.running?.boot.clock);
    this.runtime = new SimulatedRuntime(time, {
      node: spec.name,
      subnet: spec.podCIDR.replace(".0/24", ""),
      backend: hollowContainers(
        time,
        (uid) => this.running?.kubelet.components.workers.get(uid)?.pod,
      ),
      latency: { sandbox: [0, 0], container: [startLatencyMs, startLatencyMs] },
    });
  }

  get isOn(): boolean {
    return this.running !== undefined;
  }

  get isBooting(): boolean {
    return this.running?.hasBooted === false && this.running.boot.cpu.isOpen;
  }

  /**
   * Starts a kubelet. Resolves when the API has the node as Ready and the kubelet knows its pods,
   * or when the node is off again.
   */
  async powerOn(leaseDurationSeconds: number): Promise<void> {
    const { random, window, sharedInformers, server } = this.deps;
    const { name, pool } = this.spec;
    const boot = new Boot(this.deps.clock);
    const { clock, enter, exited } = boot;
    const log = this.deps.getLog(name);
    const client = new Link(
      { client: this.deps.getClient(name), random, log, window },
      boot,
      this.network,
    );
    const informers = createInformers({ clock, random, log, client }, sharedInformers);
    const runtime = withoutDetails(connectRuntime({ enter, deliver: enter, exited }, this.runtime));
    const all = createEventRecorder({ client, clock, log }, { component: "kubelet", host: name });
    const recorder = this.deps.events === "all" ? all : onlyWarnings(all);
    const host = hollowHost(name, pool.capacity, runtime);
    const config = { ...buildKubeletConfig(this.spec, server), leaseDurationSeconds };
    const kubelet = new Kubelet(
      { clock, random, log, host, recorder, runtime, api: { client, informers } },
      config,
    );
    const running = { boot, kubelet, hasBooted: false };
    this.running = running;
    // The node then registers as Ready, which saves a write.
    await kubelet.components.runtimeWatch.prime();
    if (exited.aborted) return;
    kubelet.start(server.port);

    // A kubelet compares its status with the API's every ten seconds, and so notices that it was
    // marked as unreachable. Hollow nodes would spend most of their time on that, so they react to
    // the change instead.
    const ready = Promise.withResolvers<void>();
    const check = ({ status }: { status?: { conditions?: { type: string; status: string }[] } }) =>
      isConditionTrue(status?.conditions, "Ready")
        ? ready.resolve()
        : kubelet.components.emitters.nodeStatus.send();
    informers
      .informer(Nodes, { fieldSelector: `metadata.name=${name}` })
      .subscribe({ add: check, update: check });
    await Promise.race([Promise.all([ready.promise, informers.synced()]), untilAborted(exited)]);
    running.hasBooted = true;
  }

  powerOff(): void {
    const { running } = this;
    if (!running) return;
    this.running = undefined;
    running.boot.powerOff();
    void running.kubelet.stop();
    this.runtime.powerOff();
  }

  setPaused(isPaused: boolean): void {
    this.running?.boot.cpu.set(!isPaused);
  }
}

/**
 * The time source of a hollow node's runtime. The runtime's timers belong to the node's current
 * boot, so that they are paused and lost with it.
 */
class NodeTime implements RuntimeTime {
  readonly epochMs = 0;
  private readonly deps: Pick<HollowNodeDeps, "clock" | "random">;
  private readonly bootClock: () => Clock | undefined;

  constructor(deps: NodeTime["deps"], bootClock: NodeTime["bootClock"]) {
    this.deps = deps;
    this.bootClock = bootClock;
  }

  get nowMs(): number {
    return this.deps.clock.now();
  }

  after(delayMs: number, run: () => void) {
    return this.bootClock()?.setTimeout(run, delayMs) ?? { cancel() {} };
  }

  sleep(delayMs: number): Promise<void> {
    return delayMs === 0
      ? Promise.resolve()
      : new Promise((resolve) => this.after(delayMs, resolve));
  }

  between(from: number, to: number): number {
    return from + this.deps.random.next() * (to - from);
  }
}

/**
 * Wraps a runtime to drop the details of container configurations. The runtime keeps each
 * configuration, and they would be much of a pod's memory.
 */
const withoutDetails = (runtime: Runtime): Runtime => ({
  ...runtime,
  createContainer: (id, config, sandbox) =>
    runtime.createContainer(id, { ...config, envs: [], mounts: [], linux: undefined }, sandbox),
});

const onlyWarnings = (recorder: EventRecorder): EventRecorder => ({
  event(object, type, reason, message) {
    if (type === "Warning") recorder.event(object, type, reason, message);
  },
  flush: recorder.flush,
});

function buildKubeletConfig(
  { name, pool, zone, podCIDR }: HollowNodeSpec,
  server: HollowNodeDeps["server"],
): KubeletConfig {
  return {
    ...simulatedConfig(name, server.address),
    nodeLabels: {
      ...pool.labels,
      ...(zone && { [ZONE_LABEL]: zone }),
      [HOLLOW_LABEL]: "true",
      [POOL_LABEL]: pool.name,
      "node.kubernetes.io/exclude-from-external-load-balancers": "",
    },
    registerTaints: pool.taints.map(parseTaint),
    registerPodCIDR: podCIDR,
    nodeCapacity: pool.capacity,
    nodeStatusFrequencyMs: STATUS_PERIOD_MS,
    syncFrequencyMs: POLL_PERIOD_MS,
    // Without a start latency, a pod is running before this timer fires, so one write replaces two.
    statusDelayMs: 1,
    pollPeriodMs: POLL_PERIOD_MS,
  };
}
