import type { Container } from "@flotilla/api";

export type ProbeKind = "startup" | "liveness" | "readiness";
export type ProbeSpec = NonNullable<Container["readinessProbe"]>;

export interface ProbeState {
  /** The number of equal results in a row. */
  run: number;
  last: boolean | undefined;
  /** The result after applying the thresholds. A startup probe has none until it is decided. */
  result: boolean | undefined;
}

/**
 * Returns the state before the first result, as upstream: a container isn't ready, is alive, and
 * hasn't started.
 */
export function initialState(kind: ProbeKind): ProbeState {
  const results = { readiness: false, liveness: true, startup: undefined };
  return { run: 0, last: undefined, result: results[kind] };
}

/** Returns the state after another result. */
export function step(state: ProbeState, success: boolean, spec: ProbeSpec): ProbeState {
  const run = state.last === success ? state.run + 1 : 1;
  const threshold = success ? (spec.successThreshold ?? 1) : (spec.failureThreshold ?? 3);
  return { run, last: success, result: run >= threshold ? success : state.result };
}

/** Returns the probe's times in milliseconds. Missing ones have Kubernetes' defaults. */
export function schedule(spec: ProbeSpec): {
  initialMs: number;
  periodMs: number;
  timeoutMs: number;
} {
  return {
    initialMs: (spec.initialDelaySeconds ?? 0) * 1000,
    periodMs: (spec.periodSeconds || 10) * 1000,
    timeoutMs: (spec.timeoutSeconds || 1) * 1000,
  };
}

export function getProbe(container: Container, kind: ProbeKind): ProbeSpec | undefined {
  return kind === "startup"
    ? container.startupProbe
    : kind === "liveness"
      ? container.livenessProbe
      : container.readinessProbe;
}
