/** CrashLoopBackOff delays: 10 s at first, doubling up to 5 minutes. The backoff resets after twice the maximum. */
export const BACKOFF_INITIAL_MS = 10_000;
export const BACKOFF_MAX_MS = 300_000;

interface Entry {
  delay_ms: number;
  updated_ms: number;
}

/**
 * Keeps a growing delay for each key, as client-go's flowcontrol.Backoff does. The first failure has no delay. After each later
 * one, the delay is counted from the time of the failure.
 */
export class KeyedBackoff {
  private readonly entries = new Map<string, Entry>();
  private readonly initial_ms: number;
  private readonly max_ms: number;

  constructor(initial_ms = BACKOFF_INITIAL_MS, max_ms = BACKOFF_MAX_MS) {
    this.initial_ms = Math.min(initial_ms, max_ms);
    this.max_ms = max_ms;
  }

  /** Returns how long to wait after an event at `event_ms`, in milliseconds. */
  remaining_ms(key: string, event_ms: number, now_ms: number): number {
    const entry = this.entry(key, event_ms);
    return entry ? Math.max(0, event_ms + entry.delay_ms - now_ms) : 0;
  }

  delay_ms(key: string): number {
    return this.entries.get(key)?.delay_ms ?? 0;
  }

  /** Counts an attempt, so that the next delay is longer. */
  next(key: string, event_ms: number): void {
    const entry = this.entry(key, event_ms);
    const delay_ms = entry ? Math.min(entry.delay_ms * 2, this.max_ms) : this.initial_ms;
    this.entries.set(key, { delay_ms, updated_ms: event_ms });
  }

  forget(prefix: string): void {
    for (const key of this.entries.keys()) if (key.startsWith(prefix)) this.entries.delete(key);
  }

  private entry(key: string, event_ms: number): Entry | undefined {
    const entry = this.entries.get(key);
    if (entry && event_ms - entry.updated_ms > 2 * this.max_ms) {
      this.entries.delete(key);
      return undefined;
    }
    return entry;
  }
}
