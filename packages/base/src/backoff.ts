import { jitter, type Random } from "./random.ts";

export interface BackoffOptions {
  initialMs: number;
  maxMs: number;
  factor?: number; // default 2
  jitter?: number; // default 0, no jitter
}

/** Per-key exponential backoff, capped at `maxMs`. `reset` returns a key to the initial delay. */
export class Backoff<K = string> {
  private readonly options: BackoffOptions;
  private readonly random: Random;
  private readonly steps = new Map<K, number>();

  constructor(options: BackoffOptions, random: Random) {
    this.options = options;
    this.random = random;
  }

  /**
   * Returns the delay before the next attempt in milliseconds. Each call counts as one more
   * failure.
   */
  next(key: K): number {
    const step = this.steps.get(key) ?? 0;
    this.steps.set(key, step + 1);
    const { initialMs, maxMs, factor = 2, jitter: amount = 0 } = this.options;
    return jitter(this.random, Math.min(initialMs * factor ** step, maxMs), amount);
  }

  failures(key: K): number {
    return this.steps.get(key) ?? 0;
  }

  reset(key: K): void {
    this.steps.delete(key);
  }
}
