import type { Clock } from "@flotilla/base";
import type { ProbeResult } from "./handler.ts";

/** The factor by which a probe's timeout is extended on a CPU-starved node. */
const TIMEOUT_MULTIPLIER = 10;
/** If the timeout itself fires late by this factor, the node is CPU-starved. */
const LATE_FACTOR = 1.5;
/** Timers may fire slightly early. */
const EARLY_FACTOR = 0.95;

export interface StarvationRetryDeps {
  clock: Clock;
  /** Whether this node's processes spend most of their time waiting for a CPU. */
  starved(): Promise<boolean>;
}

/**
 * Runs a probe. A timeout on a CPU-starved node is inconclusive, since the container may not have
 * been scheduled at all, and a restart would only add load. So the probe is retried with ten times
 * its timeout, and only that result counts: a slow container survives, and a hung one is still
 * detected.
 */
export async function runWithStarvationRetry(
  deps: StarvationRetryDeps,
  timeoutMs: number,
  run: (timeoutMs: number) => Promise<ProbeResult | undefined>,
): Promise<ProbeResult | undefined> {
  const startMs = deps.clock.monotonic();
  const result = await run(timeoutMs);
  const elapsedMs = deps.clock.monotonic() - startMs;
  if (!result || result.success || elapsedMs < timeoutMs * EARLY_FACTOR) return result;
  return elapsedMs > timeoutMs * LATE_FACTOR || (await deps.starved())
    ? run(timeoutMs * TIMEOUT_MULTIPLIER)
    : result;
}
