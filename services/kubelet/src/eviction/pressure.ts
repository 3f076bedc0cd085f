import type { Observations } from "./observe.ts";
import { amountIn, type Pressure, SIGNALS, type Signal, type Threshold } from "./thresholds.ts";

/** The results of earlier checks. Times are monotonic milliseconds. */
export interface PressureState {
  /** When each threshold that is now crossed was crossed first. */
  crossed: ReadonlyMap<Threshold, number>;
  /**
   * Thresholds whose grace period is over. They count as crossed until the minimum reclaim is free
   * as well.
   */
  acted: ReadonlySet<Threshold>;
  /** When the cause of each condition was last observed. */
  lastObserved: ReadonlyMap<Pressure, number>;
}

export const NO_PRESSURE: PressureState = {
  crossed: new Map(),
  acted: new Set(),
  lastObserved: new Map(),
};

export interface ThresholdEvaluation {
  state: PressureState;
  /**
   * The node's current pressure conditions. Each persists for the transition period after its cause
   * has cleared, to prevent flapping.
   */
  pressures: Pressure[];
  /** Thresholds because of which a pod has to be evicted, memory first. */
  due: Threshold[];
}

/**
 * Evaluates the thresholds against new observations.
 * @param transitionMs how long a condition persists after its cause has cleared
 */
export function evaluateThresholds(
  before: PressureState,
  thresholds: readonly Threshold[],
  observations: Observations,
  nowMs: number,
  transitionMs: number,
): ThresholdEvaluation {
  const isCrossed = (t: Threshold): boolean => {
    const observed = observations.get(t.signal);
    if (!observed) return false;
    const minReclaim =
      before.acted.has(t) && t.reclaim ? amountIn(t.reclaim, observed.capacity) : 0;
    return observed.available < amountIn(t.least, observed.capacity) + minReclaim;
  };
  const crossed = new Map(
    thresholds.filter(isCrossed).map((t) => [t, before.crossed.get(t) ?? nowMs]),
  );
  const lastObserved = new Map(before.lastObserved);
  for (const t of crossed.keys()) lastObserved.set(SIGNALS[t.signal].condition, nowMs);
  for (const [condition, atMs] of lastObserved) {
    if (atMs !== nowMs && nowMs - atMs >= transitionMs) lastObserved.delete(condition);
  }
  const due = [...crossed].filter(([t, sinceMs]) => nowMs - sinceMs >= t.graceMs).map(([t]) => t);
  return {
    state: { crossed, acted: new Set(due), lastObserved },
    pressures: [...lastObserved.keys()],
    due: due.sort((a, b) => rank(a.signal) - rank(b.signal)),
  };
}

const rank = (signal: Signal): number => Object.keys(SIGNALS).indexOf(signal);
