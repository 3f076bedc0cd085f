import { LATENCY_METRICS } from "@flotilla/chaos-experiment";
import { omitOrdinaryFailures } from "./baseline.ts";
import { summarizeRequests } from "./latency.ts";
import {
  countedSamples,
  describeRequests,
  firstGood,
  longestGap,
  recovery,
  type Series,
  type Window,
} from "./samples.ts";

/** All observations of one run. Times are on the monotonic clock. */
export interface Observations extends Window {
  /** When the run was over. */
  endMs: number;
  /** When the last fault ended; undefined if the run was aborted. */
  faultsEndedMs?: number | undefined;
  series: readonly Series[];
  /**
   * The maximum staleness of a read from an API server's cache; undefined if there were no such
   * reads.
   */
  oldestMs: number | undefined;
  /** The elections, one for each leader that was hit. */
  elections: readonly { component: string; hitMs: number; electedMs: number | "never" }[];
  /**
   * When Kubernetes detected the node failure; undefined if no node failed, or not for long enough.
   */
  detectedMs: number | "never" | undefined;
  /** When no lost pod was a ready endpoint any more. */
  unlistedMs: number | "never" | undefined;
  /**
   * When all deleted or lost pods had a ready replacement; undefined if no affected pod has a
   * controller that replaces it.
   */
  rescheduledMs: number | "never" | undefined;
  /** How long each event had been awaited, if it hadn't happened when its fault was healed. */
  waitedMs: { detection?: number; endpoints?: number; election?: number };
}

/**
 * What is measured in each run. Times are in milliseconds since the fault took effect, unless noted
 * otherwise.
 */
export interface Metrics {
  /** The time until the failed node is NotReady. */
  detection?: number;
  /** The time from a hit on a leader until a new one is elected. With several, the longest. */
  election?: number;
  /** The time until no EndpointSlice lists a lost pod as ready. */
  endpoints?: number;
  /** The time until writes to the API succeed again after the outage, or 0 if there was none. */
  firstWrite?: number;
  /**
   * The time until HTTP requests get the expected response again and keep getting it, or 0 if they
   * always did.
   */
  firstGoodRequest?: number;
  /** The time until every deleted or lost pod has a ready replacement. */
  rescheduling?: number;
  /**
   * The time until every probe and load succeeds and keeps succeeding, and every workload works as
   * in its baseline.
   */
  recovery?: number;
  /** Longest time in which a load had no success, with several loads the worst. */
  longestGap?: number;
  /** The maximum staleness of a response from an API server's cache. */
  staleness?: number;
  /**
   * The longest time in which a workload's clients tried to write and no write was acknowledged
   * (RTO).
   */
  downtime?: number;
  /**
   * The time from the acknowledgment of a workload's first lost write to the acknowledgment of its
   * last lost write (RPO).
   */
  dataLoss?: number;
  /** Number of requests that failed, of all loads and workloads. */
  failedRequests?: number;
  /**
   * The percentage of failed requests. This rate and the latencies come from the worst HTTP load
   * and kind of connection.
   */
  errorRate?: number;
  latencyP50?: number;
  latencyP90?: number;
  latencyP95?: number;
  latencyP99?: number;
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
  errorRate: "error rate",
  latencyP50: "latency (p50)",
  latencyP90: "latency (p90)",
  latencyP95: "latency (p95)",
  latencyP99: "latency (p99)",
  notReadyNodes: "other nodes NotReady",
  evictionRate: "node eviction rate",
};

export const isDuration = (name: MetricName): boolean =>
  !["failedRequests", "errorRate", "notReadyNodes", "evictionRate"].includes(name);

/**
 * Measures the times since the first fault. A metric is missing if it doesn't apply, and Infinity
 * if what it waits for never happened.
 */
export function measure(observations: Observations): Metrics {
  const { injectedMs, series } = observations;
  const of = (...kinds: Series["kind"][]) => series.filter(({ kind }) => kinds.includes(kind));
  const worst = (values: (number | undefined)[]) =>
    values.length > 0
      ? Math.max(...values.map((value) => value ?? Number.POSITIVE_INFINITY))
      : undefined;
  const recovering = series
    .map((each) =>
      omitOrdinaryFailures(each, observations.steadyMs, observations.faultsEndedMs ?? Infinity),
    )
    .filter(({ phases }) => !phases?.every((phase) => phase === "before"));

  const all: { [K in MetricName]?: number | undefined } = {
    detection: observations.detectedMs && since(injectedMs, observations.detectedMs),
    endpoints: observations.unlistedMs && since(injectedMs, observations.unlistedMs),
    election: worst(observations.elections.map(({ hitMs, electedMs }) => since(hitMs, electedMs))),
    firstWrite: worst(of("write").map(({ samples }) => firstGood(samples, injectedMs))),
    firstGoodRequest: worst(of("http").map((each) => measureHttpOutage(each, injectedMs))),
    rescheduling: observations.rescheduledMs && since(injectedMs, observations.rescheduledMs),
    recovery: worst(recovering.map(({ samples }) => recovery(samples, injectedMs))),
    staleness: observations.oldestMs,
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}

/**
 * Measures the outage of an HTTP load. While one pod of a Service is down, most requests succeed.
 * So the outage lasts until the last request that fails has been sent.
 */
function measureHttpOutage({ samples }: Series, injectedMs: number): number | undefined {
  const asSent = samples.toSorted((a, b) => a.startMs - b.startMs);
  const outageMs = recovery(asSent, injectedMs);
  return outageMs === 0 ? firstGood(samples, injectedMs) : outageMs;
}

export interface RequestMetrics {
  metrics: Metrics;
  /** Whose requests each metric is about. */
  sources: { [K in MetricName]?: string };
}

/**
 * Measures the requests since the steady state, also if no fault followed. Latencies are only
 * included if `limits` has them.
 */
export function measureRequests(
  observations: Observations,
  limits: { [K in MetricName]?: unknown },
): RequestMetrics {
  const { steadyMs, endMs } = observations;
  const result: RequestMetrics = { metrics: {}, sources: {} };
  const loads = observations.series.filter(({ kind }) => kind !== "probe");
  if (loads.length === 0 || steadyMs >= endMs) return result;

  const keepWorst = (name: MetricName, value: number, source: string) => {
    if (value <= (result.metrics[name] ?? -1)) return;
    result.metrics[name] = value;
    result.sources[name] = source;
  };

  const failures: { failed: number; text: string }[] = [];
  for (const series of loads) {
    const requests = describeRequests(series);
    keepWorst("longestGap", longestGap(series.samples, steadyMs, endMs), requests);

    const summary = summarizeRequests(countedSamples(series, observations));
    if (!summary) continue;
    const { failed, count } = summary;
    const text = `${failed} of ${count} ${requests}`;
    if (failed > 0) failures.push({ failed, text });

    // Other loads wait for their responses, so their rates and percentiles understate an outage.
    if (series.kind !== "http") continue;
    keepWorst("errorRate", (100 * failed) / count, text);
    for (const [name, percentile] of LATENCY_METRICS) {
      if (limits[name]) keepWorst(name, summary[percentile], requests);
    }
  }

  const total = failures.reduce((sum, { failed }) => sum + failed, 0);
  keepWorst("failedRequests", total, failures.map(({ text }) => text).join(", "));
  return result;
}

const since = (startMs: number, endMs: number | "never"): number =>
  endMs === "never" ? Number.POSITIVE_INFINITY : endMs - startMs;
