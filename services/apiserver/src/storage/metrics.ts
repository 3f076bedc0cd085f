import type { Definitions } from "@flotilla/api";
import { Counter, Gauge, Histogram, type Registry } from "prom-client";
import type { EtcdStore } from "./etcd-store.ts";
import { storageName } from "./keys.ts";

const ETCD_SECONDS = [
  0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45,
  60,
];

/**
 * Returns the metric labels of a resource. Upstream's label for "example.com/widgets" is
 * "widgets.example.com".
 */
const toLabels = (storageResource: string) => ({
  resource: storageResource.split("/").reverse().join("."),
});

/**
 * Registers metrics about stored objects and watches, with upstream's names. Their values are
 * computed when the metrics are read.
 */
export function registerStorageMetrics(registry: Registry, store: EtcdStore): void {
  const registers = [registry];

  const gauge = (name: string, help: string, value: (resource: string) => number) =>
    new Gauge({
      name,
      help,
      labelNames: ["resource"],
      registers,
      collect() {
        this.reset();
        for (const resource of store.resources.keys()) {
          this.set(toLabels(resource), value(resource));
        }
      },
    });

  gauge(
    "apiserver_storage_objects",
    "Number of stored objects by resource.",
    (resource) => store.cache(resource).size,
  );
  gauge(
    "apiserver_registered_watchers",
    "Watches that are open, by resource.",
    (resource) => store.cache(resource).watchers,
  );

  new Counter({
    name: "apiserver_storage_list_total",
    help: "Number of lists that were read from etcd and not from the cache, by resource.",
    labelNames: ["resource"],
    registers,
    collect() {
      this.reset();
      for (const [resource, count] of store.lists) this.inc(toLabels(resource), count);
    },
  });
}

/**
 * Registers metrics about the API server's requests to etcd, with upstream's names, labels and
 * buckets.
 */
export function registerEtcdMetrics(
  registry: Registry,
  store: Pick<EtcdStore, "onRequest">,
  definitions: Pick<Definitions, "all">,
): void {
  const common = { labelNames: ["group", "operation", "resource"], registers: [registry] };

  const help = "Latency of requests to etcd in seconds, including retries.";
  const duration = new Histogram({
    name: "etcd_request_duration_seconds",
    help,
    buckets: ETCD_SECONDS,
    ...common,
  });
  const requests = new Counter({
    name: "etcd_requests_total",
    help: "Requests to etcd.",
    ...common,
  });
  const errors = new Counter({
    name: "etcd_request_errors_total",
    help: "Requests to etcd that have failed.",
    ...common,
  });

  const resources = new Map<string, { group: string; resource: string }>();
  store.onRequest = (operation, stored, seconds, failed) => {
    let found = resources.get(stored);
    if (!found) {
      // Records such as the leases of API servers have no definition.
      found = definitions.all().find((def) => def.storage && storageName(def) === stored)
        ?.storage ?? { group: "", resource: stored };
      resources.set(stored, found);
    }

    const labels = { group: found.group, operation, resource: found.resource };
    duration.observe(labels, seconds);
    requests.inc(labels);
    if (failed) errors.inc(labels);
  };
}
