import { type Clock, sleep } from "@flotilla/base";
import { TransientError } from "./errors.ts";

const FIRST_WAIT_MS = 250;
/**
 * The maximum delay between attempts. If Retry-After is longer, the error is rethrown, since the
 * caller has its own backoff.
 */
const MAX_WAIT_MS = 10_000;

/**
 * Retries on TransientError with exponential backoff.
 * @throws the last error after `tries` failures
 * @param work calls `progressed` if it made progress, which resets the failure count
 */
export async function retrying<T>(
  clock: Clock,
  tries: number,
  work: (progressed: () => void) => Promise<T>,
): Promise<T> {
  for (let failures = 0; ;) {
    try {
      return await work(() => {
        failures = 0;
      });
    } catch (error) {
      if (!(error instanceof TransientError) || ++failures >= tries) throw error;
      const waitMs = error.retryAfterMs ?? FIRST_WAIT_MS * 2 ** (failures - 1);
      if (waitMs > MAX_WAIT_MS) throw error;
      await sleep(clock, waitMs);
    }
  }
}
