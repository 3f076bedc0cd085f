import { Counter, Gauge, Registry } from "prom-client";

/**
 * Health check metrics for /metrics/slis (KEP-3466), from which monitoring can compute a
 * component's availability.
 */
export class HealthMetrics {
  private readonly registry = new Registry();
  private readonly latest = new Gauge({
    name: "kubernetes_healthcheck",
    help: "[STABLE] This metric records the result of a single healthcheck.",
    labelNames: ["name", "type"],
    registers: [this.registry],
  });
  private readonly total = new Counter({
    name: "kubernetes_healthchecks_total",
    help: "[STABLE] This metric records the results of all healthcheck.",
    labelNames: ["name", "status", "type"],
    registers: [this.registry],
  });

  /**
   * Records the result of one health check.
   * @param type the endpoint that ran the check: "healthz", "livez" or "readyz"
   */
  record(name: string, type: string, passed: boolean): void {
    this.latest.set({ name, type }, passed ? 1 : 0);
    this.total.inc({ name, type, status: passed ? "success" : "error" });
  }

  /** Returns the metrics in Prometheus' text format. */
  text(): Promise<string> {
    return this.registry.metrics();
  }
}
