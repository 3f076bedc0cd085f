/**
 * CrashLoopBackOff delays: 10 s at first, doubling up to 5 minutes. The backoff resets after twice
 * the maximum.
 */
export const BACKOFF_INITIAL_MS = 10_000;
export const MAX_BACKOFF_MS = 300_000;

interface Entry {
  delayMs: number;
  updatedMs: number;
}

/**
 * Keeps a growing delay for each key, as client-go's flowcontrol.Backoff does. The first failure
 * has no delay. After each later one, the delay is counted from the time of the failure.
 */
export class KeyedBackoff {
  private readonly entries = new Map<string, Entry>();
  private readonly initialMs: number;
  private readonly maxMs: number;

  constructor(initialMs = BACKOFF_INITIAL_MS, maxMs = MAX_BACKOFF_MS) {
    this.initialMs = Math.min(initialMs, maxMs);
    this.maxMs = maxMs;
  }

  /** Returns how long to wait after an event at `eventMs`, in milliseconds. */
  remainingMs(key: string, eventMs: number, nowMs: number): number {
    const entry = this.entry(key, eventMs);
    return entry ? Math.max(0, eventMs + entry.delayMs - nowMs) : 0;
  }

  delayMs(key: string): number {
    return this.entries.get(key)?.delayMs ?? 0;
  }

  /** Counts an attempt, so that the next delay is longer. */
  next(key: string, eventMs: number): void {
    const entry = this.entry(key, eventMs);
    const delayMs = entry ? Math.min(entry.delayMs * 2, this.maxMs) : this.initialMs;
    this.entries.set(key, { delayMs, updatedMs: eventMs });
  }

  forget(prefix: string): void {
    for (const key of this.entries.keys()) if (key.startsWith(prefix)) this.entries.delete(key);
  }

  private entry(key: string, eventMs: number): Entry | undefined {
    const entry = this.entries.get(key);
    if (entry && eventMs - entry.updatedMs > 2 * this.maxMs) {
      this.entries.delete(key);
      return undefined;
    }
    return entry;
  }
}
