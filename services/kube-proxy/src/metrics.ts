import type { IpFamily } from "@flotilla/base";
import { type Counts, newCounts } from "@flotilla/forwarding";
import { registerProcessMetrics } from "@flotilla/process/process-metrics.ts";
import {
  Counter,
  exponentialBuckets,
  Gauge,
  Histogram,
  linearBuckets,
  Registry,
} from "prom-client";
import type { Forwarder } from "./mode.ts";

export interface ProxyMetrics {
  registry: Registry;
  counts: Counts;
  rules: Gauge;
  /** Records a sync whose rules are in effect, with its duration and the Unix time. */
  synced(seconds: number, atSeconds: number): void;
  /** Records how long it took from a change of a pod or Service until its rules were in effect. */
  programmed(family: string, seconds: number): void;
}

const PROGRAMMING_SECONDS = [
  0.25,
  0.5,
  ...linearBuckets(1, 1, 59),
  ...linearBuckets(60, 5, 12),
  ...linearBuckets(120, 30, 7),
];

/**
 * Creates kube-proxy's metrics. Those that upstream also has use upstream's names, labels and
 * buckets.
 * @param families the node's IP families. Upstream syncs each separately, while here one sync
 *   counts for all of them
 */
export function createMetrics(families: readonly IpFamily[]): ProxyMetrics {
  const registry = new Registry();
  registerProcessMetrics(registry);
  const registers = [registry];

  const counts = newCounts();
  const total = (name: string, help: string, count: keyof Counts) =>
    new Counter({
      name: `flotilla_kubeproxy_${name}_total`,
      help,
      registers,
      collect() {
        this.reset();
        this.inc(counts[count]);
      },
    });

  total("connections", "TCP connections accepted", "connections");
  total("connections_refused", "TCP connections that no endpoint accepted", "refused");
  total("udp_flows", "UDP flows opened", "flows");

  const labelNames = ["ip_family"];
  const syncDuration = new Histogram({
    name: "kubeproxy_sync_proxy_rules_duration_seconds",
    help: "time to compute and apply the proxy rules",
    buckets: exponentialBuckets(0.001, 2, 15),
    labelNames,
    registers,
  });
  const lastSync = new Gauge({
    name: "kubeproxy_sync_proxy_rules_last_timestamp_seconds",
    help: "when rules were last synced",
    labelNames,
    registers,
  });
  const programming = new Histogram({
    name: "kubeproxy_network_programming_duration_seconds",
    help: "time from a change of a pod or Service until its rules are in effect on this node",
    buckets: PROGRAMMING_SECONDS,
    labelNames,
    registers,
  });

  return {
    registry,
    counts,
    rules: new Gauge({
      name: "flotilla_kubeproxy_rules",
      help: "addresses and ports to listen on",
      registers,
    }),
    synced(seconds, atSeconds) {
      for (const ipFamily of families) {
        syncDuration.observe({ ip_family: ipFamily }, seconds);
        lastSync.set({ ip_family: ipFamily }, atSeconds);
      }
    },
    programmed: (ipFamily, seconds) => programming.observe({ ip_family: ipFamily }, seconds),
  };
}

/**
 * Exports a forwarder's connections per endpoint. A series exists from an endpoint's first
 * connection until it is removed.
 */
export function countEndpointConnections({ registry }: ProxyMetrics, forwarder: Forwarder): void {
  new Counter({
    name: "flotilla_kubeproxy_endpoint_connections_total",
    help: "TCP connections and UDP flows forwarded to an endpoint",
    labelNames: ["service", "endpoint"],
    registers: [registry],
    collect() {
      this.reset();
      for (const { service, endpoint, count } of forwarder.connections?.() ?? []) {
        this.inc({ service, endpoint }, count);
      }
    },
  });
}
