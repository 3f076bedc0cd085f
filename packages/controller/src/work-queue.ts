import { Backoff, type Clock, type Random, Throttle, type Timer } from "@flotilla/base";
import { HotLoopDetector } from "./hot-loop-detector.ts";

/** Records the metrics of one queue. */
export interface QueueMetrics {
  /** Called when a key is added that wasn't waiting yet. */
  added(): void;
  /** Called when a worker gets a key. */
  taken(waitedSeconds: number): void;
  /** Called when the queue is closed, with the number of keys that were still waiting. */
  dropped(count: number): void;
  /** Called when a key has failed and is added again with backoff. */
  retried(): void;
  /** Called when a worker has finished a key. */
  processed(seconds: number): void;
}

export interface QueueOptions {
  /** Initial and maximum backoff of `addRateLimited`. */
  initialMs?: number;
  maxMs?: number;
  /** After this many retries, a key is dropped until it is added again. By default it never is. */
  maxRetries?: number;
  /** Called if a key is throttled after `times` consecutive immediate requeues. */
  slowed?(key: string, times: number): void;
  metrics?: QueueMetrics | undefined;
}

/** client-go's DefaultControllerRateLimiter: a backoff for each key, and a limit for all keys. */
const DEFAULTS = { initialMs: 5, maxMs: 1_000_000 };
const RETRY_RATE = { perSecond: 10, burst: 100 };
/**
 * Node's timers hold 31 bits and fire at once if the delay is longer. A key with a longer delay is
 * reconciled early instead.
 */
const LONGEST_TIMER_MS = 2 ** 31 - 1;
/** This many keys are given to workers before the event loop handles timers and sockets again. */
const BURST = 32;

/**
 * A queue of keys to reconcile, like client-go's workqueue. Owns which keys are queued and which
 * are being processed. Invariants:
 * 1. A key is in the queue at most once, so its length is bounded by the number of objects.
 * 2. A key is never given to two workers. If it is added while being processed, it is marked dirty
 *    and requeued after `done`.
 * 3. If a key is added with several delays, the earliest counts.
 * 4. Keys that keep requeueing themselves cannot block the process: the event loop runs after each
 *    burst, and a key in a hot loop is throttled with increasing delays.
 */
export class WorkQueue {
  private readonly clock: Clock;
  private readonly backoff: Backoff;
  private readonly retryRate: Throttle;
  private readonly maxRetries: number;
  private readonly hotLoops = new HotLoopDetector();
  private readonly slowed: QueueOptions["slowed"];
  private readonly metrics: QueueOptions["metrics"];
  /**
   * The time when each waiting key was added, including dirty and throttled keys. It is only filled
   * if there are metrics.
   */
  private readonly addedAtMs = new Map<string, number>();
  private readonly queued = new Set<string>();
  private readonly processing = new Set<string>();
  private readonly dirty = new Set<string>();
  private readonly delayed = new Map<string, { timer: Timer; atMs: number }>();
  private readonly cooldowns = new Map<string, Timer>();
  private readonly waiters: ((key: string | undefined) => void)[] = [];
  /** Number of keys given to workers since the event loop last ran. */
  private burst = 0;
  private closed = false;

  constructor(deps: { clock: Clock; random: Random }, options: QueueOptions = {}) {
    this.clock = deps.clock;
    const { slowed, metrics, maxRetries = Number.POSITIVE_INFINITY, ...delays } = options;
    this.maxRetries = maxRetries;
    this.retryRate = new Throttle(deps.clock, RETRY_RATE);
    this.metrics = metrics;
    this.slowed = slowed;
    this.backoff = new Backoff({ ...DEFAULTS, ...delays }, deps.random);
  }

  get length(): number {
    return this.queued.size;
  }

