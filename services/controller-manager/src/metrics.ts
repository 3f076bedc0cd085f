import type { ReconcilerMetrics } from "@flotilla/controller";
import { registerProcessMetrics } from "@flotilla/process/process-metrics.ts";
import { registerWorkQueueMetrics } from "@flotilla/process/work-queue-metrics.ts";
import { Counter, Gauge, Registry } from "prom-client";

/** Creates the metrics, with upstream's names for work queues and one counter of results. */
export function createMetrics(): {
  registry: Registry;
  reconcilers: ReconcilerMetrics;
  setLeader: (isLeader: boolean) => void;
} {
  const registry = new Registry();
  const registers = [registry];
  registerProcessMetrics(registry);

  const outcomes = new Counter({
    name: "controller_reconcile_total",
    help: "reconciled keys by outcome",
    labelNames: ["name", "result"],
    registers,
  });
  const slowed = new Counter({
    name: "controller_slowed_keys_total",
    help: "keys throttled because they were in a hot loop",
    labelNames: ["name"],
    registers,
  });
  const leading = new Gauge({
    name: "leader_election_master_status",
    help: "1 while this process leads",
    labelNames: ["name"],
    registers,
  });

  return {
    registry,
    reconcilers: {
      queue: registerWorkQueueMetrics(registry),
      reconciled: (name, result) => outcomes.inc({ name, result }),
      slowed: (name) => slowed.inc({ name }),
    },
    setLeader: (isLeader) => leading.set({ name: "kube-controller-manager" }, isLeader ? 1 : 0),
  };
}
