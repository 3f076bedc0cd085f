import type { Clock, Timer } from "@flotilla/base";

/**
 * Lines are buffered this long, because some events are reported late: a kill is only reported once it is verified, and by then a new
 * leader may have been observed.
 */
const WAIT_MS = 500;

/** Prints lines in chronological order. */
export class ReorderBuffer {
  private readonly clock: Clock;
  private readonly print: (text: string, at_ms: number) => void;
  private waiting: { text: string; at_ms: number }[] = [];
  private timer: Timer | undefined;

  constructor(clock: Clock, print: (text: string, at_ms: number) => void) {
    this.clock = clock;
    this.print = print;
  }

  /** @param at_ms when it happened, on the monotonic clock */
  add(text: string, at_ms: number): void {
    this.waiting.push({ text, at_ms });
    this.timer ??= this.clock.setTimeout(() => this.flushUntil(this.clock.monotonic() - WAIT_MS), WAIT_MS);
  }

  /** Prints all buffered lines. */
  flush(): void {
    this.timer?.cancel();
    this.flushUntil(Number.POSITIVE_INFINITY);
  }

  private flushUntil(until_ms: number): void {
    this.timer = undefined;
    this.waiting.sort((a, b) => a.at_ms - b.at_ms);
    const later = this.waiting.findIndex(({ at_ms }) => at_ms > until_ms);
    const ready = this.waiting.splice(0, later < 0 ? this.waiting.length : later);
    for (const { text, at_ms } of ready) this.print(text, at_ms);
    const [next] = this.waiting;
    if (next) this.timer = this.clock.setTimeout(() => this.flushUntil(this.clock.monotonic() - WAIT_MS), next.at_ms - until_ms);
  }
}
