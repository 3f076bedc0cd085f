import type { Clock, Timer } from "@flotilla/base";

/**
 * Lines are buffered this long, because some events are reported late: a kill is only reported once
 * it is verified, and by then a new leader may have been observed.
 */
const WAIT_MS = 500;

/** Prints lines in chronological order. */
export class ReorderBuffer {
  private readonly clock: Clock;
  private readonly print: (text: string, atMs: number) => void;
  private waiting: { text: string; atMs: number }[] = [];
  private timer: Timer | undefined;

  constructor(clock: Clock, print: (text: string, atMs: number) => void) {
    this.clock = clock;
    this.print = print;
  }

  /** Buffers a line about something that happened at `atMs`, on the monotonic clock. */
  add(text: string, atMs: number): void {
    this.waiting.push({ text, atMs });
    this.timer ??= this.clock.setTimeout(
      () => this.flushUntil(this.clock.monotonic() - WAIT_MS),
      WAIT_MS,
    );
  }

  /** Prints all buffered lines. */
  flush(): void {
    this.timer?.cancel();
    this.flushUntil(Number.POSITIVE_INFINITY);
  }

  private flushUntil(untilMs: number): void {
    this.timer = undefined;
    this.waiting.sort((a, b) => a.atMs - b.atMs);
    const later = this.waiting.findIndex(({ atMs }) => atMs > untilMs);
    const ready = this.waiting.splice(0, later < 0 ? this.waiting.length : later);
    for (const { text, atMs } of ready) this.print(text, atMs);
    const [next] = this.waiting;
    if (next) {
      this.timer = this.clock.setTimeout(
        () => this.flushUntil(this.clock.monotonic() - WAIT_MS),
        next.atMs - untilMs,
      );
    }
  }
}
