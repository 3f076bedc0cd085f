import { type Clock, type Logger, sleep } from "@flotilla/base";

const RETRY_MS = 1_000;

/**
 * Repeats `work` until it succeeds, so that a short failure of the store doesn't leave the server unready for ever.
 * @throws The error of the last attempt, if the signal has aborted.
 */
export async function retryUntilSuccess(
  deps: { clock: Clock; log: Logger },
  signal: AbortSignal,
  work: () => Promise<void>,
): Promise<void> {
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (signal.aborted) throw error;
      deps.log.warn("bootstrap step failed, retrying", { error: (error as Error).message });
      await sleep(deps.clock, RETRY_MS, signal);
    }
  }
}
