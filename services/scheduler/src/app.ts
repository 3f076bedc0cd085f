import type { Clock, Logger, Random, Tracer } from "@flotilla/base";
import {
  type ApiClient,
  type EventRecorder,
  type InformerFactory,
  waitForCacheSync,
} from "@flotilla/client";
import type { Registry } from "prom-client";
import { Cache } from "./cache.ts";
import type { Profile } from "./configuration/profile.ts";
import { watchCluster } from "./event-handlers.ts";
import type { Extender } from "./extenders/extender.ts";
import { createMetrics } from "./metrics.ts";
import { PodNominator } from "./nominations.ts";
import { reportGated } from "./outcome.ts";
import type { ClusterEvent } from "./plugin.ts";
import { Scheduler } from "./scheduler.ts";
import { getSchedulerName } from "./scheduler-name.ts";
import { type QueueBackoff, SchedulingQueue } from "./scheduling-queue.ts";
import { createSources } from "./sources.ts";

export interface SchedulerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  tracer?: Tracer | undefined;
  client: ApiClient;
  informers: InformerFactory;
  /**
   * Returns the recorder for events of the scheduler with this name (spec.schedulerName of a pod).
   */
  recorder(schedulerName: string): EventRecorder;
}

export interface SchedulerConfig {
  profiles: readonly Profile[];
  extenders?: readonly Extender[];
  backoff?: QueueBackoff;
}

/** Upstream's defaults of podInitialBackoffSeconds and podMaxBackoffSeconds. */
const BACKOFF = { initialMs: 1_000, maxMs: 10_000 };

export interface RunningScheduler {
  /**
   * Schedules pods until the signal aborts, because the lease is lost or the process stops. The
   * informers must be running.
   */
  lead(signal: AbortSignal): void;
  /** Resolves when the caches have synced, or the signal has aborted. */
  waitForCaches(signal: AbortSignal): Promise<void>;
  registry: Registry;
}

export function createScheduler(deps: SchedulerDeps, config: SchedulerConfig): RunningScheduler {
  const sources = createSources(deps);
  const { profiles, extenders = [], backoff = BACKOFF } = config;

  const cache = new Cache();
  const nominations = new PodNominator();
  const queue = new SchedulingQueue(deps, createRetryPredicate(profiles), backoff);
  const metrics = createMetrics(() => queue.sizes());

  const running = new Map(
    profiles.map(({ schedulerName, preempts, ...framework }) => [
      schedulerName,
      {
        framework: { ...framework, random: deps.random },
        preempts,
        deps: { ...deps, recorder: deps.recorder(schedulerName) },
      },
    ]),
  );
  const components = {
    queue,
    cache,
    nominations,
    profiles: running,
    extenders,
    listers: sources.listers,
    metrics,
  };

  const scheduler = new Scheduler(components, deps);
  const waitForCaches = (signal: AbortSignal) => waitForCacheSync(deps, sources.required, signal);

  watchCluster(sources, {
    cache,
    nominations,
    queue,
    schedules: (name) => running.has(name),
    notify: () => scheduler.notify(),
    gated(pod) {
      const profile = running.get(getSchedulerName(pod));
      if (profile && scheduler.isRunning()) void reportGated(profile.deps, pod);
    },
  });

  return {
    registry: metrics.registry,
    waitForCaches,
    lead(signal) {
      // All caches must sync first. Otherwise pods would be bound to nodes that only seem to have
      // free capacity.
      void waitForCaches(signal).then(() => {
        if (signal.aborted) return;
        scheduler.start();
        signal.addEventListener("abort", () => scheduler.stop(), { once: true });
      });
    },
  };
}

/**
 * Returns a function that says whether a cluster event may make a pod schedulable that a plugin has
 * rejected.
 */
function createRetryPredicate(
  profiles: readonly Profile[],
): (plugin: string, event: ClusterEvent) => boolean {
  const plugins = profiles.flatMap((profile) => profile.plugins);
  const retryEvents = new Map(
    plugins.map(({ plugin }) => [plugin.name, new Set<ClusterEvent>(plugin.retryOn)]),
  );
  return (plugin, event) => retryEvents.get(plugin)?.has(event) ?? true;
}
