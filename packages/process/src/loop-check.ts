import type { Clock } from "@flotilla/base";
import type { HealthCheck } from "./health.ts";

const TICK_MS = 2_000;
/** A timer that fires this much too late shows that the event loop was blocked, and with it everything that the process serves. */
const LATE_MS = 5_000;
/** The check fails only after this many consecutive late ticks. A single one may be caused by a pause of the whole host. */
const LATE_TICKS = 3;

/** A health check that fails while the event loop is repeatedly blocked for seconds. */
export function eventLoopCheck(clock: Clock): HealthCheck {
  let tick_ms = clock.monotonic();
  let late: number[] = [];
  clock.setInterval(() => {
    const now_ms = clock.monotonic();
    const late_ms = now_ms - tick_ms - TICK_MS;
    late = late_ms > LATE_MS ? [...late, late_ms].slice(-LATE_TICKS) : [];
    tick_ms = now_ms;
  }, TICK_MS);
  return {
    name: "event-loop",
    check: () =>
      late.length < LATE_TICKS
        ? undefined
        : `the event loop was blocked for ${Math.round(Math.min(...late) / 1000)} s, ${LATE_TICKS} times in a row`,
  };
}
