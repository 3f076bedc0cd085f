import type { Environment } from "../environment.ts";

/** How long a command waits if the user has set no limit. */
const FOREVER_MS = 7 * 24 * 3600 * 1000;

/** Returns a function that returns the remaining time in milliseconds. */
export function deadline({ clock }: Pick<Environment, "clock">, timeoutMs: number): () => number {
  const endMs = clock.monotonic() + (timeoutMs === 0 ? FOREVER_MS : timeoutMs);
  return () => endMs - clock.monotonic();
}
