import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { Collector } from "./collector.ts";

/** For this long after an event, the cluster is polled as if the dashboard were open. */
const DISRUPTION_WINDOW_MS = 15_000;
/** For this long after an event, collectors that measure a fault's duration poll even faster. */
const BURST_MS = 4000;
/**
 * Sleep time of collectors that only run while the dashboard is open. Opening it wakes them, so
 * this can be long.
 */
const SUSPEND_MS = 3_600_000;

/**
 * Runs the collectors: often while the dashboard is open or after an event, and rarely otherwise.
 * Each has its own loop, so one that hangs doesn't block the others.
 */
export class Poller {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly pace: () => number;
  private readonly stopped = new AbortController();
  private watchers = 0;
  private boostedMs = Number.NEGATIVE_INFINITY;
  /** Aborted to wake the collectors when they should poll faster. */
  private wakeup = new AbortController();

  /**
   * @param pace returns a multiplier for poll intervals while nothing happens, for when viewers
   *   couldn't follow that many updates
   */
  constructor(clock: Clock, log: Logger, pace = () => 1) {
    this.clock = clock;
    this.log = log;
    this.pace = pace;
  }

  get isWatched(): boolean {
    return this.watchers > 0 || this.clock.monotonic() - this.boostedMs < DISRUPTION_WINDOW_MS;
  }

  get isDisrupted(): boolean {
    return this.clock.monotonic() - this.boostedMs < BURST_MS;
  }

  /** Registers a viewer. Returns a function that unregisters it. */
  watch(): () => void {
    this.watchers++;
    if (this.watchers === 1) this.wake();
    return () => void this.watchers--;
  }

  /**
   * The current multiplier for poll intervals. It is 1 right after an event, so that its effects
   * are measured exactly.
   */
  get intervalFactor(): number {
    return this.isDisrupted ? 1 : this.pace();
  }

  /** Temporarily polls faster after an event in the cluster. */
  boost(): void {
    const wasIdle = !this.isWatched || this.intervalFactor > 1;
    this.boostedMs = this.clock.monotonic();
    if (wasIdle) this.wake();
  }

  /**
   * Starts a polling loop for each collector.
   * @param cluster returns the cluster, or undefined if it is stopped
   */
  start<C>(collectors: readonly Collector<C>[], cluster: () => C | undefined): void {
    for (const collector of collectors) void this.run(collector, cluster);
  }

  stop(): void {
    this.stopped.abort();
    this.wakeup.abort();
  }

  private wake(): void {
    this.wakeup.abort();
    this.wakeup = new AbortController();
  }

  private async run<C>(collector: Collector<C>, cluster: () => C | undefined): Promise<void> {
    let isSuspended = true;
    while (!this.stopped.signal.aborted) {
      const { watchedMs, idleMs } = collector;
      const isActive = idleMs === undefined ? this.watchers > 0 : this.isWatched;
      const periodMs = isActive ? watchedMs : idleMs;
      const running = cluster();

      if (periodMs !== undefined && running) {
        isSuspended = false;
        try {
          await collector.poll(running);
        } catch (error) {
          this.log.debug("poll failed", {
            collector: collector.name,
            why: (error as Error).message,
          });
        }
      } else if (!isSuspended) {
        isSuspended = true;
        collector.suspend?.();
      }

      await sleep(
        this.clock,
        periodMs === undefined ? SUSPEND_MS : periodMs * this.intervalFactor,
        this.wakeup.signal,
      );
    }
    collector.close?.();
  }
}
