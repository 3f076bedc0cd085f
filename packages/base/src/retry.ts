import { type Clock, sleep } from "./clock.ts";

export interface RetryOptions {
  /**
   * No attempt starts later than this after the first one. A running attempt is not interrupted.
   */
  timeoutMs: number;
  /** The delay between two attempts. */
  intervalMs: number;
  /** Whether an error is worth a retry. By default, every error is. */
  isRetriable?: (error: unknown) => boolean;
}

/**
 * Calls `work` until it succeeds, like client-go's retry.OnError. Its argument counts the attempts,
 * starting at 0.
 * @throws the first error that isn't retriable, or the last error when the time is up
 */
export async function retry<T>(
  clock: Clock,
  options: RetryOptions,
  work: (attempt: number) => Promise<T>,
): Promise<T> {
  const { timeoutMs, intervalMs, isRetriable = () => true } = options;
  const deadlineMs = clock.monotonic() + timeoutMs;
  for (let attempt = 0; ; attempt++) {
    try {
      return await work(attempt);
    } catch (error) {
      if (clock.monotonic() + intervalMs > deadlineMs || !isRetriable(error)) throw error;
    }
    await sleep(clock, intervalMs);
  }
}
