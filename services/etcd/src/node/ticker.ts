import type { Clock, Timer } from "@flotilla/base";

/**
 * Drives Raft's ticks from the clock. While there is a leader, ticks are batched, so that a member
 * wakes up less often.
 */
export class Ticker {
  readonly tickMs: number;
  private readonly clock: Clock;
  private readonly batchTicks: number;
  private timer: Timer | undefined;
  private lastMs: number;
  /** How long the current timer should take. */
  private waitMs = 0;
  /** How much more time has passed than the ticks stand for. */
  private lagMs = 0;

  /**
   * Creates a ticker that counts ticks from the current time.
   * @param tickMs the duration of one tick
   * @param batchTicks how many ticks are batched while there is a leader
   */
  constructor(clock: Clock, tickMs: number, batchTicks: number) {
    this.clock = clock;
    this.tickMs = tickMs;
    this.batchTicks = batchTicks;
    this.lastMs = clock.monotonic();
  }

  /**
   * Starts ticking.
   * @param tick called with the number of ticks that have passed, and with their time
   */
  start(
    node: { readonly leaderless: boolean },
    tick: (ticks: number, passedMs: number) => void,
  ): void {
    const ticks = node.leaderless ? 1 : this.batchTicks;
    const passedMs = ticks * this.tickMs;
    this.waitMs = passedMs;
    this.timer = this.clock.setTimeout(() => {
      const nowMs = this.clock.monotonic();
      this.lagMs += nowMs - this.lastMs - passedMs;
      this.lastMs = nowMs;
      this.start(node, tick);
      tick(ticks, passedMs);
    }, passedMs);
  }

  stop(): void {
    this.timer?.cancel();
  }

  /**
   * Returns whether ticks were missed since this last returned true, because the process was paused
   * or so busy that many timers fired slightly late.
   */
  wasLate(): boolean {
    const overdueMs = Math.max(0, this.clock.monotonic() - this.lastMs - this.waitMs);
    if (this.lagMs + overdueMs <= this.tickMs / 2) return false;
    // The current timer will count its delay again.
    this.lagMs = -overdueMs;
    return true;
  }
}
