import type { Clock } from "@flotilla/base";
import type { ProbeResult } from "./handler.ts";

/** How much more time a probe gets on a starved machine. */
const TIMEOUT_MULTIPLIER = 10;
/** If this process itself notices so much too late that the time is over, the machine is starved. */
const LATE = 1.5;
/** Timers may fire a moment too early. */
const EARLY = 0.95;

export interface StarvationRetryDeps {
  clock: Clock;
  /** Whether processes of this machine wait for processor time most of the time. */
  starved(): Promise<boolean>;
}

/**
 * Runs a probe. If its time runs out on a starved machine, this says nothing about the container, which may not have had any processor
 * time. Restarting it would only add to the load. So the probe is repeated with ten times its time-out, and only that result counts: a
 * container that answers late stays, and one that hangs is still found.
 */
export async function runWithStarvationRetry(
  ports: StarvationRetryDeps,
  timeout_ms: number,
  run: (timeout_ms: number) => Promise<ProbeResult | undefined>,
): Promise<ProbeResult | undefined> {
  const began_ms = ports.clock.monotonic();
  const result = await run(timeout_ms);
  const took_ms = ports.clock.monotonic() - began_ms;
  if (!result || result.success || took_ms < timeout_ms * EARLY) return result;
  return took_ms > timeout_ms * LATE || (await ports.starved()) ? run(timeout_ms * TIMEOUT_MULTIPLIER) : result;
}
