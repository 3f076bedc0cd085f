import { registerProcessMetrics } from "@flotilla/process/process-metrics.ts";
import { Counter, Gauge, Histogram, Registry } from "prom-client";

/** The labels and duration of a handled query. */
export interface Handled {
  transport: "udp" | "tcp";
  family: "1" | "2";
  type: string;
  zone: string;
  rcode: number;
  seconds: number;
}

export interface DnsMetrics {
  registry: Registry;
  handled(question: Handled): void;
  cache: { hit(denial: boolean): void; miss(): void; entries: Gauge };
  forwarded(to: string, rcode: string, seconds: number): void;
  reloadFailed: Counter;
}

const RCODES = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"];
/** Query types with their own label value. The list bounds cardinality, since clients can send any type. */
const TYPES = new Set(["A", "AAAA", "CNAME", "DNSKEY", "DS", "MX", "NS", "PTR", "SOA", "SRV", "TXT", "HTTPS", "ANY"]);
const SERVER = { server: "dns://:53", view: "" };
const BUCKETS = [0.00025, 0.0005, 0.001, 0.002, 0.004, 0.008, 0.016, 0.064, 0.256, 1.024, 4.096];

/** The metrics have the names and labels of CoreDNS's, so that dashboards for it work. */
export function createMetrics(): DnsMetrics {
  const registry = new Registry();
  registerProcessMetrics(registry);
  const registers = [registry];
  const baseLabels = ["server", "zone", "view"];
  const requests = new Counter({
    name: "coredns_dns_requests_total",
    help: "DNS requests",
    labelNames: [...baseLabels, "proto", "family", "type"],
    registers,
  });
  const responses = new Counter({
    name: "coredns_dns_responses_total",
    help: "DNS responses",
    labelNames: [...baseLabels, "rcode"],
    registers,
  });
  const duration = new Histogram({
    name: "coredns_dns_request_duration_seconds",
    help: "time to handle a request",
    labelNames: baseLabels,
    buckets: BUCKETS,
    registers,
  });
  const labelNames = ["server", "type", "zones", "view"];
  const hits = new Counter({ name: "coredns_cache_hits_total", help: "replies from the cache", labelNames, registers });
  const misses = new Counter({ name: "coredns_cache_misses_total", help: "cache misses", registers });
  const forwards = new Histogram({
    name: "coredns_proxy_request_duration_seconds",
    help: "time of requests to upstream servers",
    labelNames: ["proxy_name", "to", "rcode"],
    buckets: BUCKETS,
    registers,
  });
  // Looking up a series by its labels costs more than answering a query, so the series are cached.
  const series = new Map<string, { request: Counter.Internal; response: Counter.Internal; duration: Histogram.Internal<string> }>();
  return {
    registry,
    handled({ transport, family, type, zone, rcode, seconds }) {
      const known = TYPES.has(type) ? type : "other";
      const key = `${transport} ${family} ${known} ${zone} ${rcode}`;
      let one = series.get(key);
      if (!one) {
        const labels = { ...SERVER, zone };
        one = {
          request: requests.labels({ ...labels, proto: transport, family, type: known }),
          response: responses.labels({ ...labels, rcode: RCODES[rcode] ?? String(rcode) }),
          duration: duration.labels(labels),
        };
        series.set(key, one);
      }
      one.request.inc();
      one.response.inc();
      one.duration.observe(seconds);
    },
    cache: {
      hit: (denial) => hits.inc({ ...SERVER, type: denial ? "denial" : "success", zones: "." }),
      miss: () => misses.inc(),
      entries: new Gauge({ name: "coredns_cache_entries", help: "replies in the cache", registers }),
    },
    forwarded: (to, rcode, seconds) => forwards.observe({ proxy_name: "forward", to, rcode }, seconds),
    reloadFailed: new Counter({ name: "coredns_reload_failed_total", help: "Corefiles that could not be used", registers }),
  };
}
