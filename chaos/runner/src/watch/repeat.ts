import { type Clock, errorMessage, sleep } from "@flotilla/base";
import type { Sample } from "../measure/samples.ts";
import type { Attempt } from "./attempt.ts";
import { CheckError, OperationError } from "./output.ts";

export interface RepeatOptions {
  period_ms: number;
  timeout_ms: number;
  /** When its signal aborts, the next attempt begins at once, and the following ones with this period. */
  speedUp?: { signal: AbortSignal; period_ms: number };
  /** Whether a running attempt is canceled at the end. Otherwise it is awaited, as a write must be. */
  cancelAtEnd?: boolean;
  /** Called when an attempt begins. */
  onStart?: (start_ms: number) => void;
}

/**
 * Repeats an attempt until `signal` aborts, one at a time. The next one begins `period_ms` after the one before began, or at once
 * if that took longer.
 */
export async function repeat(
  clock: Clock,
  attempt: Attempt,
  { period_ms, timeout_ms, speedUp, cancelAtEnd, onStart }: RepeatOptions,
  record: (sample: Sample) => void,
  signal: AbortSignal,
): Promise<void> {
  const normalPace = { period_ms, wake: speedUp ? AbortSignal.any([signal, speedUp.signal]) : signal };
  while (!signal.aborted) {
    const pace = speedUp?.signal.aborted ? { period_ms: speedUp.period_ms, wake: signal } : normalPace;
    const start_ms = clock.monotonic();
    onStart?.(start_ms);
    const result = await tryOnce(clock, attempt, timeout_ms, cancelAtEnd ? signal : undefined);
    const end_ms = clock.monotonic();
    if (signal.aborted) return; // it may have failed only because the run is over
    record({ start_ms, end_ms, ...result, ...(attempt.operation && { operation: attempt.operation }) });
    await sleep(clock, Math.max(result.error === undefined ? 0 : 1, start_ms + pace.period_ms - end_ms), pace.wake);
  }
}

/** Makes one attempt. It has failed if it rejects, and also if it succeeds after its timeout. */
export async function tryOnce(
  clock: Clock,
  attempt: Attempt,
  timeout_ms: number,
  cancel?: AbortSignal,
): Promise<Pick<Sample, "error" | "output">> {
  const limit = new AbortController();
  const abort = () => limit.abort();
  const timer = clock.setTimeout(abort, timeout_ms);
  cancel?.addEventListener("abort", abort);
  const timedOut = `no response within ${timeout_ms} ms`;
  try {
    await attempt(limit.signal);
    return { error: limit.signal.aborted ? timedOut : undefined };
  } catch (error) {
    const reason = limit.signal.aborted && !(error instanceof OperationError) ? timedOut : errorMessage(error) || String(error);
    return error instanceof CheckError && error.output ? { error: reason, output: error.output } : { error: reason };
  } finally {
    timer.cancel();
    cancel?.removeEventListener("abort", abort);
  }
}
