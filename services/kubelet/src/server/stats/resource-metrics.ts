import { counter, formatMetrics, gauge, type Sample } from "@flotilla/base/prometheus.ts";
import type { ContainerUsage, NodeUsage, PodUsage } from "./source.ts";

/** Renders /metrics/resource, which has the few metrics that metrics-server needs. */
export function resourceMetrics({ atMs, cpuNs, workingSetBytes, pods }: NodeUsage): string {
  const ofPod = (value: (pod: PodUsage) => number): Sample[] =>
    pods.map((pod) => ({
      labels: { namespace: pod.namespace, pod: pod.name },
      value: value(pod),
      atMs,
    }));
  const ofContainer = (value: (container: ContainerUsage) => number): Sample[] =>
    pods.flatMap((pod) =>
      pod.containers.map((each) => ({
        labels: { container: each.name, namespace: pod.namespace, pod: pod.name },
        value: value(each),
        atMs,
      })),
    );

  const sum = (pod: PodUsage, of: (container: ContainerUsage) => number) =>
    pod.containers.reduce((total, each) => total + of(each), 0);
  const node = (value: number): Sample[] => [{ labels: {}, value, atMs }];

  return formatMetrics([
    counter(
      "container_cpu_usage_seconds_total",
      "Cumulative cpu time consumed by the container in core-seconds",
      ofContainer((c) => c.cpuNs / 1e9),
    ),
    gauge(
      "container_memory_working_set_bytes",
      "Current working set of the container in bytes",
      ofContainer((c) => c.workingSetBytes),
    ),
    gauge(
      "container_start_time_seconds",
      "Start time of the container since unix epoch in seconds",
      ofContainer((c) => c.startedAtMs / 1000),
    ),
    counter(
      "node_cpu_usage_seconds_total",
      "Cumulative cpu time consumed by the node in core-seconds",
      node(cpuNs / 1e9),
    ),
    gauge(
      "node_memory_working_set_bytes",
      "Current working set of the node in bytes",
      node(workingSetBytes),
    ),
    counter(
      "pod_cpu_usage_seconds_total",
      "Cumulative cpu time consumed by the pod in core-seconds",
      ofPod((pod) => sum(pod, (c) => c.cpuNs / 1e9)),
    ),
    gauge(
      "pod_memory_working_set_bytes",
      "Current working set of the pod in bytes",
      ofPod((pod) => sum(pod, (c) => c.workingSetBytes)),
    ),
    gauge(
      "resource_scrape_error",
      "1 if there was an error while getting container metrics, 0 otherwise",
      0,
    ),
  ]);
}
