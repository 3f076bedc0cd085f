import type { Container } from "@flotilla/api";
import type { Clock, Random, Timer } from "@flotilla/base";
import type { ProbeResults } from "../actions/compute.ts";
import type { Pod } from "../pods/pod.ts";
import { type ProbeClient, runProbe } from "./handler.ts";
import {
  getProbe,
  initialState,
  type ProbeKind,
  type ProbeSpec,
  type ProbeState,
  schedule,
  step,
} from "./thresholds.ts";

const KINDS: ProbeKind[] = ["startup", "liveness", "readiness"];

/**
 * The delay before a new container's second readiness probe. Upstream probes the readiness of a new
 * container in the pod's next two syncs, which are up to one relist of the runtime apart. The
 * period begins after these.
 */
const SECOND_PROBE_MS = 1_000;

/**
 * How long a new container may get extra probes. `flotilla up` would take up to a period longer if
 * the pods in kube-system waited for their next probes. So while the cluster starts, a failed
 * startup or readiness network probe in a container's first seconds is followed by extra ones after
 * 100, 200, 400 ms and so on. They only count if they succeed.
 */
const EXTRA_PROBES_MS = 10_000;
const FIRST_EXTRA_MS = 100;

/** The result of a single probe. */
export interface ProbeOutcome {
  pod: Pod;
  container: Container;
  kind: ProbeKind;
  success: boolean;
}

export interface ProbeDeps {
  clock: Clock;
  random: Random;
  probeClient: ProbeClient;
  isClusterStarting?: (() => boolean) | undefined;
  /** Called when a probe result has changed, so the pod needs a sync. */
  changed(uid: string): void;
  event(
    pod: Pod,
    container: Container,
    reason: "Unhealthy" | "ProbeWarning",
    message: string,
  ): void;
  probed?(result: ProbeOutcome): void;
}

interface ProbeWorker {
  kind: ProbeKind;
  spec: ProbeSpec;
  state: ProbeState;
  /** When the next probe is due whose failure counts, by the monotonic clock. */
  dueMs: number;
  /** Time from the last extra probe to the next one. */
  extraMs: number;
  /** Whether the next probe is the first of the two that upstream triggers for a new container. */
  isTriggered: boolean;
  timer?: Timer;
}

interface ProbedContainer {
  pod: Pod;
  container: Container;
  containerId: string;
  podIP: string;
  startedAtMs: number;
  workers: ProbeWorker[];
  hasExtraProbes: boolean;
  stopped: boolean;
}

export interface PreviousStatus {
  started?: boolean;
  ready?: boolean;
}

/**
 * Runs the probes of all running containers. Invariants:
 * 1. Each container ID has at most one set of probes. A restarted container has a new ID, so its
 *    probes start from the beginning.
 * 2. Liveness and readiness probes wait until the startup probe has succeeded.
 */
export class ProbeManager implements ProbeResults {
  private readonly deps: ProbeDeps;
  private readonly probed = new Map<string, ProbedContainer>();
  private closed = false;

  constructor(deps: ProbeDeps) {
    this.deps = deps;
  }

  /**
   * Starts the probes of a container.
   * @param before the state from the container's status, if the kubelet was restarted
   */
  add(
    pod: Pod,
    container: Container,
    containerId: string,
    podIP: string,
    startedAtMs: number,
    before: PreviousStatus = {},
  ): void {
    if (this.closed || this.probed.has(containerId)) return;
    const workers: ProbeWorker[] = [];
    for (const kind of KINDS) {
      const spec = getProbe(container, kind);
      if (!spec) continue;
      const state = initialState(kind);
      if (before.ready || (before.started && kind === "startup")) state.result = true;
      const isTriggered = kind === "readiness" && !before.started && !spec.initialDelaySeconds;
      workers.push({ kind, spec, state, isTriggered, dueMs: 0, extraMs: FIRST_EXTRA_MS });
    }
    if (workers.length === 0) return;
    const probed: ProbedContainer = {
      pod,
      container,
      containerId,
      podIP,
      startedAtMs,
      workers,
      hasExtraProbes:
        pod.metadata.namespace === "kube-system" && this.deps.isClusterStarting?.() === true,
      stopped: false,
    };
    this.probed.set(containerId, probed);
    for (const worker of workers) {
      this.arm(
        probed,
        worker,
        this.firstDelayMs(probed, worker, { adopted: before.started === true }),
      );
    }
  }

  /** Stops all probes permanently. A sync that is still in flight can't add new ones. */
  close(): void {
    this.closed = true;
    for (const id of this.probed.keys()) this.remove(id);
  }

  remove(containerId: string): void {
    const probed = this.probed.get(containerId);
    if (!probed) return;
    probed.stopped = true;
    for (const worker of probed.workers) worker.timer?.cancel();
    this.probed.delete(containerId);
  }

  /** Removes the probes of the pod's other containers. */
  retain(uid: string, running: ReadonlySet<string>): void {
    for (const [id, p] of this.probed) {
      if (p.pod.metadata.uid === uid && !running.has(id)) this.remove(id);
    }
  }

