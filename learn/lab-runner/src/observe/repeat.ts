import { type Clock, sleep } from "@flotilla/base";

/**
 * Calls `work` every `period_ms`, measured from the start of the previous call, without overlap. `work` must handle its expected errors.
 */
export async function repeat(clock: Clock, period_ms: number, work: () => Promise<void>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const began_ms = clock.monotonic();
    await work();
    await sleep(clock, Math.max(0, period_ms - (clock.monotonic() - began_ms)), signal);
  }
}
