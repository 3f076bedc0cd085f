import type { Clock, Timer } from "@flotilla/base";

interface Entry {
  atMs: number;
  order: number;
  fn: () => void;
  periodMs?: number;
  cancelled: boolean;
}

/**
 * A clock with virtual time, which only passes when `advance` is called. Timers of the same moment
 * fire in the order in which they were set, so every run is the same.
 */
export class FakeClock implements Clock {
  private currentMs = 0;
  private order = 0;
  private readonly entries = new Set<Entry>();
  private readonly epochMs: number;

  constructor(epochMs = Date.UTC(2025, 0, 1)) {
    this.epochMs = epochMs;
  }

  now(): number {
    return this.epochMs + this.currentMs;
  }

  monotonic(): number {
    return this.currentMs;
  }

  setTimeout(fn: () => void, delayMs: number): Timer {
    return this.add({
      atMs: this.currentMs + Math.max(0, delayMs),
      order: this.order++,
      fn,
      cancelled: false,
    });
  }

  setInterval(fn: () => void, periodMs: number): Timer {
    return this.add({
      atMs: this.currentMs + periodMs,
      order: this.order++,
      fn,
      periodMs,
      cancelled: false,
    });
  }

  /** Returns the milliseconds until the next timer, or undefined if none is set. */
  nextTimerMs(): number | undefined {
    const next = this.next();
    return next && next.atMs - this.currentMs;
  }

  /**
   * Advances the clock by `deltaMs` and fires all due timers in order. Microtasks don't run in
   * between.
   */
  advance(deltaMs: number): void {
    const end = this.currentMs + deltaMs;
    for (let next = this.next(); next && next.atMs <= end; next = this.next()) this.fire(next);
    this.currentMs = end;
  }

  /** Works like `advance`, but flushes microtasks after each timer. */
  async advanceAsync(deltaMs: number): Promise<void> {
    const end = this.currentMs + deltaMs;
    await flushMicrotasks();
    for (let next = this.next(); next && next.atMs <= end; next = this.next()) {
      this.fire(next);
      await flushMicrotasks();
    }
    this.currentMs = end;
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
      if (!best || e.atMs < best.atMs || (e.atMs === best.atMs && e.order < best.order)) best = e;
    }
    return best;
  }

  private fire(entry: Entry): void {
    this.currentMs = Math.max(this.currentMs, entry.atMs);
    if (entry.periodMs === undefined) {
      this.entries.delete(entry);
    } else {
      entry.atMs += entry.periodMs;
      entry.order = this.order++;
    }
    entry.fn();
  }
}

async function flushMicrotasks(): Promise<void> {
  for (let i = 0; i < 20; i++) await Promise.resolve();
}
