import { type Clock, errorMessage, sleep } from "@flotilla/base";
import type { Sample } from "../measure/samples.ts";
import type { Attempt } from "./attempt.ts";
import { CheckError, OperationError } from "./output.ts";

export interface RepeatOptions {
  periodMs: number;
  timeoutMs: number;
  /**
   * When its signal aborts, the next attempt begins at once, and the following ones with this
   * period.
   */
  speedUp?: { signal: AbortSignal; periodMs: number };
  /**
   * Whether a running attempt is canceled at the end. Otherwise it is awaited, as a write must be.
   */
  cancelAtEnd?: boolean;
  /** Called when an attempt begins. */
  onStart?: (startMs: number) => void;
}

/**
 * Repeats an attempt until `signal` aborts, one at a time. The next one begins `periodMs` after the
 * one before began, or at once if that took longer.
 */
export async function repeat(
  clock: Clock,
  attempt: Attempt,
  { periodMs, timeoutMs, speedUp, cancelAtEnd, onStart }: RepeatOptions,
  record: (sample: Sample) => void,
  signal: AbortSignal,
): Promise<void> {
  const normalPace = {
    periodMs,
    wake: speedUp ? AbortSignal.any([signal, speedUp.signal]) : signal,
  };
  while (!signal.aborted) {
    const pace = speedUp?.signal.aborted
      ? { periodMs: speedUp.periodMs, wake: signal }
      : normalPace;
    const startMs = clock.monotonic();
    onStart?.(startMs);
    const result = await tryOnce(clock, attempt, timeoutMs, cancelAtEnd ? signal : undefined);
    const endMs = clock.monotonic();
    if (signal.aborted) return; // it may have failed only because the run is over
    record({
      startMs,
      endMs,
      ...result,
      ...(attempt.operation && { operation: attempt.operation }),
    });
    await sleep(
      clock,
      Math.max(result.error === undefined ? 0 : 1, startMs + pace.periodMs - endMs),
      pace.wake,
    );
  }
}

/** Makes one attempt. It has failed if it rejects, and also if it succeeds after its timeout. */
export async function tryOnce(
  clock: Clock,
  attempt: Attempt,
  timeoutMs: number,
  cancel?: AbortSignal,
): Promise<Pick<Sample, "error" | "output">> {
  const limit = new AbortController();
  const abort = () => limit.abort();
  const timer = clock.setTimeout(abort, timeoutMs);
  cancel?.addEventListener("abort", abort);
  const timedOut = `no response within ${timeoutMs} ms`;
  try {
    await attempt(limit.signal);
    return { error: limit.signal.aborted ? timedOut : undefined };
  } catch (error) {
    const reason =
      limit.signal.aborted && !(error instanceof OperationError)
        ? timedOut
        : errorMessage(error) || String(error);
    return error instanceof CheckError && error.output
      ? { error: reason, output: error.output }
      : { error: reason };
  } finally {
    timer.cancel();
    cancel?.removeEventListener("abort", abort);
  }
}
