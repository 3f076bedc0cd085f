import { Counter, Histogram, type Registry } from "prom-client";

/**
 * Records a component's requests to the API server, with client-go's names, labels and buckets.
 * Pass it to `createClient`.
 */
export class RestClientMetrics {
  private readonly requests = new Counter({
    name: "rest_client_requests_total",
    help: "Requests to the API server, by status code, method and host.",
    labelNames: ["code", "host", "method"],
    registers: [],
  });
  private readonly duration = new Histogram({
    name: "rest_client_request_duration_seconds",
    help: "Latency of requests to the API server in seconds, including retries. Watches are excluded.",
    labelNames: ["host", "verb"],
    buckets: [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60],
    registers: [],
  });

  /**
   * Adds the metrics to a registry. This is a separate step, because a component needs its client
   * before it has a registry.
   */
  register(registry: Registry): void {
    registry.registerMetric(this.requests);
    registry.registerMetric(this.duration);
  }

  /**
   * Counts one attempt of a request to the API server.
   * @param code the HTTP status code, or undefined if there was no response
   */
  attempted(method: string, host: string, code: number | undefined): void {
    this.requests.inc({ code: code ?? "<error>", host, method });
  }

  finished(method: string, host: string, seconds: number): void {
    this.duration.observe({ host, verb: method }, seconds);
  }
}
