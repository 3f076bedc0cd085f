import type { Clock } from "@flotilla/base";

/** An object that admission has charged to a quota is stored and in our caches after this time. */
const PROPAGATION_MS = 1_000;
/** If a namespace changes constantly, its objects are counted after this time anyway. */
const WAIT_MS_MAX = 5_000;

/** Remembers when admission has last charged each quota, so that a quota isn't lowered before the caches show the new objects. */
export class Charges {
  private readonly clock: Clock;
  private readonly charged_ms = new Map<string, number>();
  /** When a quota began to wait. */
  private readonly waiting_ms = new Map<string, number>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  add(key: string): void {
    this.charged_ms.set(key, this.clock.monotonic());
  }

  forget(key: string): void {
    this.charged_ms.delete(key);
    this.waiting_ms.delete(key);
  }

  /** Returns the milliseconds to wait until recently charged objects can be counted, or 0 if no wait is needed. */
  remainingWait_ms(key: string): number {
    const now_ms = this.clock.monotonic();
    const charged_ms = this.charged_ms.get(key);
    if (charged_ms === undefined || now_ms - charged_ms >= PROPAGATION_MS) return 0;
    const since_ms = this.waiting_ms.get(key) ?? now_ms;
    this.waiting_ms.set(key, since_ms);
    return now_ms - since_ms >= WAIT_MS_MAX ? 0 : charged_ms + PROPAGATION_MS - now_ms;
  }

  /** Must be called when a quota's objects were counted. */
  counted(key: string): void {
    this.waiting_ms.delete(key);
  }
}
