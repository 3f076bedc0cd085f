import { Counter, Histogram, Registry } from "prom-client";

export interface IngressMetrics {
  registry: Registry;
  recordRequest(owner: string, code: number, tookMs: number): void;
}

export function createMetrics(): IngressMetrics {
  const registry = new Registry();
  const requests = new Counter({
    name: "flotilla_ingress_requests_total",
    help: "Requests handled, by route owner and status code",
    labelNames: ["owner", "status"],
    registers: [registry],
  });
  const duration = new Histogram({
    name: "flotilla_ingress_request_duration_seconds",
    help: "Time from a request to the end of its response",
    buckets: [0.001, 0.005, 0.02, 0.1, 0.5, 2, 10],
    registers: [registry],
  });
  return {
    registry,
    recordRequest(owner, status, tookMs) {
      requests.inc({ owner, status });
      duration.observe(tookMs / 1000);
    },
  };
}
