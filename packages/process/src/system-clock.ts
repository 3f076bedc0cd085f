import type { Clock } from "@flotilla/base";
import { GRID_MS, SharedIntervals } from "./shared-intervals.ts";

const nowMs = () => performance.now();
const after: Clock["setTimeout"] = (run, delayMs) => {
  const timer = setTimeout(run, delayMs);
  return { cancel: () => clearTimeout(timer) };
};
const shared = new SharedIntervals({ nowMs, setTimeout: after });

/** The real clock. Only `main.ts` files inject it. */
export const systemClock: Clock = {
  now: () => Date.now(),
  monotonic: nowMs,
  setTimeout: after,
  setInterval(run, periodMs) {
    if (periodMs > 0 && periodMs % GRID_MS === 0) return shared.add(run, periodMs);
    const timer = setInterval(run, periodMs);
    return { cancel: () => clearInterval(timer) };
  },
};