  /**
   * Stops the liveness and startup probes of a terminating pod. Readiness probes continue, so that
   * traffic stops when the pod can no longer serve it. A started container keeps its startup
   * result, without which it couldn't be ready.
   */
  stopLiveness(uid: string): void {
    for (const p of this.probed.values()) {
      if (p.pod.metadata.uid !== uid) continue;
      for (const worker of p.workers) if (worker.kind !== "readiness") worker.timer?.cancel();
      p.workers = p.workers.filter(
        (w) => w.kind === "readiness" || (w.kind === "startup" && w.state.result === true),
      );
    }
  }

  startup = (id: string): boolean | undefined => this.result(id, "startup");
  liveness = (id: string): boolean | undefined => this.result(id, "liveness");
  readiness = (id: string): boolean | undefined => this.result(id, "readiness");

  private result(id: string, kind: ProbeKind): boolean | undefined {
    return this.probed.get(id)?.workers.find((w) => w.kind === kind)?.state.result;
  }

  private firstDelayMs(
    probed: ProbedContainer,
    worker: ProbeWorker,
    { adopted = false } = {},
  ): number {
    const { initialMs, periodMs } = schedule(worker.spec);
    const sinceMs = this.deps.clock.now() - probed.startedAtMs;
    // Upstream skips the probes within the initial delay, and doesn't add one at its end.
    const firstMs =
      worker.kind === "readiness" && sinceMs < initialMs && initialMs > 0
        ? SECOND_PROBE_MS + Math.ceil((initialMs - SECOND_PROBE_MS) / periodMs) * periodMs
        : initialMs;
    // After a kubelet restart all probes would run at the same time, so they are spread over their
    // period.
    return Math.max(0, firstMs - sinceMs) + (adopted ? this.deps.random.next() * periodMs : 0);
  }

  private arm(
    probed: ProbedContainer,
    worker: ProbeWorker,
    delayMs: number,
    isExtra = false,
  ): void {
    if (probed.stopped) return;
    worker.timer?.cancel();
    worker.timer = this.deps.clock.setTimeout(
      () => void this.probe(probed, worker, isExtra),
      delayMs,
    );
  }

  /**
   * Runs a probe once, and handles its result.
   * @param isExtra can't be derived from the clock, because the timer of a regular probe may fire
   *   slightly before it is due
   */
  private async probe(
    probed: ProbedContainer,
    worker: ProbeWorker,
    isExtra: boolean,
  ): Promise<void> {
    const { periodMs, timeoutMs } = schedule(worker.spec);

    const startup = this.result(probed.containerId, "startup");
    const hasStartup = probed.workers.some((w) => w.kind === "startup");
    if (worker.kind !== "startup" && hasStartup && startup !== true) {
      return this.arm(probed, worker, Math.min(periodMs, 1000));
    }
    if (worker.kind === "startup" && startup === true) return;

    const result = await runProbe(this.deps.probeClient, worker.spec, probed, timeoutMs);
    if (probed.stopped || !probed.workers.includes(worker)) return;
    if (!result) return this.arm(probed, worker, periodMs);

    const { pod, container } = probed;
    const name =
      worker.kind === "startup" ? "Startup" : worker.kind === "liveness" ? "Liveness" : "Readiness";
    if (result.unknown) {
      this.deps.event(
        pod,
        container,
        "Unhealthy",
        `${name} probe errored and resulted in unknown state: ${result.output}`,
      );
      return this.arm(probed, worker, periodMs);
    }

    const nowMs = this.deps.clock.monotonic();
    if (!result.success && isExtra && nowMs < worker.dueMs) {
      return this.armExtra(probed, worker, nowMs);
    }

    worker.dueMs = nowMs + periodMs;
    this.deps.probed?.({
      pod: probed.pod,
      container: probed.container,
      kind: worker.kind,
      success: result.success,
    });

    const before = worker.state.result;
    worker.state = step(worker.state, result.success, worker.spec);
    if (!result.success) {
      this.deps.event(pod, container, "Unhealthy", `${name} probe failed: ${result.output}`);
    } else if (result.warning) {
      this.deps.event(pod, container, "ProbeWarning", `${name} probe warning: ${result.warning}`);
    }
    if (worker.state.result !== before) this.deps.changed(probed.pod.metadata.uid);

    // The container is being killed. That may take a while, during which further failures would
    // only be noise.
    if (worker.kind !== "readiness" && worker.state.result === false) return;
    if (worker.kind === "startup" && worker.state.result) {
      for (const other of probed.workers) {
        if (other.kind === "readiness") {
          this.arm(probed, other, this.firstDelayMs(probed, other));
        }
      }
    }

    const isRepeated = worker.isTriggered && !worker.state.result;
    worker.isTriggered = false;

    const isNew =
      probed.hasExtraProbes && this.deps.clock.now() - probed.startedAtMs < EXTRA_PROBES_MS;
    if (!result.success && isNew && worker.kind !== "liveness" && !worker.spec.exec) {
      return this.armExtra(probed, worker, nowMs);
    }
    this.arm(probed, worker, isRepeated ? SECOND_PROBE_MS : periodMs);
  }

  private armExtra(probed: ProbedContainer, worker: ProbeWorker, nowMs: number): void {
    const untilDueMs = worker.dueMs - nowMs;
    this.arm(probed, worker, Math.min(worker.extraMs, untilDueMs), worker.extraMs < untilDueMs);
    worker.extraMs *= 2;
  }
}
