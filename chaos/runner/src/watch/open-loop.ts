import { type Clock, sleep } from "@flotilla/base";
import type { Sample } from "../measure/samples.ts";
import type { Attempt } from "./attempt.ts";
import { tryOnce } from "./repeat.ts";

/**
 * A request that would start later than this is skipped, so that a suspended runner doesn't wake up
 * with an unbounded burst.
 */
const MAX_LAG_MS = 2000;

export interface OpenLoopOptions {
  /** When the first request is due, on the monotonic clock. */
  startMs: number;
  periodMs: number;
  timeoutMs: number;
  /** Called when a request starts. Returns the function that receives its result. */
  onStart: (scheduledMs: number) => (sample: Sample) => void;
  /** Called with the number of requests that were skipped because the runner itself had stalled. */
  onSkip: (count: number) => void;
}

/**
 * Starts requests on a fixed schedule until `signal` aborts, whether or not earlier ones have
 * finished, and then waits for the rest. A sample starts at its scheduled time. A client that waits
 * for each response sends fewer requests during an outage, and so reports only a fraction of it
 * (coordinated omission; see Schroeder et al., "Open Versus Closed: A Cautionary Tale", NSDI 2006).
 */
export async function runOpenLoop(
  clock: Clock,
  attempt: Attempt,
  options: OpenLoopOptions,
  signal: AbortSignal,
): Promise<void> {
  const { startMs, periodMs, timeoutMs, onStart, onSkip } = options;
  const inFlight = new Set<Promise<void>>();

  for (let index = 0; ; index++) {
    const dueMs = startMs + index * periodMs;
    if (dueMs > clock.monotonic()) await sleep(clock, dueMs - clock.monotonic(), signal);
    if (signal.aborted) break;

    const skipped = Math.ceil((clock.monotonic() - dueMs - MAX_LAG_MS) / periodMs);
    if (skipped > 0) {
      onSkip(skipped);
      index += skipped - 1;
      continue;
    }

    // Timers may fire a millisecond early.
    const scheduledMs = Math.min(dueMs, clock.monotonic());
    const record = onStart(scheduledMs);
    const request = tryOnce(clock, attempt, timeoutMs).then((result) => {
      inFlight.delete(request);
      record({ startMs: scheduledMs, endMs: clock.monotonic(), ...result });
    });
    inFlight.add(request);
  }

  await Promise.all(inFlight);
}
