import type { Clock, Timer } from "@flotilla/base";

/**
 * Throttles `flush`: it runs immediately after an idle period, but at most once per `periodMs`.
 * Each flush costs one write per watch, so under load many changes share it:
 *
 *   changes  x      x x x x x x
 *   flushes  |      |   |   |   |
 */
export class FlushPacer {
  private readonly clock: Clock;
  private readonly periodMs: number;
  private readonly flush: () => void;
  private lastMs = Number.NEGATIVE_INFINITY;
  private timer: Timer | undefined;

  constructor(clock: Clock, periodMs: number, flush: () => void) {
    this.clock = clock;
    this.periodMs = periodMs;
    this.flush = flush;
  }

  changed(): void {
    if (this.timer) return;
    const waitMs = this.lastMs + this.periodMs - this.clock.monotonic();
    if (waitMs <= 0) {
      this.run();
    } else {
      this.timer = this.clock.setTimeout(() => this.run(), waitMs);
    }
  }

  stop(): void {
    this.timer?.cancel();
  }

  private run(): void {
    this.timer = undefined;
    this.lastMs = this.clock.monotonic();
    this.flush();
  }
}
