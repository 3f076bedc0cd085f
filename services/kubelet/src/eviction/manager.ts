import { isDeepStrictEqual } from "node:util";
import { sleep, waitFor } from "@flotilla/base";
import { formatError } from "../errors.ts";
import { ImageGCManager, type ImageGCPolicy } from "../images/image-gc-manager.ts";
import { describePod, isCritical, type Pod } from "../pods/pod.ts";
import type { WorkerDeps } from "../worker/deps.ts";
import type { PodWorkers } from "../worker/pod-workers.ts";
import { getSoftGrace, overLimit, rank, shortageMessage } from "./choose.ts";
import type { HostStats } from "./host-stats.ts";
import type { Observations } from "./observe.ts";
import { evaluateThresholds, NO_PRESSURE } from "./pressure.ts";
import { type Pressure, SIGNALS, type Threshold } from "./thresholds.ts";
import {
  diskUsage,
  type EvictionCandidate,
  hasDiskLimits,
  memoryUsage,
  processUsage,
} from "./usage.ts";

/** How often the resources are checked, as upstream. */
const PERIOD_MS = 10_000;
/** How long to wait for an evicted pod to terminate before evicting another. */
const CLEAN_UP_MS = 30_000;
const CLEAN_UP_POLL_MS = 500;
/**
 * The grace period of pods that are evicted because of a hard threshold or because of their own
 * limits.
 */
const HARD_GRACE_SECONDS = 1;

export interface EvictionSettings {
  thresholds: readonly Threshold[];
  pressureTransitionMs: number;
  /** The longest grace period of pods that are evicted because of a soft threshold. */
  softGraceSeconds: number;
}

export interface EvictionDeps {
  workerDeps: Pick<
    WorkerDeps,
    | "clock"
    | "events"
    | "log"
    | "logDirectory"
    | "metrics"
    | "podCache"
    | "rootDirectory"
    | "runtime"
  >;
  stats: HostStats;
  workers: PodWorkers;
  /** Called when a pressure condition is set or cleared, so that the node's status is updated. */
  changed(): void;
  /** Creates an event about the node. */
  event(reason: string, message: string): void;
}

/**
 * Monitors the node's memory, disk and PIDs. Evicts pods that exceed their limits, and others when
 * a threshold is crossed. Under disk pressure it first removes unused images.
 */
export class EvictionManager {
  pressures: readonly Pressure[] = [];
  private readonly deps: EvictionDeps;
  private readonly settings: EvictionSettings;
  private readonly images: ImageGCManager;
  private state = NO_PRESSURE;

  constructor(deps: EvictionDeps, settings: EvictionSettings, images: ImageGCPolicy) {
    const { clock, log, runtime } = deps.workerDeps;
    this.images = new ImageGCManager({ clock, log, runtime, event: deps.event }, images);
    this.deps = deps;
    this.settings = settings;
  }

  async run(signal: AbortSignal, periodMs = PERIOD_MS): Promise<void> {
    const { clock, log, runtime, rootDirectory } = this.deps.workerDeps;
    const { stats } = this.deps;
    void this.images.run(stats.disk, signal);
    let images: string | undefined;
    while (!signal.aborted) {
      try {
        // The other signals must be monitored even while the runtime is down. The next iteration
        // retries.
        images ??= await runtime.imageDirectory().catch(() => undefined);
        const observe = () => stats.observe({ node: rootDirectory, images });
        const evicted = await this.synchronize(await observe(), observe);
        // The next check follows as soon as they are gone.
        if (evicted.length > 0 && (await this.waitForPodsCleanup(evicted, signal))) continue;
      } catch (error) {
        log.warn("eviction check failed", { error: formatError(error) });
      }
      await sleep(clock, periodMs, signal);
    }
  }

