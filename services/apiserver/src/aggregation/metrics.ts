import { Counter, Gauge, type Registry } from "prom-client";
import type { Aggregator } from "./aggregator.ts";

/**
 * Registers metrics about the availability of APIServices, with upstream's names. Their values are
 * computed when the metrics are read.
 */
export function registerAggregatorMetrics(
  registry: Registry,
  aggregator: Pick<Aggregator, "availability">,
): void {
  new Gauge({
    name: "aggregator_unavailable_apiservice",
    help: "1 if the APIService is unavailable, otherwise 0.",
    labelNames: ["name"],
    registers: [registry],
    collect() {
      this.reset();
      for (const { name, available } of aggregator.availability()) {
        this.set({ name }, available ? 0 : 1);
      }
    },
  });
  new Counter({
    name: "aggregator_unavailable_apiservice_total",
    help: "How often an APIService has become unavailable, by reason.",
    labelNames: ["name", "reason"],
    registers: [registry],
    collect() {
      this.reset();
      for (const { name, outages } of aggregator.availability()) {
        for (const [reason, count] of outages) this.inc({ name, reason }, count);
      }
    },
  });
}
