import { assert, type Timer } from "@flotilla/base";

/** Intervals of whole seconds are aligned to this grid. */
export const GRID_MS = 1_000;

interface Interval {
  readonly run: () => void;
  readonly period_ms: number;
  due_ms: number;
}

/** The timer functions that `SharedIntervals` depends on. */
export interface TimerDeps {
  /** Returns the time since the start of the process in milliseconds. */
  now_ms(): number;
  setTimeout(run: () => void, delay_ms: number): Timer;
}

/**
 * Coalesces periodic timers, so that an idle process wakes up at most once per second. Separate timers would each cause a wakeup, which
 * costs more than most of the work itself. The first period is up to two seconds shorter than the others.
 *
 * Invariant: `timer` fires at or before the earliest `due_ms`.
 */
export class SharedIntervals {
  private readonly intervals = new Set<Interval>();
  private timer: { readonly due_ms: number; cancel(): void } | undefined;
  private readonly deps: TimerDeps;

  constructor(deps: TimerDeps) {
    this.deps = deps;
  }

  /** @param period_ms a multiple of `GRID_MS` */
  add(run: () => void, period_ms: number): Timer {
    assert(period_ms > 0 && period_ms % GRID_MS === 0, `a period of whole seconds, not of ${period_ms} ms`);
    const interval = { run, period_ms, due_ms: this.lastGrid_ms(period_ms) + period_ms };
    this.intervals.add(interval);
    this.wakeAt(interval.due_ms);
    return {
      cancel: () => {
        this.intervals.delete(interval);
        if (this.intervals.size === 0) this.stop();
      },
    };
  }

  /** Returns the most recent grid point for this period. All periods with an even number of seconds fire in the same second. */
  private lastGrid_ms(period_ms: number): number {
    const grid_ms = period_ms % (2 * GRID_MS) === 0 ? 2 * GRID_MS : GRID_MS;
    return Math.floor(this.deps.now_ms() / grid_ms) * grid_ms;
  }

  private wakeAt(due_ms: number): void {
    if (this.timer && this.timer.due_ms <= due_ms) return;
    this.stop();
    const timer = this.deps.setTimeout(() => this.runDue(), Math.max(0, Math.ceil(due_ms - this.deps.now_ms())));
    this.timer = { due_ms, cancel: () => timer.cancel() };
  }

  private stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private runDue(): void {
    this.timer = undefined;
    const now_ms = this.deps.now_ms();
    const due = [...this.intervals].filter((interval) => interval.due_ms <= now_ms);
    try {
      for (const interval of due) {
        if (!this.intervals.has(interval)) continue; // canceled by one that ran before it
        // If the process was paused, missed ticks are coalesced into one.
        interval.due_ms = Math.max(interval.due_ms, this.lastGrid_ms(interval.period_ms)) + interval.period_ms;
        interval.run();
      }
    } finally {
      // If one of them has thrown an error, the rest is still due and runs at once.
      let next_ms = Number.POSITIVE_INFINITY;
      for (const { due_ms } of this.intervals) next_ms = Math.min(next_ms, due_ms);
      if (this.intervals.size > 0) this.wakeAt(next_ms);
    }
  }
}
