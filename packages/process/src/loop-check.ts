import type { Clock } from "@flotilla/base";
import type { HealthCheck } from "./health.ts";

const TICK_MS = 2_000;
/**
 * A timer that fires this much too late shows that the event loop was blocked, and with it
 * everything that the process serves.
 */
const LATE_MS = 5_000;
/**
 * The check fails only after this many consecutive late ticks. A single one may be caused by a
 * pause of the whole host.
 */
const LATE_TICKS = 3;

/** Returns a health check that fails while the event loop is repeatedly blocked for seconds. */
export function eventLoopCheck(clock: Clock): HealthCheck {
  let tickMs = clock.monotonic();
  let late: number[] = [];
  clock.setInterval(() => {
    const nowMs = clock.monotonic();
    const lateMs = nowMs - tickMs - TICK_MS;
    late = lateMs > LATE_MS ? [...late, lateMs].slice(-LATE_TICKS) : [];
    tickMs = nowMs;
  }, TICK_MS);
  return {
    name: "event-loop",
    check: () =>
      late.length < LATE_TICKS
        ? undefined
        : `the event loop was blocked for ${Math.round(Math.min(...late) / 1000)} s, ${LATE_TICKS} times in a row`,
  };
}
