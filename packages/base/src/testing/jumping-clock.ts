import type { Clock } from "../clock.ts";

/** Returns a fake clock that advances whenever a timer is set. */
export function jumpingClock(): Clock {
  let nowMs = 0;
  const setTimeout: Clock["setTimeout"] = (run, delayMs) => {
    nowMs += delayMs;
    queueMicrotask(run);
    return { cancel() {} };
  };
  return { now: () => nowMs, monotonic: () => nowMs, setTimeout, setInterval: setTimeout };
}
