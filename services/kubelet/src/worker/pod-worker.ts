import { getTraceparent } from "@flotilla/api";
import { jitter, sleep, type Tracer } from "@flotilla/base";
import { formatError, PodRejectionError, SyncError } from "../errors.ts";
import { getGracePeriod, isStaticPod, type Pod } from "../pods/pod.ts";
import { withReadiness } from "../status/conditions.ts";
import type { PodFailure } from "../status/generate.ts";
import { removePodFromRuntime } from "./container-gc.ts";
import type { WorkerDeps } from "./deps.ts";
import { killPod } from "./kill.ts";
import type { PodOperation } from "./metrics-recorder.ts";
import { createSyncState, publish } from "./publish.ts";
import type { PendingResize } from "./resize/order.ts";
import { syncPod } from "./sync.ts";

/** Upstream's delays after a failed sync (completeWork in pod_workers.go). */
const BACKOFF_MS = 10_000;
const TRANSIENT_BACKOFF_MS = 1_000;
const BACKOFF_JITTER = 0.5;
/**
 * The backoff after a failed mount. Upstream's volume manager retries mounts itself
 * (goroutinemap/exponentialbackoff).
 */
const MOUNT_BACKOFF = { initialMs: 500, maxMs: 122_000 };
const CLUSTER_START_RETRY_MS = 500;
/** Debounces the status updates of a terminating pod. */
const STATUS_DEBOUNCE_MS = 200;

/** The phase of a pod on this node. It only changes to a later one in this list. */
export type WorkerPhase =
  | { kind: "syncing" }
  /** The containers are being stopped. */
  | { kind: "terminating"; graceSeconds: number; failure?: PodFailure }
  /** No container runs anymore, but their records and the pod's status are kept. */
  | { kind: "terminated" }
  /** The pod has been completely removed from this node. */
  | { kind: "removed" };

export interface WorkerCallbacks {
  /**
   * Called before each sync. It updates the mirror pod and allocates the pod's devices. It may also
   * reject the pod.
   */
  beforeSync(pod: Pod): Promise<void>;
  /**
   * Called when the pod's final status is written and everything is stopped, so that its object can
   * be deleted from the API.
   */
  confirmDeletion(pod: Pod): Promise<void>;
  removed(worker: PodWorker): void;
  /** Called when resources were freed, because this pod has terminated or was resized down. */
  freed(): void;
  /** Returns the other active pods, with their allocated resources. */
  otherActivePods(pod: Pod): Pod[];
}

/**
 * Manages one pod on this node. A single loop starts, updates, terminates and removes it.
 * Invariants:
 * 1. At most one sync of a pod runs at a time.
 * 2. From the `terminating` phase on, no container of the pod is started.
 * 3. `confirmDeletion` is called only when no container of the pod runs.
 */
export class PodWorker {
  phase: WorkerPhase = { kind: "syncing" };
  pod: Pod;
  private readonly deps: WorkerDeps;
  private readonly callbacks: WorkerCallbacks;
  private readonly state = createSyncState();
  private readonly shutdown: AbortSignal;
  private wakeUp = new AbortController();
  private current = new AbortController();
  private dirty = true;
  private isInSync = false;
  private removed = false;
  private mountFailures = 0;
  /** The reason for the next sync, for the metrics. */
  private nextSync: PodOperation = "create";

  constructor(deps: WorkerDeps, pod: Pod, callbacks: WorkerCallbacks, shutdown: AbortSignal) {
    this.deps = deps;
    this.pod = pod;
    this.callbacks = callbacks;
    this.shutdown = shutdown;
  }

  start(): void {
    this.deps.api.register(this.pod);
    void this.run();
  }

  get desired(): boolean {
    return !this.removed;
  }

  /**
   * Returns the pod with its allocated resources. They differ from its spec while a resize is
   * pending.
   */
  get allocated(): Pod {
    return this.state.resources.pod(this.pod);
  }

  /** Returns the pending resize, if there is one. */
  get waiting(): PendingResize | undefined {
    return this.phase.kind === "syncing" ? this.state.resources.waiting(this.pod) : undefined;
  }

  /** Re-evaluates a pending resize, and starts it if it now fits. */
  retryResize(): void {
    if (
      this.state.resources.decide(this.deps, this.pod, () =>
        this.callbacks.otherActivePods(this.pod),
      )
    ) {
      this.wake();
    }
  }

  update(pod: Pod): void {
    this.pod = pod;
    if (this.nextSync === "sync") this.nextSync = "update";
    if (pod.metadata.deletionTimestamp) this.terminate(getGracePeriod(pod));
    this.wake();
  }

  /** Terminates the pod and marks it as removed, after its API object or manifest was deleted. */
  remove(): void {
    this.removed = true;
    this.terminate(getGracePeriod(this.pod));
    this.wake();
  }

