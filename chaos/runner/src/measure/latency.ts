import { createHistogram } from "node:perf_hooks";
import {
  countedSamples,
  isFailure,
  type Sample,
  type Series,
  seriesLabel,
  type Window,
} from "./samples.ts";

/**
 * A summary of requests. The latencies are in milliseconds, and include failed requests, so that a
 * timeout can't improve them.
 */
export interface Percentiles {
  count: number;
  failed: number;
  p50: number;
  p90: number;
  p95: number;
  p99: number;
}

/**
 * A load's requests from the steady state until the first fault, and since. A period without any is
 * omitted.
 */
export interface Latency {
  load: string;
  before?: Percentiles;
  after?: Percentiles;
}

/**
 * Aggregates the requests of all runs, by load and kind of connection. Probes are excluded, since
 * they have too few samples.
 */
export function latencies(runs: readonly (Window & { series: readonly Series[] })[]): Latency[] {
  const loads = runs.flatMap((run) =>
    run.series.filter(({ kind }) => kind !== "probe").map((series) => ({ run, series })),
  );

  return [...Map.groupBy(loads, ({ series }) => seriesLabel(series))].map(([load, members]) => {
    const summarize = ({ isBefore }: { isBefore: boolean }) =>
      summarizeRequests(
        members.flatMap(({ run, series }) =>
          countedSamples(series, run).filter(({ endMs }) => endMs < run.injectedMs === isBefore),
        ),
      );
    const before = summarize({ isBefore: true });
    const after = summarize({ isBefore: false });
    return { load, ...(before && { before }), ...(after && { after }) };
  });
}

/**
 * Computes percentiles to three significant digits, with Node.js's HDR histogram. Returns undefined
 * if there are no requests.
 */
export function summarizeRequests(samples: readonly Sample[]): Percentiles | undefined {
  if (samples.length === 0) return undefined;

  const microseconds = createHistogram({ figures: 3 });
  for (const { startMs, endMs } of samples) {
    microseconds.record(Math.max(1, Math.round((endMs - startMs) * 1000)));
  }

  const at = (percentile: number) =>
    Number((microseconds.percentile(percentile) / 1000).toPrecision(3));
  return {
    count: samples.length,
    failed: samples.filter(isFailure).length,
    p50: at(50),
    p90: at(90),
    p95: at(95),
    p99: at(99),
  };
}
