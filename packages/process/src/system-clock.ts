import type { Clock } from "@flotilla/base";
import { GRID_MS, SharedIntervals } from "./shared-intervals.ts";

const now_ms = () => performance.now();
const after: Clock["setTimeout"] = (run, delay_ms) => {
  const timer = setTimeout(run, delay_ms);
  return { cancel: () => clearTimeout(timer) };
};
const shared = new SharedIntervals({ now_ms, setTimeout: after });

/** The real clock. Only `main.ts` files inject it. */
export const systemClock: Clock = {
  now: () => Date.now(),
  monotonic: now_ms,
  setTimeout: after,
  setInterval(run, period_ms) {
    if (period_ms > 0 && period_ms % GRID_MS === 0) return shared.add(run, period_ms);
    const timer = setInterval(run, period_ms);
    return { cancel: () => clearInterval(timer) };
  },
};
