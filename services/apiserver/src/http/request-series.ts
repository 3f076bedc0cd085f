import { Histogram, type Labels, type Sample } from "@flotilla/base/prometheus.ts";

/** Upstream's buckets (apiserver/pkg/endpoints/metrics). */
export const BUCKETS_SECONDS = [
  0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45,
  60,
];
const SLI_BUCKETS_SECONDS = BUCKETS_SECONDS.filter((bound) => bound >= 0.05);

/** Counts all requests that have the same labels. */
export class RequestSeries {
  readonly labels: Labels;
  /** Number of watches that are open now. */
  running = 0;
  readonly duration = new Histogram(BUCKETS_SECONDS);
  readonly sliDuration = new Histogram(SLI_BUCKETS_SECONDS);
  private readonly codes = new Map<number, number>();
  private readonly terminationCodes = new Map<number, number>();

  constructor(labels: Labels) {
    this.labels = labels;
  }

  /** Returns the labels of the metrics that don't distinguish dry runs. */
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

  totals(): Sample[] {
    return [...this.codes].map(([code, value]) => ({
      labels: { ...this.labels, code: String(code) },
      value,
    }));
  }

  terminations(): Sample[] {
    return [...this.terminationCodes].map(([code, value]) => ({
      labels: { ...this.labelsWithoutDryRun, code: String(code) },
      value,
    }));
  }

  open(): Sample[] {
    return this.labels["verb"] === "WATCH" ? [{ labels: this.labels, value: this.running }] : [];
  }
}
