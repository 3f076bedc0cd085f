/**
 * Provides the time. Everything that waits or reads the time takes a Clock, so that the same
 * component can run in real time and in the simulator's virtual time. The real clock is
 * `@flotilla/process/system-clock.ts`, and the simulated one is `@flotilla/testing/sim/clock.ts`.
 */
export interface Clock {
  /**
   * True for the clock of a simulation, in which computing takes no time and nothing may wait for
   * the real event loop.
   */
  readonly isSimulated?: boolean;
  /** Returns wall-clock time in milliseconds since the Unix epoch. May jump. */
  now(): number;
  /** Returns monotonic time in milliseconds from an arbitrary origin; never goes back. */
  monotonic(): number;
  /** Calls `fn` once after `delayMs`; the returned timer can be cancelled. */
  setTimeout(fn: () => void, delayMs: number): Timer;
  /** Calls `fn` every `periodMs` until cancelled. */
  setInterval(fn: () => void, periodMs: number): Timer;
}

export interface Timer {
  cancel(): void;
}

/** Resolves after `delayMs`, or as soon as one of the signals aborts. Never rejects. */
export function sleep(
  clock: Clock,
  delayMs: number,
  ...signals: readonly (AbortSignal | undefined)[]
): Promise<void> {
  return new Promise((resolve) => {
    if (signals.some((signal) => signal?.aborted)) return resolve();
    const done = () => {
      timer.cancel();
      for (const signal of signals) signal?.removeEventListener("abort", done);
      resolve();
    };
    const timer = clock.setTimeout(done, delayMs);
    for (const signal of signals) signal?.addEventListener("abort", done, { once: true });
  });
}

/**
 * Caches the last formatted second, because thousands of objects may be written within one second.
 */
let formatted = { second: Number.NaN, text: "" };

/**
 * Formats a time as RFC 3339 in UTC with whole seconds, as metav1.Time is written
 * ("2006-01-02T15:04:05Z").
 */
export function rfc3339(epochMs: number): string {
  const second = Math.floor(epochMs / 1000);
  if (second !== formatted.second) {
    formatted = { second, text: `${new Date(epochMs).toISOString().slice(0, 19)}Z` };
  }
  return formatted.text;
}

/** Formats a time as RFC 3339 in UTC with microseconds, as metav1.MicroTime is written. */
export function rfc3339Micro(epochMs: number): string {
  const wholeMs = Math.floor(epochMs);
  // Rounded, because a number of this size has only about a quarter of a microsecond of precision.
  const micros = String(Math.min(999, Math.round((epochMs - wholeMs) * 1000))).padStart(3, "0");
  return `${new Date(wholeMs).toISOString().slice(0, 23)}${micros}Z`;
}

const RFC_3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

/**
 * Returns milliseconds since the epoch, or NaN if the text isn't an RFC 3339 timestamp. Date.parse
 * also accepts other formats, and interprets some of them in the local time zone.
 */
export const parseRfc3339 = (text: string): number =>
  RFC_3339.test(text) ? Date.parse(text) : Number.NaN;
