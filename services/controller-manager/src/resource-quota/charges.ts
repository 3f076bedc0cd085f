import type { Clock } from "@flotilla/base";

/** An object that admission has charged to a quota is stored and in our caches after this time. */
const PROPAGATION_MS = 1_000;
/** If a namespace changes constantly, its objects are counted after this time anyway. */
const MAX_WAIT_MS = 5_000;

/**
 * Remembers when admission has last charged each quota, so that a quota isn't lowered before the
 * caches show the new objects.
 */
export class Charges {
  private readonly clock: Clock;
  private readonly chargedMs = new Map<string, number>();
  /** When a quota began to wait. */
  private readonly waitingMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  add(key: string): void {
    this.chargedMs.set(key, this.clock.monotonic());
  }

  forget(key: string): void {
    this.chargedMs.delete(key);
    this.waitingMs.delete(key);
  }

  /**
   * Returns the milliseconds to wait until recently charged objects can be counted, or 0 if no wait
   * is needed.
   */
  remainingWaitMs(key: string): number {
    const nowMs = this.clock.monotonic();
    const chargedMs = this.chargedMs.get(key);
    if (chargedMs === undefined || nowMs - chargedMs >= PROPAGATION_MS) return 0;
    const sinceMs = this.waitingMs.get(key) ?? nowMs;
    this.waitingMs.set(key, sinceMs);
    return nowMs - sinceMs >= MAX_WAIT_MS ? 0 : chargedMs + PROPAGATION_MS - nowMs;
  }

  /**
   * Forgets how long a quota has been waiting. Must be called when a quota's objects were counted.
   */
  counted(key: string): void {
    this.waitingMs.delete(key);
  }
}
