import { type Clock, sleep } from "./clock.ts";

export interface RetryOptions {
  /** No attempt starts later than this after the first one. A running attempt is not interrupted. */
  timeout_ms: number;
  /** The delay between two attempts. */
  interval_ms: number;
  /** Whether an error is worth a retry. By default, every error is. */
  isRetriable?: (error: unknown) => boolean;
}

/**
 * Calls `work` until it succeeds, like client-go's retry.OnError. Its argument counts the attempts, starting at 0.
 * @throws the first error that isn't retriable, or the last error when the time is up
 */
export async function retry<T>(clock: Clock, options: RetryOptions, work: (attempt: number) => Promise<T>): Promise<T> {
  const { timeout_ms, interval_ms, isRetriable = () => true } = options;
  const deadline_ms = clock.monotonic() + timeout_ms;
  for (let attempt = 0; ; attempt++) {
    try {
      return await work(attempt);
    } catch (error) {
      if (clock.monotonic() + interval_ms > deadline_ms || !isRetriable(error)) throw error;
    }
    await sleep(clock, interval_ms);
  }
}
