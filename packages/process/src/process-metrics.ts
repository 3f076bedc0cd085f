import { readdirSync } from "node:fs";
import { BUILD, GIT_VERSION, KUBERNETES_MAJOR, KUBERNETES_MINOR } from "@flotilla/base";
import { Counter, Gauge, type Registry } from "prom-client";

/**
 * Registers the metrics that upstream's components have about their own process. They are read only
 * when /metrics is requested.
 *
 * `collectDefaultMetrics` of prom-client has more of them, but it measures the event loop with a
 * timer of 10 ms. That alone costs an idle process half a percent of a core.
 */
export function registerProcessMetrics(registry: Registry): void {
  const registers = [registry];

  const gauge = (name: string, help: string, value: () => number) =>
    new Gauge({
      name,
      help,
      registers,
      collect() {
        this.set(value());
      },
    });

  new Counter({
    name: "process_cpu_seconds_total",
    help: "Total user and system CPU time spent in seconds.",
    registers,
    collect() {
      const { user, system } = process.cpuUsage();
      this.reset();
      this.inc((user + system) / 1e6);
    },
  });

  const startedSeconds = Date.now() / 1000 - process.uptime();
  gauge(
    "process_start_time_seconds",
    "Start time of the process since unix epoch in seconds.",
    () => startedSeconds,
  );
  gauge("process_resident_memory_bytes", "Resident memory size in bytes.", () =>
    process.memoryUsage.rss(),
  );
  gauge(
    "process_open_fds",
    "Number of open file descriptors.",
    () => readdirSync("/proc/self/fd").length,
  );

  gauge(
    "nodejs_heap_size_total_bytes",
    "Process heap size from Node.js in bytes.",
    () => process.memoryUsage().heapTotal,
  );
  gauge(
    "nodejs_heap_size_used_bytes",
    "Process heap size used from Node.js in bytes.",
    () => process.memoryUsage().heapUsed,
  );
  gauge(
    "nodejs_external_memory_bytes",
    "Node.js external memory size in bytes.",
    () => process.memoryUsage().external,
  );
}

/**
 * Registers `kubernetes_build_info`, whose labels have the version of a Kubernetes component. Those
 * about the Go toolchain are omitted.
 */
export function registerBuildInfo(registry: Registry): void {
  const labels = {
    major: KUBERNETES_MAJOR,
    minor: KUBERNETES_MINOR,
    git_version: GIT_VERSION,
    git_commit: BUILD.commit,
    git_tree_state: BUILD.clean ? "clean" : "dirty",
    build_date: BUILD.date,
  };
  const help = "The version that this component is compatible with. The value is always 1.";
  new Gauge({
    name: "kubernetes_build_info",
    help,
    labelNames: Object.keys(labels),
    registers: [registry],
  }).set(labels, 1);
}
