import type { Clock, Timer } from "@flotilla/base";

interface Entry {
  at_ms: number;
  order: number;
  fn: () => void;
  period_ms?: number;
  cancelled: boolean;
}

/**
 * A clock with virtual time, which only passes when `advance` is called. Timers of the same moment fire in the order in which
 * they were set, so every run is the same.
 */
export class FakeClock implements Clock {
  private current_ms = 0;
  private order = 0;
  private readonly entries = new Set<Entry>();
  private readonly epoch_ms: number;

  constructor(epoch_ms = Date.UTC(2025, 0, 1)) {
    this.epoch_ms = epoch_ms;
  }

  now(): number {
    return this.epoch_ms + this.current_ms;
  }

  monotonic(): number {
    return this.current_ms;
  }

  setTimeout(fn: () => void, delay_ms: number): Timer {
    return this.add({ at_ms: this.current_ms + Math.max(0, delay_ms), order: this.order++, fn, cancelled: false });
  }

  setInterval(fn: () => void, period_ms: number): Timer {
    return this.add({ at_ms: this.current_ms + period_ms, order: this.order++, fn, period_ms, cancelled: false });
  }

  /** Returns the milliseconds until the next timer, or undefined if none is set. */
  nextTimer_ms(): number | undefined {
    const next = this.next();
    return next && next.at_ms - this.current_ms;
  }

  /** Advances the clock by `delta_ms` and fires all due timers in order. Microtasks don't run in between. */
  advance(delta_ms: number): void {
    const end = this.current_ms + delta_ms;
    for (let next = this.next(); next && next.at_ms <= end; next = this.next()) this.fire(next);
    this.current_ms = end;
  }

  /** Like `advance`, but flushes microtasks after each timer. */
  async advanceAsync(delta_ms: number): Promise<void> {
    const end = this.current_ms + delta_ms;
    await flushMicrotasks();
    for (let next = this.next(); next && next.at_ms <= end; next = this.next()) {
      this.fire(next);
      await flushMicrotasks();
    }
    this.current_ms = end;
    await flushMicrotasks();
  }

  private add(entry: Entry): Timer {
    this.entries.add(entry);
    return {
      cancel: () => {
        entry.cancelled = true;
        this.entries.delete(entry);
      },
    };
  }

  private next(): Entry | undefined {
    let best: Entry | undefined;
    for (const e of this.entries) {
      if (!best || e.at_ms < best.at_ms || (e.at_ms === best.at_ms && e.order < best.order)) best = e;
    }
    return best;
  }

  private fire(entry: Entry): void {
    this.current_ms = Math.max(this.current_ms, entry.at_ms);
    if (entry.period_ms === undefined) this.entries.delete(entry);
    else {
      entry.at_ms += entry.period_ms;
      entry.order = this.order++;
    }
    entry.fn();
  }
}

async function flushMicrotasks(): Promise<void> {
  for (let i = 0; i < 20; i++) await Promise.resolve();
}
