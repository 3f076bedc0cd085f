import type { Clock, Timer } from "@flotilla/base";
import type { Faults } from "./state.ts";

/**
 * Returns a clock with skew and drift. Its monotonic time never jumps, because a new rate applies only from the moment of the change. A
 * timer keeps the rate at which it was set, while an interval adopts the new rate after each period.
 */
export function skewedClock(inner: Clock, faults: Faults): Clock {
  let rate = 1;
  let inner_ms = inner.monotonic();
  let skewed_ms = inner_ms;
  /** Returns how far the wrong rate has moved the clock by now. */
  const drifted_ms = () => skewed_ms - inner_ms;

  const advance = (): void => {
    const now_ms = inner.monotonic();
    skewed_ms += (now_ms - inner_ms) * rate;
    inner_ms = now_ms;
    rate = 1 + faults.current.clock.drift_ppm / 1e6;
  };
  const skewedTimeout = (fn: () => void, delay_ms: number): Timer => {
    advance();
    return inner.setTimeout(fn, delay_ms / rate);
  };
  const skewedInterval = (fn: () => void, period_ms: number): Timer => {
    let timer: Timer;
    const next = () => {
      timer = skewedTimeout(() => {
        next();
        fn();
      }, period_ms);
    };
    next();
    return { cancel: () => timer.cancel() };
  };
  return {
    now() {
      advance();
      return inner.now() + drifted_ms() + faults.current.clock.offset_ms;
    },
    monotonic() {
      advance();
      return skewed_ms;
    },
    setTimeout: skewedTimeout,
    setInterval: skewedInterval,
  };
}
