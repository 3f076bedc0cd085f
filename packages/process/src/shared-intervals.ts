import { assert, type Timer } from "@flotilla/base";

/** Intervals of whole seconds are aligned to this grid. */
export const GRID_MS = 1_000;

interface Interval {
  readonly run: () => void;
  readonly periodMs: number;
  dueMs: number;
}

/** The timer functions that `SharedIntervals` depends on. */
export interface TimerDeps {
  /** Returns the time since the start of the process in milliseconds. */
  nowMs(): number;
  setTimeout(run: () => void, delayMs: number): Timer;
}

/**
 * Coalesces periodic timers, so that an idle process wakes up at most once per second. Separate
 * timers would each cause a wakeup, which costs more than most of the work itself. The first period
 * is up to two seconds shorter than the others.
 *
 * Invariant: `timer` fires at or before the earliest `dueMs`.
 */
export class SharedIntervals {
  private readonly intervals = new Set<Interval>();
  private timer: { readonly dueMs: number; cancel(): void } | undefined;
  private readonly deps: TimerDeps;

  constructor(deps: TimerDeps) {
    this.deps = deps;
  }

  /**
   * Calls `run` once per period, until the returned timer is canceled.
   * @param periodMs a multiple of `GRID_MS`
   */
  add(run: () => void, periodMs: number): Timer {
    assert(
      periodMs > 0 && periodMs % GRID_MS === 0,
      `a period of whole seconds, not of ${periodMs} ms`,
    );
    const interval = { run, periodMs, dueMs: this.lastGridMs(periodMs) + periodMs };
    this.intervals.add(interval);
    this.wakeAt(interval.dueMs);
    return {
      cancel: () => {
        this.intervals.delete(interval);
        if (this.intervals.size === 0) this.stop();
      },
    };
  }

  /**
   * Returns the most recent grid point for this period. All periods with an even number of seconds
   * fire in the same second.
   */
  private lastGridMs(periodMs: number): number {
    const gridMs = periodMs % (2 * GRID_MS) === 0 ? 2 * GRID_MS : GRID_MS;
    return Math.floor(this.deps.nowMs() / gridMs) * gridMs;
  }

  private wakeAt(dueMs: number): void {
    if (this.timer && this.timer.dueMs <= dueMs) return;
    this.stop();
    const timer = this.deps.setTimeout(
      () => this.runDue(),
      Math.max(0, Math.ceil(dueMs - this.deps.nowMs())),
    );
    this.timer = { dueMs, cancel: () => timer.cancel() };
  }

  private stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private runDue(): void {
    this.timer = undefined;
    const nowMs = this.deps.nowMs();
    const due = [...this.intervals].filter((interval) => interval.dueMs <= nowMs);
    try {
      for (const interval of due) {
        if (!this.intervals.has(interval)) continue; // canceled by one that ran before it
        // If the process was paused, missed ticks are coalesced into one.
        interval.dueMs =
          Math.max(interval.dueMs, this.lastGridMs(interval.periodMs)) + interval.periodMs;
        interval.run();
      }
    } finally {
      // If one of them has thrown an error, the rest is still due and runs at once.
      let nextMs = Number.POSITIVE_INFINITY;
      for (const { dueMs } of this.intervals) nextMs = Math.min(nextMs, dueMs);
      if (this.intervals.size > 0) this.wakeAt(nextMs);
    }
  }
}
