import type { Family, Sample } from "@flotilla/base/prometheus.ts";
import type { Metric, Registry } from "prom-client";

/** Registers a metric whose samples are computed on each scrape. */
export function expose(
  registry: Registry,
  name: string,
  type: Family["type"],
  help: string,
  values: () => Sample[],
): void {
  const metric = {
    name,
    help,
    type,
    aggregator: "sum",
    get: () => Promise.resolve({ name, help, type, aggregator: "sum", values: values() }),
    reset() {},
  };
  // The registry uses no other members of a Metric.
  registry.registerMetric(metric as unknown as Metric);
}
