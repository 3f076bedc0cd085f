/**
 * A pending attempt counts as failed after this time, or after twice the latency of the slowest
 * recent write if that is longer, so that a busy host isn't mistaken for an outage.
 */
const MIN_TIMEOUT_MS = 100;
const LAST_WRITES = 20;

interface Attempt {
  startMs: number;
  hasFailed: boolean;
}

/**
 * Detects write outages from probe attempts. Attempts overlap, since one that hangs says nothing
 * about the next. An outage lasts from the start of the first failed attempt to the end of the next
 * successful one.
 */
export class OutageDetector {
  private readonly attempts = new Set<Attempt>();
  private readonly report: (change: { ok: boolean; at: number }) => void;
  private durationsMs: number[] = [];
  /** When the current outage began. */
  since: number | undefined;

  constructor(report: (change: { ok: boolean; at: number }) => void) {
    this.report = report;
  }

  begin(now: number): { done(now: number): void; failed(): void } {
    const attempt: Attempt = { startMs: now, hasFailed: false };
    this.attempts.add(attempt);
    return {
      done: (at) => this.succeeded(attempt, at),
      failed: () => {
        attempt.hasFailed = true;
      },
    };
  }

  /** Checks whether an outage has started. */
  check(now: number): void {
    // Before the first success, the cluster may just be starting.
    if (this.since !== undefined || this.durationsMs.length === 0) return;
    const timeoutMs = Math.max(MIN_TIMEOUT_MS, 2 * Math.max(...this.durationsMs));
    const failed = [...this.attempts].find(
      ({ startMs, hasFailed }) => hasFailed || now - startMs > timeoutMs,
    );
    if (!failed) return;
    this.since = failed.startMs;
    this.report({ ok: false, at: failed.startMs });
  }

  /** Resets the detector. Nothing is known about the time until the next attempt. */
  reset(): void {
    this.attempts.clear();
    this.durationsMs = [];
    this.since = undefined;
  }

  private succeeded({ startMs }: Attempt, now: number): void {
    this.check(now);
    // Earlier attempts may be stuck in a paused server, and no longer matter.
    this.attempts.clear();
    if (this.since !== undefined) {
      this.report({ ok: true, at: now });
    } else {
      this.durationsMs = [...this.durationsMs.slice(1 - LAST_WRITES), now - startMs];
    }
    this.since = undefined;
  }
}
