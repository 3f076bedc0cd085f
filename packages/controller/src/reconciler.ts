import { isApiError, isNamespaceTerminating } from "@flotilla/api";
import type { Clock, Logger, Random } from "@flotilla/base";
import { type InformerSync, waitForCacheSync } from "@flotilla/client";
import { type EventSource, type KeysOf, keyEvents, type WatchOptions } from "./event-keys.ts";
import { type QueueMetrics, type QueueOptions, WorkQueue } from "./work-queue.ts";

/** When to reconcile the key again. Undefined means as soon as something changes, and only then. */
export type Result =
  | {
      /** Reconcile after this time even if nothing changes. */
      requeueAfterMs?: number | undefined;
      /** Don't reconcile again for this long. Changes in that time are batched. */
      cooldownMs?: number;
    }
  | undefined;

/**
 * An error that a retry cannot fix. It is logged once, and the key is reconciled again only when
 * the object changes.
 */
export class TerminalError extends Error {
  override name = "TerminalError";
}

export interface ReconcilerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  metrics?: ReconcilerMetrics;
}

export interface ReconcilerMetrics {
  /** Returns the recorder for a controller's work queue. */
  queue(controller: string): QueueMetrics;
  reconciled?(controller: string, outcome: "success" | "error" | "requeue" | "terminal"): void;
  /** Called each time a key is throttled because it is in a hot loop. */
  slowed?(controller: string): void;
}

/**
 * A key is logged after this many consecutive immediate requeues (about 20 s), then each time that
 * the number doubles.
 */
const REQUEUES_BEFORE_WARNING = 300;

export interface ReconcilerOptions {
  name: string;
  workers?: number;
  queue?: QueueOptions;
  /** Informers whose caches the controller reads. Its workers start once these have synced. */
  reads?: readonly InformerSync[];
  /**
   * Brings the cluster one step closer to the desired state of the object `key`. It must read the
   * current state and not rely on which event came (level-based).
   */
  reconcile(key: string, signal: AbortSignal): Promise<Result> | Promise<void>;
}

/**
 * Runs one controller: events become keys, each key is reconciled, and failed keys are retried
 * later.
 *
 *   const controller = new Reconciler(ports, { name: "replicaset", reads: [sets, pods], reconcile });
 *   controller.watch(sets, selfKey);
 *   controller.watch(pods, controllerKey(ReplicaSets));
 *   controller.start(signal);
 */
export class Reconciler {
  readonly queue: WorkQueue;
  private readonly deps: ReconcilerDeps;
  private readonly options: ReconcilerOptions;
  private readonly queueMetrics: QueueMetrics | undefined;
  private finished: Promise<void> = Promise.resolve();

  constructor(deps: ReconcilerDeps, options: ReconcilerOptions) {
    this.deps = deps;
    this.options = options;
    this.queueMetrics = deps.metrics?.queue(options.name);
    this.queue = new WorkQueue(deps, {
      slowed: (key, times) => this.onThrottled(key, times),
      metrics: this.queueMetrics,
      ...options.queue,
    });
  }

  /**
   * Enqueues the keys that each event of `source` maps to.
   * @returns a function that unsubscribes
   */
  watch<T>(source: EventSource<T>, listKeys: KeysOf<T>, options: WatchOptions<T> = {}): () => void {
    return keyEvents(
      source,
      listKeys,
      (key) => this.queue.addAfter(key, options.debounceMs ?? 0),
      options,
    );
  }

  /** Runs the workers until the signal aborts. */
  start(signal: AbortSignal): void {
    signal.addEventListener("abort", () => this.queue.close(), { once: true });
    this.finished = this.run(signal);
  }

  /**
   * Resolves when every worker has finished the reconciliation that it was doing when the signal
   * aborted.
   */
  stopped(): Promise<void> {
    return this.finished;
  }

  private async run(signal: AbortSignal): Promise<void> {
    if (this.options.reads) await waitForCacheSync(this.deps, this.options.reads ?? [], signal);
    if (signal.aborted) return;
    await Promise.all(
      Array.from({ length: this.options.workers ?? 1 }, () => this.runWorker(signal)),
    );
  }

  private async runWorker(signal: AbortSignal): Promise<void> {
    for (let key = await this.queue.take(); key !== undefined; key = await this.queue.take()) {
      const result = await this.processKey(key, signal);
      this.queue.done(key, result?.cooldownMs);
    }
  }

  private onThrottled(key: string, times: number): void {
    const { name } = this.options;
    this.deps.metrics?.slowed?.(name);
    if (
      times < REQUEUES_BEFORE_WARNING ||
      !Number.isInteger(Math.log2(times / REQUEUES_BEFORE_WARNING))
    ) {
      return;
    }
    this.deps.log.warn(
      "hot loop: the key keeps being requeued, because another actor reverts this controller's changes or it triggers itself",
      {
        controller: name,
        key,
        times,
      },
    );
  }

  private async processKey(key: string, signal: AbortSignal): Promise<Result> {
    const { log, metrics, clock } = this.deps;
    const { name } = this.options;
    const startedMs = clock.monotonic();

    const finish = (outcome: "success" | "error" | "requeue" | "terminal") => {
      metrics?.reconciled?.(name, outcome);
      this.queueMetrics?.processed((clock.monotonic() - startedMs) / 1000);
    };

    try {
      const result = (await this.options.reconcile(key, signal)) as Result;
      this.queue.forget(key);
      const requeueAfterMs = result?.requeueAfterMs;
      if (requeueAfterMs !== undefined) this.queue.addAfter(key, Math.max(requeueAfterMs, 1));
      finish(requeueAfterMs === undefined ? "success" : "requeue");
      return result;
    } catch (error) {
      if (signal.aborted) return;

      if (error instanceof TerminalError) {
        this.queue.forget(key);
        log.error("cannot reconcile", { controller: name, key, error });
        finish("terminal");
        return;
      }

      if (isNamespaceTerminating(error)) {
        // A new object would be deleted at once, together with the one that it is created for, so a
        // retry is pointless.
        this.queue.forget(key);
        finish("success");
        return;
      }

      // A conflict only means that our cache was stale. The newer object will arrive soon.
      const expected = isApiError(error, "Conflict", "AlreadyExists", "NotFound");
      if (expected) {
        log.debug("reconcile again", { controller: name, key, why: (error as Error).message });
      } else {
        log.warn("reconcile failed", {
          controller: name,
          key,
          why: (error as Error).message,
          stack: stackOfBug(error),
        });
      }

      this.queue.addRateLimited(key);
      finish("error");
    }
  }
}

/**
 * Returns the stack of errors that are bugs. Errors from the API server explain themselves and need
 * none.
 */
function stackOfBug(error: unknown): string | undefined {
  return isApiError(error) ? undefined : (error as Error).stack;
}
