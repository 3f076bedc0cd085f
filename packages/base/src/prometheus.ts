// The Prometheus text format, for values that are read on each scrape or counted on a hot path.
// prom-client has no timestamps, and looks up the labels of every observation.

export const METRICS_CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

export type Labels = Readonly<Record<string, string>>;

export interface Sample {
  labels: Labels;
  value: number;
  /** Replaces the family's name, as in a histogram's `_bucket`, `_sum` and `_count`. */
  metricName?: string;
  atMs?: number;
}

export interface Family {
  name: string;
  help: string;
  type: "counter" | "gauge" | "histogram";
  samples: Sample[];
}

const defineType =
  (type: Family["type"]) =>
  (name: string, help: string, value: number | Sample[]): Family => ({
    name,
    help,
    type,
    samples: typeof value === "number" ? [{ labels: {}, value }] : value,
  });

export const gauge = defineType("gauge");
export const counter = defineType("counter");

/** Returns the family of one histogram, or of several with different labels. */
export function histogram(
  name: string,
  help: string,
  series: Histogram | readonly (readonly [Labels, Histogram])[],
): Family {
  const samples =
    series instanceof Histogram
      ? series.samples(name, {})
      : series.flatMap(([labels, each]) => each.samples(name, labels));
  return { name, help, type: "histogram", samples };
}

/** Formats metrics as text. As in Go's client, a family without samples is omitted. */
export function formatMetrics(families: readonly Family[]): string {
  return families
    .filter(({ samples }) => samples.length > 0)
    .map(({ name, help, type, samples }) => {
      const lines = samples.map((sample) => formatSample(name, sample));
      return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join("")}`;
    })
    .join("");
}

function formatSample(name: string, { labels, value, metricName = name, atMs }: Sample): string {
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escapeLabel(text)}"`);
  const time = atMs === undefined ? "" : ` ${Math.round(atMs)}`;
  return `${metricName}${pairs.length > 0 ? `{${pairs.join(",")}}` : ""} ${value}${time}\n`;
}

const escapeLabel = (text: string): string =>
  text.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n");

/** Returns `count` bounds, each `factor` times the previous one. */
export const exponentialBuckets = (start: number, factor: number, count: number): number[] =>
  Array.from({ length: count }, (_, i) => start * factor ** i);

/** One series of a histogram with fixed upper bounds. */
export class Histogram {
  private readonly bounds: readonly number[];
  private readonly counts: number[];
  private count = 0;
  private sum = 0;

  constructor(bounds: readonly number[]) {
    this.bounds = bounds;
    this.counts = bounds.map(() => 0);
  }

  get isEmpty(): boolean {
    return this.count === 0;
  }

  observe(value: number): void {
    this.count++;
    this.sum += value;
    const at = this.bounds.findIndex((bound) => value <= bound);
    if (at >= 0) this.counts[at]!++;
  }

  samples(name: string, labels: Labels): Sample[] {
    const bucket = (le: string, value: number): Sample => ({
      labels: { ...labels, le },
      value,
      metricName: `${name}_bucket`,
    });

    let total = 0;
    return [
      ...this.bounds.map((bound, i) => bucket(String(bound), (total += this.counts[i]!))),
      bucket("+Inf", this.count),
      { labels, value: this.sum, metricName: `${name}_sum` },
      { labels, value: this.count, metricName: `${name}_count` },
    ];
  }
}
