import type { Clock, Timer } from "@flotilla/base";

/**
 * Throttles `flush`: it runs immediately after an idle period, but at most once per `period_ms`. Each flush costs one write per watch, so
 * under load many changes share it:
 *
 *   changes  x      x x x x x x
 *   flushes  |      |   |   |   |
 */
export class FlushPacer {
  private readonly clock: Clock;
  private readonly period_ms: number;
  private readonly flush: () => void;
  private last_ms = Number.NEGATIVE_INFINITY;
  private timer: Timer | undefined;

  constructor(clock: Clock, period_ms: number, flush: () => void) {
    this.clock = clock;
    this.period_ms = period_ms;
    this.flush = flush;
  }

  changed(): void {
    if (this.timer) return;
    const wait_ms = this.last_ms + this.period_ms - this.clock.monotonic();
    if (wait_ms <= 0) this.run();
    else this.timer = this.clock.setTimeout(() => this.run(), wait_ms);
  }

  stop(): void {
    this.timer?.cancel();
  }

  private run(): void {
    this.timer = undefined;
    this.last_ms = this.clock.monotonic();
    this.flush();
  }
}
