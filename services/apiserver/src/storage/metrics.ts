import { Counter, Gauge, type Registry } from "prom-client";
import type { EtcdStore } from "./etcd-store.ts";

/**
 * Registers metrics about stored objects and watches, with upstream's names. Their values are computed when the metrics are read.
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
        for (const resource of store.resources.keys()) this.set({ resource }, value(resource));
      },
    });
  gauge("apiserver_storage_objects", "Number of stored objects by resource.", (resource) => store.cache(resource).size);
  gauge("apiserver_registered_watchers", "Watches that are open, by resource.", (resource) => store.cache(resource).watchers);
  new Counter({
    name: "apiserver_storage_list_total",
    help: "Number of lists that were read from etcd and not from the cache, by resource.",
    labelNames: ["resource"],
    registers,
    collect() {
      this.reset();
      for (const resource of store.resources.keys()) this.inc({ resource }, store.loads);
    },
  });
}