  /**
   * Checks everything once. Returns the pods that are being evicted.
   * @param observeAgain measures what the removal of images has achieved
   */
  async synchronize(
    observations: Observations,
    observeAgain = async () => observations,
  ): Promise<Pod[]> {
    const { thresholds, pressureTransitionMs } = this.settings;
    const evaluation = evaluateThresholds(
      this.state,
      thresholds,
      observations,
      this.deps.workerDeps.clock.monotonic(),
      pressureTransitionMs,
    );
    this.state = evaluation.state;
    if (!isDeepStrictEqual(this.pressures, evaluation.pressures)) {
      this.pressures = evaluation.pressures;
      this.deps.changed();
    }
    const pods = this.deps.workers.running().map((w) => w.allocated);
    const overLimits = await this.localStorageEviction(pods);
    if (overLimits.length > 0 || !evaluation.due[0]) return overLimits;

    const [threshold] = evaluation.due;
    const { condition, resource } = SIGNALS[threshold.signal];
    this.deps.event("EvictionThresholdMet", `Attempting to reclaim ${resource}`);
    if (condition === "DiskPressure" && (await this.reclaimImages(observeAgain))) return [];
    return this.reclaim(threshold, observations, pods);
  }

  /** Removes the unused images, and returns whether that has ended the shortage. */
  private async reclaimImages(observe: () => Promise<Observations>): Promise<boolean> {
    const { clock, log } = this.deps.workerDeps;
    const freedBytes = await this.images.removeUnused().catch((error) => {
      log.warn("Eviction manager: unexpected error when attempting to reduce resource pressure", {
        error: formatError(error),
      });
      return 0;
    });
    if (freedBytes === 0) return false;

    const { thresholds } = this.settings;
    const { due } = evaluateThresholds(
      this.state,
      thresholds,
      await observe(),
      clock.monotonic(),
      0,
    );
    return due.length === 0;
  }

  /** Evicts pods that have written more than their own limits allow. */
  private async localStorageEviction(pods: readonly Pod[]): Promise<Pod[]> {
    const evicted: Pod[] = [];
    for (const pod of pods.filter((p) => hasDiskLimits(p) && !isCritical(p))) {
      const exceeded = overLimit(await diskUsage(this.deps.workerDeps, this.deps.stats, pod));
      if (!exceeded) continue;
      this.deps.workerDeps.metrics?.evicted(exceeded.signal);
      evicted.push(this.evict(pod, exceeded.message, HARD_GRACE_SECONDS, { isDisruption: false }));
    }
    return evicted;
  }

  /** Evicts a single pod. The next check determines whether this was enough. */
  private async reclaim(
    threshold: Threshold,
    observations: Observations,
    pods: readonly Pod[],
  ): Promise<Pod[]> {
    const { resource } = SIGNALS[threshold.signal];
    const [first] = rank(threshold, await this.measure(resource, pods));
    if (!first) return [];
    const message = shortageMessage(threshold, observations.get(threshold.signal)!, first);
    this.deps.workerDeps.metrics?.evicted(threshold.signal);
    return [
      this.evict(
        first.pod,
        message,
        threshold.graceMs === 0
          ? HARD_GRACE_SECONDS
          : getSoftGrace(first.pod, this.settings.softGraceSeconds),
        { isDisruption: true },
      ),
    ];
  }

  private measure(resource: string, pods: readonly Pod[]): Promise<EvictionCandidate[]> {
    const { workerDeps, stats } = this.deps;
    if (resource === "memory") return memoryUsage(workerDeps, pods);
    if (resource === "pids") return processUsage(workerDeps, pods, stats.cgroup);
    return Promise.all(
      pods.map((pod) =>
        diskUsage(workerDeps, stats, pod, resource === "inodes" ? "inodes" : "bytes"),
      ),
    );
  }

  private evict(
    pod: Pod,
    message: string,
    graceSeconds: number,
    { isDisruption }: { isDisruption: boolean },
  ): Pod {
    const { workerDeps, workers } = this.deps;
    workerDeps.log.warn("evicting pod", { pod: describePod(pod), why: message });
    workerDeps.events.emit(pod, "Warning", "Evicted", message);
    workers.get(pod.metadata.uid)?.terminate(graceSeconds, {
      reason: "Evicted",
      message,
      maySucceed: true,
      disruption: isDisruption ? message : undefined,
    });
    return pod;
  }

  /** Returns whether the pods have terminated in time. */
  private async waitForPodsCleanup(pods: readonly Pod[], signal: AbortSignal): Promise<boolean> {
    const { workerDeps, workers } = this.deps;
    const isTerminating = (pod: Pod) => workers.get(pod.metadata.uid)?.phase.kind === "terminating";
    const polling = { timeoutMs: CLEAN_UP_MS, intervalMs: CLEAN_UP_POLL_MS, signal };
    await waitFor(workerDeps.clock, polling, () => !pods.some(isTerminating));
    return !pods.some(isTerminating);
  }
}
