import { type Clock, sleep } from "./clock.ts";

export interface WaitOptions {
  /** The delay between two checks. A function computes it from the time waited so far. */
  intervalMs: number | ((waitedMs: number) => number);
  /**
   * The wait ends with the first check that finishes after this time, so even a timeout of 0 allows
   * one check. By default, there is no timeout.
   */
  timeoutMs?: number;
  /** No check starts after this signal has aborted. A running check is not interrupted. */
  signal?: AbortSignal;
}

export interface WaitProgress {
  /** The number of earlier checks. */
  attempt: number;
  /** The time from the start of the wait to the start of this check. */
  waitedMs: number;
}

type Pending = false | undefined;
type Check<T> = (progress: WaitProgress) => T | Pending | Promise<T | Pending>;

/**
 * Calls `check` until it returns something other than false or undefined, like apimachinery's
 * wait.PollUntilContextTimeout. To repeat a call until it stops throwing, use `retry`.
 * @returns the check's result, or undefined if the time is up or the signal has aborted
 * @throws the first error of `check`
 */
export function waitFor<T>(
  clock: Clock,
  options: WaitOptions & { timeoutMs?: never; signal?: never },
  check: Check<T>,
): Promise<T>;
export function waitFor<T>(
  clock: Clock,
  options: WaitOptions,
  check: Check<T>,
): Promise<T | undefined>;
export async function waitFor<T>(
  clock: Clock,
  { intervalMs, timeoutMs = Number.POSITIVE_INFINITY, signal }: WaitOptions,
  check: Check<T>,
): Promise<T | undefined> {
  const startMs = clock.monotonic();
  for (let attempt = 0; !signal?.aborted; attempt++) {
    const result = await check({ attempt, waitedMs: clock.monotonic() - startMs });
    if (result !== false && result !== undefined) return result;

    const waitedMs = clock.monotonic() - startMs;
    if (waitedMs >= timeoutMs) break;
    await sleep(clock, typeof intervalMs === "number" ? intervalMs : intervalMs(waitedMs), signal);
  }
  return undefined;
}
