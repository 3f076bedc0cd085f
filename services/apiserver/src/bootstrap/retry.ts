import { type Clock, type Logger, sleep } from "@flotilla/base";

const RETRY_MS = 1_000;

/**
 * Retries `fn` until it succeeds, so that a brief etcd outage doesn't leave the server permanently
 * unready.
 * @throws The error of the last attempt, if the signal has aborted.
 */
export async function retryUntilSuccess(
  deps: { clock: Clock; log: Logger },
  signal: AbortSignal,
  fn: () => Promise<void>,
): Promise<void> {
  for (;;) {
    try {
      return await fn();
    } catch (error) {
      if (signal.aborted) throw error;
      deps.log.warn("bootstrap step failed, retrying", { error: (error as Error).message });
      await sleep(deps.clock, RETRY_MS, signal);
    }
  }
}
