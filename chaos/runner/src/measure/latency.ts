import type { Sample, Series } from "./samples.ts";

/** Request latency percentiles, in milliseconds. */
export interface Percentiles {
  count: number;
  p50: number;
  p90: number;
  p99: number;
}

/** The latency of a load's successful requests, before and since the fault. A period without any is omitted. */
export interface Latency {
  load: string;
  before?: Percentiles;
  after?: Percentiles;
}

interface RunSamples {
  injected_ms: number;
  series: readonly Series[];
}

/** Aggregates the requests of all runs, by load. Probes are excluded, since they have too few samples. */
export function latencies(runs: readonly RunSamples[]): Latency[] {
  const loads = new Set(runs.flatMap(({ series }) => series.filter(({ kind }) => kind !== "probe").map(({ name }) => name)));
  return [...loads].map((load) => {
    const of = (counts: (sample: Sample, injected_ms: number) => boolean) =>
      percentiles(
        runs.flatMap(({ series, injected_ms }) => {
          const samples = series.find(({ name }) => name === load)?.samples ?? [];
          return samples
            .filter((each) => each.error === undefined && counts(each, injected_ms))
            .map(({ start_ms, end_ms }) => end_ms - start_ms);
        }),
      );
    const before = of(({ end_ms }, injected_ms) => end_ms < injected_ms);
    const after = of(({ end_ms }, injected_ms) => end_ms >= injected_ms);
    return { load, ...(before && { before }), ...(after && { after }) };
  });
}

function percentiles(values: readonly number[]): Percentiles | undefined {
  if (values.length === 0) return undefined;
  const sorted = [...values].sort((a, b) => a - b);
  const at = (quantile: number) => sorted[Math.ceil(quantile * sorted.length) - 1]!;
  return { count: sorted.length, p50: at(0.5), p90: at(0.9), p99: at(0.99) };
}
