import type { Environment } from "../environment.ts";

/** How long a command waits if the user has set no limit. */
const FOREVER_MS = 7 * 24 * 3600 * 1000;

/** Returns a function that tells how many milliseconds are left. */
export function deadline({ clock }: Pick<Environment, "clock">, timeout_ms: number): () => number {
  const end_ms = clock.monotonic() + (timeout_ms === 0 ? FOREVER_MS : timeout_ms);
  return () => end_ms - clock.monotonic();
}

/** Resolves like the promise, or with undefined if the time is over before. */
export function within<T>({ clock }: Pick<Environment, "clock">, promise: Promise<T>, time_ms: number): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const timer = clock.setTimeout(() => resolve(undefined), Math.max(0, time_ms));
    promise.then(resolve, reject).finally(() => timer.cancel());
  });
}