  add(key: string): void {
    if (this.closed || this.queued.has(key)) return;
    this.recordAdded(key);
    if (this.processing.has(key)) {
      this.dirty.add(key);
      return;
    }
    const { times, waitMs } = this.hotLoops.added(key, this.clock.monotonic());
    if (waitMs === 0) {
      this.enqueue(key);
    } else if (this.delay(key, waitMs, () => this.enqueue(key))) {
      this.slowed?.(key, times);
    }
  }

  addAfter(key: string, delayMs: number): void {
    if (this.closed) return;
    if (delayMs <= 0) {
      this.add(key);
    } else {
      this.delay(key, Math.min(delayMs, LONGEST_TIMER_MS), () => this.add(key));
    }
  }

  /** Adds a key that failed. Each failure doubles the delay until `forget` is called. */
  addRateLimited(key: string): void {
    if (this.failures(key) >= this.maxRetries) {
      this.forget(key);
      return;
    }

    this.metrics?.retried();
    this.addAfter(key, Math.max(this.backoff.next(key), this.retryRate.reserve()));
  }

  failures(key: string): number {
    return this.backoff.failures(key);
  }

  forget(key: string): void {
    this.backoff.reset(key);
  }

  /**
   * Resolves to the next key, or to undefined once the queue is closed. The caller must pass each
   * key to `done` afterwards.
   */
  take(): Promise<string | undefined> {
    if (this.closed) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      this.waiters.push(resolve);
      this.dispatch();
    });
  }

  /**
   * Marks a key as processed, and queues it again if it was added in the meantime.
   * @param cooldownMs the key counts as being processed for this much longer, although its worker
   *   is free
   */
  done(key: string, cooldownMs = 0): void {
    if (cooldownMs > 0 && !this.closed) {
      this.cooldowns.set(
        key,
        this.clock.setTimeout(() => this.done(key), cooldownMs),
      );
      return;
    }
    this.cooldowns.delete(key);
    this.processing.delete(key);
    this.hotLoops.processed(key, this.clock.monotonic());
    if (this.dirty.delete(key)) this.add(key);
  }

  close(): void {
    this.closed = true;
    for (const { timer } of this.delayed.values()) timer.cancel();
    this.delayed.clear();
    for (const timer of this.cooldowns.values()) timer.cancel();
    this.cooldowns.clear();
    this.metrics?.dropped(this.addedAtMs.size);
    this.addedAtMs.clear();
    for (const waiter of this.waiters.splice(0)) waiter(undefined);
  }

  /** @returns false if the key is already due earlier */
  private delay(key: string, delayMs: number, then: () => void): boolean {
    const atMs = this.clock.monotonic() + delayMs;
    const before = this.delayed.get(key);
    if (before && before.atMs <= atMs) return false;
    before?.timer.cancel();
    const timer = this.clock.setTimeout(() => {
      this.delayed.delete(key);
      then();
    }, delayMs);
    this.delayed.set(key, { timer, atMs });
    return true;
  }

  private enqueue(key: string): void {
    this.queued.add(key);
    this.dispatch();
  }

  private dispatch(): void {
    for (const key of this.queued) {
      if (this.burst >= BURST) return;
      const waiter = this.waiters.shift();
      if (!waiter) return;
      if (this.burst++ === 0) this.clock.setTimeout(() => this.nextBurst(), 0);
      this.queued.delete(key);
      this.processing.add(key);
      this.recordTaken(key);
      waiter(key);
    }
  }

  private recordAdded(key: string): void {
    if (!this.metrics || this.addedAtMs.has(key)) return;
    this.addedAtMs.set(key, this.clock.monotonic());
    this.metrics.added();
  }

  private recordTaken(key: string): void {
    const addedMs = this.addedAtMs.get(key);
    if (addedMs === undefined) return;
    this.addedAtMs.delete(key);
    this.metrics?.taken((this.clock.monotonic() - addedMs) / 1000);
  }

  private nextBurst(): void {
    this.burst = 0;
    if (!this.closed) this.dispatch();
  }
}
