import { firstGood, longestGap, recovery, type Series } from "./samples.ts";

/** All observations of one run. Times are on the monotonic clock. */
export interface Observations {
  /** When the first fault took effect. */
  injected_ms: number;
  /** When the run was over. */
  end_ms: number;
  series: readonly Series[];
  /** The maximum staleness of a read from an API server's cache; undefined if there were no such reads. */
  oldest_ms: number | undefined;
  /** One for each leader that was hit. */
  elections: readonly { component: string; hit_ms: number; elected_ms: number | "never" }[];
  /** When Kubernetes detected the node failure; undefined if no node failed, or not for long enough. */
  detected_ms: number | "never" | undefined;
  /** When no Service sent requests to lost pods any more. */
  unlisted_ms: number | "never" | undefined;
  /** When all deleted or lost pods had a ready replacement; undefined if no affected pod has a controller that replaces it. */
  rescheduled_ms: number | "never" | undefined;
  /** For what hadn't happened yet when its fault was healed: how long it had been awaited. */
  waited_ms: { detection?: number; endpoints?: number; election?: number };
}

/** What is measured in each run. Times are in milliseconds since the fault took effect, unless noted otherwise. */
export interface Metrics {
  /** Until the failed node is NotReady. */
  detection?: number;
  /** From a hit on a leader until a new one is elected. With several, the longest. */
  election?: number;
  /** Until no Service sends requests to a lost pod. */
  endpoints?: number;
  /** Until writes to the API succeed again after the outage, or 0 if there was none. */
  firstWrite?: number;
  /** Until HTTP requests get the expected response again after the outage, or 0 if there was none. */
  firstGoodRequest?: number;
  /** Until every deleted or lost pod has a ready replacement. */
  rescheduling?: number;
  /** Until every steady-state probe succeeds and keeps succeeding. */
  recovery?: number;
  /** Longest time in which a load had no success, with several loads the worst. */
  longestGap?: number;
  /** The maximum staleness of a response from an API server's cache. */
  staleness?: number;
  /** The longest time in which a workload's clients tried to write and no write was acknowledged (RTO). */
  downtime?: number;
  /** From the acknowledgment of a workload's first lost write to that of its last (RPO). */
  dataLoss?: number;
  /** Number of requests that failed, of all loads. */
  failedRequests?: number;
  /** Number of nodes that became NotReady although no fault took them down. */
  notReadyNodes?: number;
  /** Failed nodes per second that were tainted for the eviction of their pods. */
  evictionRate?: number;
}

export type MetricName = keyof Metrics;

export const METRICS: Record<MetricName, string> = {
  detection: "failure detected",
  election: "leader elected",
  endpoints: "endpoints updated",
  firstWrite: "first write",
  firstGoodRequest: "first successful request",
  rescheduling: "pods replaced",
  recovery: "steady state restored",
  longestGap: "longest gap",
  staleness: "staleness",
  downtime: "downtime (RTO)",
  dataLoss: "window of lost data (RPO)",
  failedRequests: "failed requests",
  notReadyNodes: "other nodes NotReady",
  evictionRate: "node eviction rate",
};

export const isDuration = (name: MetricName): boolean => !["failedRequests", "notReadyNodes", "evictionRate"].includes(name);

/** A metric is missing if it doesn't apply to the run, and Infinity if what it waits for never happened. */
export function measure(observations: Observations): Metrics {
  const { injected_ms, end_ms, series } = observations;
  const of = (...kinds: Series["kind"][]) => series.filter(({ kind }) => kinds.includes(kind));
  const worst = (values: (number | undefined)[]) =>
    values.length > 0 ? Math.max(...values.map((value) => value ?? Number.POSITIVE_INFINITY)) : undefined;
  const loads = of("write", "read", "http", "etcd", "workload");
  const probes = of("probe").filter(({ phases }) => !phases?.every((phase) => phase === "before"));
  const failures = loads.flatMap(({ samples }) => samples.filter(({ error, end_ms }) => error !== undefined && end_ms >= injected_ms));
  const all: { [K in Exclude<MetricName, "downtime" | "dataLoss" | "notReadyNodes" | "evictionRate">]: number | undefined } = {
    detection: observations.detected_ms && since(injected_ms, observations.detected_ms),
    endpoints: observations.unlisted_ms && since(injected_ms, observations.unlisted_ms),
    election: worst(observations.elections.map(({ hit_ms, elected_ms }) => since(hit_ms, elected_ms))),
    firstWrite: worst(of("write").map(({ samples }) => firstGood(samples, injected_ms))),
    firstGoodRequest: worst(of("http").map(({ samples }) => firstGood(samples, injected_ms))),
    rescheduling: observations.rescheduled_ms && since(injected_ms, observations.rescheduled_ms),
    recovery: worst(probes.map(({ samples }) => recovery(samples, injected_ms))),
    longestGap: worst(loads.map(({ samples }) => longestGap(samples, injected_ms, end_ms))),
    staleness: observations.oldest_ms,
    failedRequests: loads.length > 0 ? failures.length : undefined,
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}

const since = (start_ms: number, end_ms: number | "never"): number => (end_ms === "never" ? Number.POSITIVE_INFINITY : end_ms - start_ms);
