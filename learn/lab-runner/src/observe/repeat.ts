import { type Clock, sleep } from "@flotilla/base";

/** Calls `work` again and again, each time `period_ms` after the last call began, or at once if that took longer. `work` handles the failures that it expects. */
export async function repeat(clock: Clock, period_ms: number, work: () => Promise<void>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const began_ms = clock.monotonic();
    await work();
    await sleep(clock, Math.max(0, period_ms - (clock.monotonic() - began_ms)), signal);
  }
}
