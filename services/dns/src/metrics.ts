import { BUILD, FLOTILLA_VERSION } from "@flotilla/base";
import { registerProcessMetrics } from "@flotilla/process/process-metrics.ts";
import { Counter, exponentialBuckets, Gauge, Histogram, Registry } from "prom-client";
import type { CacheSizes } from "./cache.ts";

/** The labels, sizes and duration of a handled query. */
export interface Handled {
  transport: "udp" | "tcp";
  family: "1" | "2";
  type: string;
  zone: string;
  /** The plugin that has answered, or "" if none has. */
  plugin: string;
  rcode: number;
  queryBytes: number;
  replyBytes: number;
  seconds: number;
}

/** The state of a server block when the metrics are read. */
export interface ServerState {
  zones: readonly string[];
  plugins: readonly string[];
  caches: readonly CacheSizes[];
}

export interface DnsMetrics {
  registry: Registry;
  handled(question: Handled): void;
  cache: { hit(denial: boolean): void; miss(): void };
  forwarded(to: string, rcode: string, seconds: number): void;
  /** Counts queries that are forwarded while all upstreams are unhealthy. */
  allUnhealthy: Counter;
  /** Counts queries whose handler has thrown an exception. */
  panics: Counter;
  reloadFailed: Counter;
  /** Registers the metrics that are computed on each scrape. */
  observe(servers: () => readonly ServerState[]): void;
}

const RCODES = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"];
/**
 * Query types with their own label value. The list bounds cardinality, since clients can send any
 * type.
 */
const TYPES = new Set([
  "A",
  "AAAA",
  "CNAME",
  "DNSKEY",
  "DS",
  "MX",
  "NS",
  "PTR",
  "SOA",
  "SRV",
  "TXT",
  "HTTPS",
  "ANY",
]);
const SERVER = { server: "dns://:53", view: "" };
const CACHE = { ...SERVER, zones: "." };
const SECONDS = exponentialBuckets(0.00025, 2, 16);
const BYTES = [0, 100, 200, 300, 400, 511, 1023, 2047, 4095, 8291, 16_000, 32_000, 48_000, 64_000];

/**
 * Creates the DNS server's metrics. They have the names, labels and buckets of CoreDNS's, so that
 * dashboards for it work.
 */
export function createMetrics(): DnsMetrics {
  const registry = new Registry();
  registerProcessMetrics(registry);
  const registers = [registry];

  const counter = (name: string, help: string, labelNames: string[] = []) =>
    new Counter({ name, help, labelNames, registers });
  const histogram = (name: string, help: string, buckets: number[], labelNames: string[]) =>
    new Histogram({ name, help, buckets, labelNames, registers });

  const build = { version: `flotilla-${FLOTILLA_VERSION}`, revision: BUILD.commit };
  new Gauge({
    name: "coredns_build_info",
    help: "the version; always 1",
    labelNames: Object.keys(build),
    registers,
  }).set(build, 1);

  const baseLabels = ["server", "zone", "view"];
  const requests = counter("coredns_dns_requests_total", "DNS requests", [
    ...baseLabels,
    "proto",
    "family",
    "type",
  ]);
  const responses = counter("coredns_dns_responses_total", "DNS responses", [
    ...baseLabels,
    "rcode",
    "plugin",
  ]);
  const duration = histogram(
    "coredns_dns_request_duration_seconds",
    "time to handle a request",
    SECONDS,
    baseLabels,
  );
  const querySize = histogram("coredns_dns_request_size_bytes", "size of requests", BYTES, [
    ...baseLabels,
    "proto",
  ]);
  const replySize = histogram("coredns_dns_response_size_bytes", "size of responses", BYTES, [
    ...baseLabels,
    "proto",
  ]);

  const hits = counter("coredns_cache_hits_total", "replies from the cache", [
    ...Object.keys(CACHE),
    "type",
  ]);
  const misses = counter("coredns_cache_misses_total", "cache misses", Object.keys(CACHE));
  const forwards = histogram(
    "coredns_proxy_request_duration_seconds",
    "time of requests to upstream servers",
    SECONDS,
    ["proxy_name", "to", "rcode"],
  );

  const getSeries = ({ transport: proto, family, zone, plugin, rcode }: Handled, type: string) => {
    const labels = { ...SERVER, zone };
    return {
      request: requests.labels({ ...labels, proto, family, type }),
      response: responses.labels({ ...labels, rcode: RCODES[rcode] ?? String(rcode), plugin }),
      duration: duration.labels(labels),
      querySize: querySize.labels({ ...labels, proto }),
      replySize: replySize.labels({ ...labels, proto }),
    };
  };
  // Looking up a series by its labels costs more than answering a query, so the series are cached.
  const series = new Map<string, ReturnType<typeof getSeries>>();

  return {
    registry,
    handled(query) {
      const type = TYPES.has(query.type) ? query.type : "other";
      const key = `${query.transport} ${query.family} ${type} ${query.zone} ${query.plugin} ${query.rcode}`;
      let one = series.get(key);
      if (!one) {
        one = getSeries(query, type);
        series.set(key, one);
      }

      one.request.inc();
      one.response.inc();
      one.duration.observe(query.seconds);
      one.querySize.observe(query.queryBytes);
      one.replySize.observe(query.replyBytes);
    },
    cache: {
      hit: (denial) => hits.inc({ ...CACHE, type: denial ? "denial" : "success" }),
      miss: () => misses.inc(CACHE),
    },
    forwarded: (to, rcode, seconds) =>
      forwards.observe({ proxy_name: "forward", to, rcode }, seconds),
    allUnhealthy: counter(
      "coredns_forward_healthcheck_broken_total",
      "queries that were forwarded while all upstreams were unhealthy",
    ),
    panics: counter("coredns_panics_total", "queries whose handler has failed with an exception"),
    reloadFailed: counter("coredns_reload_failed_total", "Corefiles that could not be used"),
    observe: (servers) => registerServerMetrics(registry, servers),
  };
}

function registerServerMetrics(registry: Registry, servers: () => readonly ServerState[]): void {
  new Gauge({
    name: "coredns_cache_entries",
    help: "replies in the cache",
    labelNames: [...Object.keys(CACHE), "type"],
    registers: [registry],
    collect() {
      const caches = servers().flatMap((server) => server.caches);
      for (const type of ["success", "denial"] as const) {
        const entries = caches.reduce((sum, cache) => sum + cache[type], 0);
        this.set({ ...CACHE, type }, entries);
      }
    },
  });

  new Gauge({
    name: "coredns_plugin_enabled",
    help: "1 for each plugin of a server block",
    labelNames: ["server", "zone", "view", "name"],
    registers: [registry],
    collect() {
      this.reset();
      for (const { zones, plugins } of servers()) {
        for (const zone of zones) {
          for (const name of plugins) this.set({ ...SERVER, zone: `${zone}.`, name }, 1);
        }
      }
    },
  });
}
