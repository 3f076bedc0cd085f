import { type Clock, sleep } from "@flotilla/base";

/**
 * Calls `work` every `periodMs`, measured from the start of the previous call, without overlap.
 * `work` must handle its expected errors.
 */
export async function repeat(
  clock: Clock,
  periodMs: number,
  work: () => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const beganMs = clock.monotonic();
    await work();
    await sleep(clock, Math.max(0, periodMs - (clock.monotonic() - beganMs)), signal);
  }
}
