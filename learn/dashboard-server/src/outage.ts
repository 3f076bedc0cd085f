/**
 * An attempt without an answer is in vain after this time, or after twice the time of the slowest of the last writes, so that a
 * busy machine isn't taken for a failure.
 */
const PATIENCE_MS = 100;
const LAST_WRITES = 20;

interface Attempt {
  begun: number;
  hasFailed: boolean;
}

/**
 * Decides from attempts to write when writes stood still. Attempts overlap, since one that hangs says nothing about the next.
 * A standstill lasts from the beginning of the first attempt in vain to the end of the next one that succeeds.
 */
export class Standstill {
  private readonly attempts = new Set<Attempt>();
  private readonly report: (ok: boolean, at: number) => void;
  private durations_ms: number[] = [];
  /** When the present standstill began. */
  since: number | undefined;

  constructor(report: (ok: boolean, at: number) => void) {
    this.report = report;
  }

  begin(now: number): { done(now: number): void; failed(): void } {
    const attempt: Attempt = { begun: now, hasFailed: false };
    this.attempts.add(attempt);
    return {
      done: (at) => this.succeeded(attempt, at),
      failed: () => {
        attempt.hasFailed = true;
      },
    };
  }

  /** Notices that writes stand still. */
  look(now: number): void {
    // Before the first success, the cluster may just be starting.
    if (this.since !== undefined || this.durations_ms.length === 0) return;
    const patience_ms = Math.max(PATIENCE_MS, 2 * Math.max(...this.durations_ms));
    const vain = [...this.attempts].find(({ begun, hasFailed }) => hasFailed || now - begun > patience_ms);
    if (!vain) return;
    this.since = vain.begun;
    this.report(false, vain.begun);
  }

  /** Ends the observation. What happens until the next attempt isn't known. */
  forget(): void {
    this.attempts.clear();
    this.durations_ms = [];
    this.since = undefined;
  }

  private succeeded({ begun }: Attempt, now: number): void {
    this.look(now);
    // Earlier attempts may hang in a server that is frozen. They no longer matter.
    this.attempts.clear();
    if (this.since !== undefined) this.report(true, now);
    else this.durations_ms = [...this.durations_ms.slice(1 - LAST_WRITES), now - begun];
    this.since = undefined;
  }
}
