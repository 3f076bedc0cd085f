import { zip } from "@flotilla/base";

export type Labels = Record<string, string>;

interface Value {
  labels: Record<string, string | number>;
  value: number;
  metricName?: string;
}

/** Upstream's buckets (apiserver/pkg/endpoints/metrics). */
export const BUCKETS_SECONDS = [
  0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45,
  60,
];
const SLI_BUCKETS_SECONDS = BUCKETS_SECONDS.filter((bound) => bound >= 0.05);

/**
 * One series of a histogram. Unlike prom-client's, it doesn't look up its labels for each
 * observation.
 */
class Latencies {
  private readonly bounds: readonly number[];
  private readonly counts: number[];
  private observed = 0;
  private sumSeconds = 0;

  constructor(bounds: readonly number[]) {
    this.bounds = bounds;
    this.counts = bounds.map(() => 0);
  }

  observe(seconds: number): void {
    this.observed++;
    this.sumSeconds += seconds;
    const bucket = this.bounds.findIndex((bound) => seconds <= bound);
    if (bucket >= 0) this.counts[bucket] = (this.counts[bucket] ?? 0) + 1;
  }

  values(name: string, labels: Labels): Value[] {
    if (this.observed === 0) return [];
    let below = 0;
    const bucket = (le: number | string, value: number): Value => ({
      labels: { ...labels, le },
      value,
      metricName: `${name}_bucket`,
    });
    return [
      ...zip(this.bounds, this.counts).map(([bound, count]) => bucket(bound, (below += count))),
      bucket("+Inf", this.observed),
      { labels, value: this.sumSeconds, metricName: `${name}_sum` },
      { labels, value: this.observed, metricName: `${name}_count` },
    ];
  }
}

/** Counts all requests that have the same labels. */
export class RequestSeries {
  readonly labels: Labels;
  /** Number of watches that are open now. */
  running = 0;
  readonly duration = new Latencies(BUCKETS_SECONDS);
  readonly sliDuration = new Latencies(SLI_BUCKETS_SECONDS);
  private readonly codes = new Map<number, number>();
  private readonly terminationCodes = new Map<number, number>();

  constructor(labels: Labels) {
    this.labels = labels;
  }

  /** The labels of the metrics that don't distinguish dry runs. */
  get labelsWithoutDryRun(): Labels {
    const { dry_run: _, ...labels } = this.labels;
    return labels;
  }

  count(code: number): void {
    this.codes.set(code, (this.codes.get(code) ?? 0) + 1);
  }

  countTermination(code: number): void {
    this.terminationCodes.set(code, (this.terminationCodes.get(code) ?? 0) + 1);
  }

  totals(): Value[] {
    return [...this.codes].map(([code, value]) => ({ labels: { ...this.labels, code }, value }));
  }

  terminations(): Value[] {
    return [...this.terminationCodes].map(([code, value]) => ({
      labels: { ...this.labelsWithoutDryRun, code },
      value,
    }));
  }

  open(): Value[] {
    return this.labels["verb"] === "WATCH" ? [{ labels: this.labels, value: this.running }] : [];
  }
}
