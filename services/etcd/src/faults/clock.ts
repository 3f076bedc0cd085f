import type { Clock, Timer } from "@flotilla/base";
import type { Faults } from "./state.ts";

/**
 * Returns a clock with skew and drift. Its monotonic time never jumps, because a new rate applies
 * only from the moment of the change. A timer keeps the rate at which it was set, while an interval
 * adopts the new rate after each period.
 */
export function skewedClock(inner: Clock, faults: Faults): Clock {
  let rate = 1;
  let innerMs = inner.monotonic();
  let skewedMs = innerMs;
  /** Returns how far the wrong rate has moved the clock by now. */
  const driftedMs = () => skewedMs - innerMs;

  const advance = (): void => {
    const nowMs = inner.monotonic();
    skewedMs += (nowMs - innerMs) * rate;
    innerMs = nowMs;
    rate = 1 + faults.current.clock.driftPpm / 1e6;
  };
  const skewedTimeout = (fn: () => void, delayMs: number): Timer => {
    advance();
    return inner.setTimeout(fn, delayMs / rate);
  };
  const skewedInterval = (fn: () => void, periodMs: number): Timer => {
    let timer: Timer;
    const next = () => {
      timer = skewedTimeout(() => {
        next();
        fn();
      }, periodMs);
    };
    next();
    return { cancel: () => timer.cancel() };
  };
  return {
    now() {
      advance();
      return inner.now() + driftedMs() + faults.current.clock.offsetMs;
    },
    monotonic() {
      advance();
      return skewedMs;
    },
    setTimeout: skewedTimeout,
    setInterval: skewedInterval,
  };
}
