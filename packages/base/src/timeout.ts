import type { Clock } from "./clock.ts";

/**
 * Runs `work` with a signal that aborts after `timeoutMs`. Unlike AbortSignal.timeout(), it uses
 * the injected clock. The timer is canceled when the work settles, so that it doesn't keep the
 * process alive.
 */
export async function withTimeout<T>(
  clock: Clock,
  timeoutMs: number,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const abort = () =>
    controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
  const timer = clock.setTimeout(abort, timeoutMs);
  try {
    return await work(controller.signal);
  } finally {
    timer.cancel();
  }
}

/**
 * Waits at most `timeoutMs` for a promise, for work that can't be canceled. The work continues
 * after a timeout, and its result or error is discarded.
 * @param onTimeout returns the result after a timeout, or throws. Without it, the result is
 *   undefined
 */
export function raceTimeout<T>(
  clock: Clock,
  timeoutMs: number,
  promise: Promise<T>,
): Promise<T | undefined>;
export function raceTimeout<T, F>(
  clock: Clock,
  timeoutMs: number,
  promise: Promise<T>,
  onTimeout: () => F,
): Promise<T | F>;
export function raceTimeout(
  clock: Clock,
  timeoutMs: number,
  promise: Promise<unknown>,
  onTimeout?: () => unknown,
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const expire = () => resolve(onTimeout && Promise.resolve().then(onTimeout));
    const timer = clock.setTimeout(expire, Math.max(0, timeoutMs));
    const cancel = () => timer.cancel();
    promise.then(cancel, cancel);
    promise.then(resolve, reject);
  });
}

/**
 * Waits for a promise, but rejects with the signal's reason as soon as it aborts. The work
 * continues, and its outcome is discarded.
 */
export function raceAbort<T>(signal: AbortSignal, promise: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    if (signal.aborted) {
      abort();
    } else {
      signal.addEventListener("abort", abort, { once: true });
    }
    const unsubscribe = () => signal.removeEventListener("abort", abort);
    promise.then(unsubscribe, unsubscribe);
    promise.then(resolve, reject);
  });
}

/** Resolves when the signal aborts, or at once if it already has. Like `<-ctx.Done()` in Go. */
export function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve();
    } else {
      signal.addEventListener("abort", () => resolve(), { once: true });
    }
  });
}
