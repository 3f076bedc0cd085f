import { type Clock, sleep } from "./clock.ts";

/**
 * A token bucket, as in client-go's flowcontrol. It lets `burst` calls pass at once, and after that
 * `perSecond` on average.
 */
export class Throttle {
  private readonly clock: Clock;
  private readonly perSecond: number;
  private readonly burst: number;
  private tokens: number;
  private filledMs: number;

  constructor(clock: Clock, { perSecond, burst }: { perSecond: number; burst: number }) {
    this.clock = clock;
    this.perSecond = perSecond;
    this.burst = burst;
    this.tokens = burst;
    this.filledMs = clock.monotonic();
  }

  /** Resolves when a token is available, or immediately when the signal aborts. */
  async take(signal?: AbortSignal): Promise<void> {
    const delayMs = this.reserve();
    if (delayMs > 0) await sleep(this.clock, delayMs, signal);
  }

  /** Takes a token, and returns the milliseconds until it may be used. */
  reserve(): number {
    const now = this.clock.monotonic();
    this.tokens = Math.min(
      this.burst,
      this.tokens + ((now - this.filledMs) / 1000) * this.perSecond,
    );
    this.filledMs = now;
    this.tokens--;
    return Math.max(0, (-this.tokens / this.perSecond) * 1000);
  }
}
