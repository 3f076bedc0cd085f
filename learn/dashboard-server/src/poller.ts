import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { Collector } from "./collector.ts";

/** After something has happened, the cluster is observed as closely for this time as if somebody watched. */
const EVENTFUL_MS = 15_000;
/** Some collectors measure how long a fault lasts. For this time after an event they look even more often. */
const SUDDEN_MS = 4000;
/** Pause of collectors that only work while somebody watches the page. It ends as soon as somebody does, so it may be long. */
const REST_MS = 3_600_000;

/**
 * Lets the collectors look as often as is needed: often while somebody watches the page or something happens, rarely otherwise.
 * Each collector has a loop of its own, so one that hangs doesn't hold up the others.
 */
export class Pacer {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly pace: () => number;
  private readonly stopped = new AbortController();
  private watchers = 0;
  private stirred_ms = Number.NEGATIVE_INFINITY;
  /** Aborts when the collectors shall look more often from now on, which ends their pauses. */
  private calm = new AbortController();

  /** @param pace by how much the periods are longer while nothing happens, because nobody could see so many looks */
  constructor(clock: Clock, log: Logger, pace = () => 1) {
    this.clock = clock;
    this.log = log;
    this.pace = pace;
  }

  get isWatched(): boolean {
    return this.watchers > 0 || this.clock.monotonic() - this.stirred_ms < EVENTFUL_MS;
  }

  get isEventful(): boolean {
    return this.clock.monotonic() - this.stirred_ms < SUDDEN_MS;
  }

  /** Returns a function that must be called when this watcher leaves. */
  watch(): () => void {
    this.watchers++;
    if (this.watchers === 1) this.hurry();
    return () => void this.watchers--;
  }

  /** By how much pauses are longer at present. What follows from an event is always measured exactly. */
  get slowness(): number {
    return this.isEventful ? 1 : this.pace();
  }

  /** Tells that something has happened in the cluster. */
  stir(): void {
    const isCalm = !this.isWatched || this.slowness > 1;
    this.stirred_ms = this.clock.monotonic();
    if (isCalm) this.hurry();
  }

  /** @param cluster returns the cluster if it is supposed to run */
  start<C>(collectors: readonly Collector<C>[], cluster: () => C | undefined): void {
    for (const collector of collectors) void this.run(collector, cluster);
  }

  stop(): void {
    this.stopped.abort();
    this.calm.abort();
  }

  private hurry(): void {
    this.calm.abort();
    this.calm = new AbortController();
  }

  private async run<C>(collector: Collector<C>, cluster: () => C | undefined): Promise<void> {
    let rests = true;
    while (!this.stopped.signal.aborted) {
      const { watched_ms, idle_ms } = collector;
      const isClose = idle_ms === undefined ? this.watchers > 0 : this.isWatched;
      const period_ms = isClose ? watched_ms : idle_ms;
      const running = cluster();
      if (period_ms !== undefined && running) {
        rests = false;
        try {
          await collector.look(running);
        } catch (error) {
          this.log.debug("could not look", { collector: collector.name, why: (error as Error).message });
        }
      } else if (!rests) {
        rests = true;
        collector.rest?.();
      }
      await sleep(this.clock, period_ms === undefined ? REST_MS : period_ms * this.slowness, this.calm.signal);
    }
    collector.close?.();
  }
}
