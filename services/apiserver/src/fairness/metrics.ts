import { Counter, Gauge, type Registry } from "prom-client";
import type { FlowController } from "./fairness.ts";

/** Registers metrics with upstream's names. Their values are computed when the metrics are read. */
export function registerFairnessMetrics(registry: Registry, fairness: FlowController): void {
  const registers = [registry];
  const labelNames = ["priority_level"];

  const gauge = (
    name: string,
    help: string,
    value: (level: FlowController["levels"] extends Map<string, infer L> ? L : never) => number,
  ) =>
    new Gauge({
      name,
      help,
      labelNames,
      registers,
      collect() {
        this.reset();
        for (const [priorityLevel, level] of fairness.levels) {
          this.set({ priority_level: priorityLevel }, value(level));
        }
      },
    });

  gauge(
    "apiserver_flowcontrol_current_inqueue_requests",
    "Requests waiting in the queues.",
    (level) => level.waitingCount,
  );
  gauge(
    "apiserver_flowcontrol_current_executing_requests",
    "Requests being served.",
    (level) => level.running,
  );
  gauge(
    "apiserver_flowcontrol_current_executing_seats",
    "Seats taken by the requests being served.",
    (level) => level.seatsRunning,
  );
  gauge(
    "apiserver_flowcontrol_nominal_limit_seats",
    "Nominal number of seats of each priority level.",
    (level) => level.limits.nominal,
  );

  new Counter({
    name: "apiserver_flowcontrol_dispatched_requests_total",
    help: "Requests that were dispatched.",
    labelNames,
    registers,
    collect() {
      this.reset();
      for (const [priorityLevel, level] of fairness.levels) {
        this.inc({ priority_level: priorityLevel }, level.dispatched);
      }
    },
  });

  new Counter({
    name: "apiserver_flowcontrol_rejected_requests_total",
    help: "Requests that were rejected.",
    labelNames: [...labelNames, "reason"],
    registers,
    collect() {
      this.reset();
      for (const [priorityLevel, level] of fairness.levels) {
        for (const [reason, count] of level.rejected) {
          this.inc({ priority_level: priorityLevel, reason }, count);
        }
      }
    },
  });
}