  /**
   * Terminates the pod permanently. With a `failure`, its status says why.
   */
  terminate(graceSeconds: number, failure?: PodFailure): void {
    if (this.phase.kind === "syncing") {
      this.phase = { kind: "terminating", graceSeconds, failure };
      this.deps.probes.stopLiveness(this.pod.metadata.uid);
      this.current.abort();
    } else if (this.phase.kind === "terminating" && graceSeconds < this.phase.graceSeconds) {
      // The new grace period is shorter than the one before, so the pod is stopped again without
      // waiting.
      this.phase = { ...this.phase, graceSeconds };
      const observed = this.deps.podCache.peek(this.pod.metadata.uid);
      if (observed) {
        killPod(this.deps, this.pod, observed, graceSeconds).catch((error) =>
          this.deps.log.warn("could not stop pod", { error }),
        );
      }
    }
    this.wake();
  }

  wake(): void {
    this.dirty = true;
    this.wakeUp.abort();
    if (this.isInSync) this.publishReadiness();
  }

  /**
   * Publishes only what the readiness probes say. A sync may wait for minutes, for an image or for a
   * container that failed its liveness probe to exit, and Services must not wait with it.
   */
  private publishReadiness(): void {
    const { clock, probes, status } = this.deps;
    const before = status.current(this.pod);
    const after = withReadiness(this.pod, before, probes.readiness, clock.now());
    if (after !== before) status.set(this.pod, after);
  }

  private async run(): Promise<void> {
    while (!this.shutdown.aborted && this.phase.kind !== "removed") {
      this.dirty = false;
      this.wakeUp = new AbortController();
      const record = this.measureStep();
      let delayMs: number;
      try {
        delayMs = await (this.deps.tracer ? this.tracedStep(this.deps.tracer) : this.step());
        this.mountFailures = 0;
      } catch (error) {
        delayMs = this.failed(error);
      }
      record();
      if (this.dirty || delayMs <= 0) continue;
      await sleep(this.deps.clock, delayMs, this.wakeUp.signal, this.shutdown);
    }
  }

  /** Starts timing a step. The result records its duration. */
  private measureStep(): () => void {
    const { clock, metrics } = this.deps;
    const startedMs = clock.monotonic();
    const { kind } = this.phase;
    const operation =
      kind === "syncing" ? this.nextSync : kind === "terminating" ? "kill" : "terminated";
    this.nextSync = "sync";
    return () => {
      // The steps of a terminated pod do nothing until it is deleted.
      if (operation !== "terminated" || this.phase.kind === "removed") {
        metrics?.podSynced(operation, clock.monotonic() - startedMs);
      }
    };
  }

  /**
   * Runs a step in a span with upstream's name (KEP-2831). Until the pod runs, its syncs continue
   * the trace of its creation.
   */
  private tracedStep(tracer: Tracer): Promise<number> {
    const { pod, phase } = this;
    if (phase.kind !== "syncing" && phase.kind !== "terminating") {
      return tracer.activate(undefined, () => this.step());
    }
    const isStarting =
      phase.kind === "syncing" && this.deps.status.current(pod).phase === "Pending";
    const parent = isStarting ? getTraceparent(pod, this.deps.clock.now()) : undefined;
    const { namespace, name, uid } = pod.metadata;
    const attributes = {
      "k8s.namespace.name": namespace,
      "k8s.pod.name": name,
      "k8s.pod.uid": uid,
    };
    return tracer.run(
      phase.kind === "syncing" ? "syncPod" : "syncTerminatingPod",
      { parent, attributes },
      () => this.step(),
    );
  }

  /**
   * Does the work of the current phase. Resolves to the time until the next step in milliseconds.
   */
  private async step(): Promise<number> {
    switch (this.phase.kind) {
      case "syncing":
        return this.sync();
      case "terminating":
        return this.stop();
      case "terminated":
        return this.finish();
      case "removed":
        return 0;
    }
  }

  private async sync(): Promise<number> {
    this.current = new AbortController();
    const untilDeadlineMs = this.deadlineInMs();
    if (untilDeadlineMs <= 0) {
      const message = "Pod was active on the node longer than the specified deadline";
      this.deps.events.emit(this.pod, "Normal", "DeadlineExceeded", message);
      this.terminate(getGracePeriod(this.pod), { reason: "DeadlineExceeded", message });
      return 0;
    }
    await this.callbacks.beforeSync(this.pod);
    if (this.phase.kind !== "syncing") return 0; // the pod was rejected or deleted in the meantime
    if (
      this.state.resources.decide(this.deps, this.pod, () =>
        this.callbacks.otherActivePods(this.pod),
      )
    ) {
      this.callbacks.freed();
    }
    this.isInSync = true;
    const result = await syncPod(
      this.deps,
      this.allocated,
      this.state,
      this.current.signal,
    ).finally(() => {
      this.isInSync = false;
    });
    if (result.kind === "again") return 0;
    if (result.kind === "wait") return Math.min(result.delayMs, untilDeadlineMs);
    this.terminate(getGracePeriod(this.pod));
    return 0;
  }

