import { isApiError } from "@flotilla/api";
import type { Clock, Logger, Random } from "@flotilla/base";
import { FirstLists, type InformerSync } from "@flotilla/client";
import { type EventSource, type KeysOf, keyEvents, type WatchOptions } from "./event-keys.ts";
import { type QueueOptions, WorkQueue } from "./work-queue.ts";

/** When to reconcile the key again even if nothing changes. Undefined means only after a change. */
export type Result = { requeueAfter_ms: number } | undefined;

/** An error that a retry cannot fix. It is logged once, and the key is reconciled again only when the object changes. */
export class TerminalError extends Error {
  override name = "TerminalError";
}

export interface ReconcilerPorts {
  clock: Clock;
  random: Random;
  log: Logger;
  metrics?: ReconcilerMetrics;
}

export interface ReconcilerMetrics {
  reconciled(controller: string, outcome: "success" | "error" | "requeue" | "terminal", seconds: number): void;
  depth(controller: string, length: number): void;
  /** Called each time that a key has to wait because it returned at once too often. */
  slowed(controller: string): void;
}

/** The log mentions a key after this many immediate returns in a row (about 20 s), then each time that the number doubles. */
const REPORTED_RETURNS = 300;
/** A reconciliation that takes longer than this is stuck, since all its API calls have deadlines. */
const STUCK_MS = 10 * 60_000;

export interface ReconcilerOptions {
  name: string;
  workers?: number;
  queue?: QueueOptions;
  /** Informers whose caches the controller reads. Its workers start once these are filled. */
  reads?: readonly InformerSync[];
  /**
   * Brings the cluster one step closer to the desired state of the object `key`. It must read the current state and not rely on
   * which event came (level-based).
   */
  reconcile(key: string, signal: AbortSignal): Promise<Result> | Promise<void>;
}

/**
 * Runs one controller: events become keys, each key is reconciled, and failed keys are retried later.
 *
 *   const controller = new Reconciler(ports, { name: "replicaset", reads: [sets, pods], reconcile });
 *   controller.watch(sets, ownKey);
 *   controller.watch(pods, controllerKey(ReplicaSets));
 *   controller.start(signal);
 */
export class Reconciler {
  readonly queue: WorkQueue;
  private readonly ports: ReconcilerPorts;
  private readonly options: ReconcilerOptions;
  private readonly lists: FirstLists;
  private ended: Promise<void> = Promise.resolve();
  /** Keys being reconciled, with the time at which that began. */
  private readonly begun_ms = new Map<string, number>();

  constructor(ports: ReconcilerPorts, options: ReconcilerOptions) {
    this.ports = ports;
    this.options = options;
    this.lists = new FirstLists(ports, options.reads ?? []);
    this.queue = new WorkQueue(ports, { slowed: (key, times) => this.slowed(key, times), ...options.queue });
  }

  /** Adds the keys that each event of `source` concerns to the queue. @returns a function that stops this */
  watch<T>(source: EventSource<T>, keysOf: KeysOf<T>, options: WatchOptions<T> = {}): () => void {
    return keyEvents(source, keysOf, (key) => this.queue.addAfter(key, options.settle_ms ?? 0), options);
  }

  /** Returns what is wrong, or undefined if every worker makes progress or is idle. */
  fault(): string | undefined {
    const unfilled = this.lists.fault();
    if (unfilled) return `${this.options.name}: ${unfilled}`;
    for (const [key, begun_ms] of this.begun_ms) {
      const took_ms = this.ports.clock.monotonic() - begun_ms;
      if (took_ms > STUCK_MS) return `${this.options.name} has been working on ${key} for ${Math.round(took_ms / 1000)} s`;
    }
    return undefined;
  }

  /** Runs the workers until the signal aborts. */
  start(signal: AbortSignal): void {
    signal.addEventListener("abort", () => this.queue.close(), { once: true });
    this.ended = this.run(signal);
  }

  /** Resolves when every worker has finished the reconciliation that it was doing when the signal aborted. */
  stopped(): Promise<void> {
    return this.ended;
  }

  private async run(signal: AbortSignal): Promise<void> {
    if (this.options.reads) await this.lists.wait(signal);
    if (signal.aborted) return;
    await Promise.all(Array.from({ length: this.options.workers ?? 1 }, () => this.work(signal)));
  }

  private async work(signal: AbortSignal): Promise<void> {
    for (let key = await this.queue.take(); key !== undefined; key = await this.queue.take()) {
      this.begun_ms.set(key, this.ports.clock.monotonic());
      await this.once(key, signal);
      this.begun_ms.delete(key);
      this.queue.done(key);
    }
  }

  private slowed(key: string, times: number): void {
    const { name } = this.options;
    this.ports.metrics?.slowed(name);
    if (times < REPORTED_RETURNS || !Number.isInteger(Math.log2(times / REPORTED_RETURNS))) return;
    this.ports.log.warn("an object never comes to rest: something undoes what this controller does, or it causes its own work", {
      controller: name,
      key,
      times,
    });
  }

  private async once(key: string, signal: AbortSignal): Promise<void> {
    const { log, metrics, clock } = this.ports;
    const { name } = this.options;
    const started_ms = clock.monotonic();
    const finish = (outcome: "success" | "error" | "requeue" | "terminal") => {
      metrics?.reconciled(name, outcome, (clock.monotonic() - started_ms) / 1000);
      metrics?.depth(name, this.queue.length);
    };
    try {
      const result = await this.options.reconcile(key, signal);
      this.queue.forget(key);
      if (result) this.queue.addAfter(key, Math.max(result.requeueAfter_ms, 1));
      finish(result ? "requeue" : "success");
    } catch (error) {
      if (signal.aborted) return;
      if (error instanceof TerminalError) {
        this.queue.forget(key);
        log.error("cannot reconcile", { controller: name, key, error });
        finish("terminal");
        return;
      }
      if (isNamespaceTerminating(error)) {
        // A new object would be deleted at once, together with the one that it is created for, so a retry is pointless.
        this.queue.forget(key);
        return finish("success");
      }
      // A conflict only means that our cache was behind. The newer object will arrive soon.
      const expected = isApiError(error, "Conflict", "AlreadyExists", "NotFound");
      if (expected) log.debug("reconcile again", { controller: name, key, why: (error as Error).message });
      else log.warn("reconcile failed", { controller: name, key, why: (error as Error).message, stack: stackOfBug(error) });
      this.queue.addRateLimited(key);
      finish("error");
    }
  }
}

/** Whether the API server refused to create an object because its namespace is being deleted. */
export function isNamespaceTerminating(error: unknown): boolean {
  return isApiError(error) && (error.status.details?.causes ?? []).some((c) => c.reason === "NamespaceTerminating");
}

/** Returns the stack of errors that are bugs. Errors from the API server explain themselves and need none. */
function stackOfBug(error: unknown): string | undefined {
  return isApiError(error) ? undefined : (error as Error).stack;
}