  private deadlineInMs(): number {
    const limitSeconds = this.pod.spec?.activeDeadlineSeconds;
    const startTime = this.deps.status.current(this.pod).startTime as string | undefined;
    if (limitSeconds === undefined || !startTime) return Number.POSITIVE_INFINITY;
    return Date.parse(startTime) + Number(limitSeconds) * 1000 - this.deps.clock.now();
  }

  private async stop(): Promise<number> {
    const phase = this.phase as Extract<WorkerPhase, { kind: "terminating" }>;
    const uid = this.pod.metadata.uid;

    const before = await this.deps.podCache.observe(uid);
    await publish(this.deps, this.allocated, before, this.state, {
      failure: phase.failure,
      terminal: false,
    });

    await this.publishDuring(
      killPod(this.deps, this.pod, before, phase.graceSeconds).catch((cause) => {
        throw new SyncError("FailedKillPod", `error killing pod: ${formatError(cause)}`, { cause });
      }),
      phase.failure,
    );
    this.state.actedMs = this.deps.clock.monotonic();

    const after = await this.deps.podCache.observe(uid);
    if (after.containers.some((c) => c.state === "running")) return 100;

    this.deps.probes.retain(uid, new Set());
    // This precedes the final status, after which the scheduler may allocate the devices to another
    // pod.
    await this.deps.claims?.release(uid);
    await publish(this.deps, this.allocated, after, this.state, {
      failure: phase.failure,
      terminal: true,
    });
    await this.deps.volumes.remove(uid);

    this.phase = { kind: "terminated" };
    this.callbacks.freed();
    return 0;
  }

  /**
   * Waits until the pod's containers have stopped. This may take the whole grace period, during
   * which readiness probes and early container exits still change the pod's status. It must be
   * published, because Services may still route to the pod.
   */
  private async publishDuring(
    stopping: Promise<void>,
    failure: PodFailure | undefined,
  ): Promise<void> {
    const { clock, log, podCache, syncPeriodMs } = this.deps;
    const stopped = new AbortController();
    const stopDone = stopping.finally(() => stopped.abort());
    stopDone.catch(() => {}); // the caller gets this error below

    while (!stopped.signal.aborted) {
      this.wakeUp = new AbortController();
      await sleep(clock, syncPeriodMs, this.wakeUp.signal, stopped.signal);
      // Most pods terminate immediately and need no intermediate status.
      await sleep(clock, STATUS_DEBOUNCE_MS, stopped.signal);
      if (stopped.signal.aborted) break;

      try {
        const observed = await podCache.observe(this.pod.metadata.uid);
        await publish(this.deps, this.allocated, observed, this.state, {
          failure,
          terminal: false,
        });
      } catch (error) {
        log.warn("could not publish the status of a terminating pod", {
          pod: this.pod.metadata.name,
          error: formatError(error),
        });
      }
    }

    await stopDone;
  }

  private async finish(): Promise<number> {
    const deleted = this.pod.metadata.deletionTimestamp !== undefined;
    if (!deleted && !this.removed) return this.deps.syncPeriodMs;
    if (!isStaticPod(this.pod) && !this.removed) await this.callbacks.confirmDeletion(this.pod);
    await removePodFromRuntime(this.deps, this.pod);
    const uid = this.pod.metadata.uid;
    this.deps.images.forget(uid);
    this.deps.restarts.forget(`${uid}_`);
    this.deps.api.forget(uid);
    this.phase = { kind: "removed" };
    this.callbacks.removed(this);
    return 0;
  }

  private failed(error: unknown): number {
    if (error instanceof PodRejectionError) {
      this.deps.events.emit(this.pod, "Warning", error.reason, error.message);
      this.terminate(getGracePeriod(this.pod), {
        reason: error.reason,
        message: `Pod was rejected: ${error.message}`,
      });
      return 0;
    }

    const reason = error instanceof SyncError ? error.reason : undefined;
    if (reason) this.deps.events.emit(this.pod, "Warning", reason, formatError(error));
    this.deps.log.warn("pod could not be synced", {
      pod: `${this.pod.metadata.namespace}/${this.pod.metadata.name}`,
      error: formatError(error),
    });

    const { random, isClusterStarting } = this.deps;
    if (isClusterStarting?.()) return CLUSTER_START_RETRY_MS;
    if (reason === "FailedMount" || reason === "FailedMapVolume") {
      return Math.min(MOUNT_BACKOFF.initialMs * 2 ** this.mountFailures++, MOUNT_BACKOFF.maxMs);
    }

    const delayMs = reason === "NetworkNotReady" ? TRANSIENT_BACKOFF_MS : BACKOFF_MS;
    return jitter(random, delayMs, BACKOFF_JITTER);
  }
}
