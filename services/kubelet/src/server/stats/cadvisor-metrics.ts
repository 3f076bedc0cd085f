import { type Family, formatMetrics, type Sample } from "@flotilla/base/prometheus.ts";
import type { PressureStall, PressureStalls } from "../../cgroups/pressure.ts";
import type { InterfaceCounters } from "./network.ts";
import type { ContainerUsage, NodeUsage, PodUsage } from "./source.ts";

/** The node's size and IDs. */
export interface MachineSize {
  cpus: number;
  memoryBytes: number;
  machineID: string;
  systemUUID: string;
  bootID: string;
}

type Value = (container: ContainerUsage) => number | undefined;

/** The metrics of each container. Those that the kernel doesn't count on this node are omitted. */
const CONTAINER: [name: string, type: Family["type"], help: string, value: Value][] = [
  [
    "container_cpu_user_seconds_total",
    "counter",
    "Cumulative user cpu time consumed in seconds.",
    (c) => seconds(c.cgroup?.cpu.userNs),
  ],
  [
    "container_cpu_system_seconds_total",
    "counter",
    "Cumulative system cpu time consumed in seconds.",
    (c) => seconds(c.cgroup?.cpu.systemNs),
  ],
  [
    "container_cpu_cfs_periods_total",
    "counter",
    "Number of elapsed enforcement period intervals.",
    (c) => c.cgroup?.cpu.periods,
  ],
  [
    "container_cpu_cfs_throttled_periods_total",
    "counter",
    "Number of throttled period intervals.",
    (c) => c.cgroup?.cpu.throttledPeriods,
  ],
  [
    "container_cpu_cfs_throttled_seconds_total",
    "counter",
    "Total time duration the container has been throttled.",
    (c) => seconds(c.cgroup?.cpu.throttledNs),
  ],
  [
    "container_memory_working_set_bytes",
    "gauge",
    "Current working set in bytes.",
    (c) => c.workingSetBytes,
  ],
  [
    "container_memory_usage_bytes",
    "gauge",
    "Current memory usage in bytes, including all memory regardless of when it was accessed",
    (c) => c.cgroup?.memory.usage,
  ],
  [
    "container_memory_max_usage_bytes",
    "gauge",
    "Maximum memory usage recorded in bytes",
    (c) => c.cgroup?.memory.max,
  ],
  ["container_memory_rss", "gauge", "Size of RSS in bytes.", (c) => c.cgroup?.memory.rss],
  [
    "container_memory_cache",
    "gauge",
    "Number of bytes of page cache memory.",
    (c) => c.cgroup?.memory.cache,
  ],
  [
    "container_memory_swap",
    "gauge",
    "Container swap usage in bytes.",
    (c) => c.cgroup?.memory.swap,
  ],
  [
    "container_memory_mapped_file",
    "gauge",
    "Size of memory mapped files in bytes.",
    (c) => c.cgroup?.memory.mappedFile,
  ],
  [
    "container_memory_failcnt",
    "counter",
    "Number of memory usage hits limits",
    (c) => c.cgroup?.memory.failures,
  ],
  [
    "container_processes",
    "gauge",
    "Number of processes running inside the container.",
    (c) => c.cgroup?.processes,
  ],
  [
    "container_fs_usage_bytes",
    "gauge",
    "Number of bytes that are consumed by the container on this filesystem.",
    (c) => c.writable.bytes,
  ],
  [
    "container_start_time_seconds",
    "gauge",
    "Start time of the container since unix epoch in seconds.",
    (c) => c.startedAtMs / 1000,
  ],
  [
    "container_spec_cpu_period",
    "gauge",
    "CPU period of the container.",
    (c) => c.cgroup?.limits.cpuPeriodUs,
  ],
  [
    "container_spec_cpu_quota",
    "gauge",
    "CPU quota of the container.",
    (c) => c.cgroup?.limits.cpuQuotaUs,
  ],
  [
    "container_spec_cpu_shares",
    "gauge",
    "CPU share of the container.",
    (c) => c.cgroup?.limits.cpuShares,
  ],
  [
    "container_spec_memory_limit_bytes",
    "gauge",
    "Memory limit for the container.",
    (c) => c.cgroup && (c.cgroup.limits.memoryBytes ?? 0),
  ],
];

const IO: [name: string, help: string, value: "reads" | "writes" | "readBytes" | "writtenBytes"][] =
  [
    ["container_fs_reads_total", "Cumulative count of reads completed", "reads"],
    ["container_fs_writes_total", "Cumulative count of writes completed", "writes"],
    ["container_fs_reads_bytes_total", "Cumulative count of bytes read", "readBytes"],
    ["container_fs_writes_bytes_total", "Cumulative count of bytes written", "writtenBytes"],
  ];

const PRESSURE: [
  name: string,
  help: string,
  resource: keyof PressureStalls,
  kind: keyof PressureStall,
][] = (["cpu", "memory", "io"] as const).flatMap((resource) => {
  const why = `due to ${resource === "memory" ? resource : resource.toUpperCase()} congestion.`;
  const waiting = `Total time duration tasks in the container have waited ${why}`;
  const stalled = `Total time duration no tasks in the container could make progress ${why}`;
  return [
    [`container_pressure_${resource}_waiting_seconds_total`, waiting, resource, "some"],
    [`container_pressure_${resource}_stalled_seconds_total`, stalled, resource, "full"],
  ];
});

const NETWORK: [name: string, help: string, value: (counters: InterfaceCounters) => number][] = [
  [
    "container_network_receive_bytes_total",
    "Cumulative count of bytes received",
    ({ received }) => received.bytes,
  ],
  [
    "container_network_receive_packets_total",
    "Cumulative count of packets received",
    ({ received }) => received.packets,
  ],
  [
    "container_network_receive_packets_dropped_total",
    "Cumulative count of packets dropped while receiving",
    ({ received }) => received.dropped,
  ],
  [
    "container_network_receive_errors_total",
    "Cumulative count of errors encountered while receiving",
    ({ received }) => received.errors,
  ],
  [
    "container_network_transmit_bytes_total",
    "Cumulative count of bytes transmitted",
    ({ sent }) => sent.bytes,
  ],
  [
    "container_network_transmit_packets_total",
    "Cumulative count of packets transmitted",
    ({ sent }) => sent.packets,
  ],
  [
    "container_network_transmit_packets_dropped_total",
    "Cumulative count of packets dropped while transmitting",
    ({ sent }) => sent.dropped,
  ],
  [
    "container_network_transmit_errors_total",
    "Cumulative count of errors encountered while transmitting",
    ({ sent }) => sent.errors,
  ],
];

/**
 * The image label of a pod's network metrics. cAdvisor reports a pod's network for its pause
 * container, which has no container name.
 */
const SANDBOX_IMAGE = "pause";

/**
 * Renders the metrics of /metrics/cadvisor with cAdvisor's names and labels, which dashboards and
 * alerts expect.
 */
export function cadvisorMetrics(usage: NodeUsage, machineInfo: MachineSize): string {
  const { atMs, pods } = usage;
  const containers = pods.flatMap((pod) =>
    pod.containers.map((container) => ({ container, labels: containerLabels(pod, container) })),
  );

  const root = { container: "", id: "/", image: "", name: "", namespace: "", pod: "" };
  const sample = (labels: Record<string, string>, value: number | undefined): Sample[] =>
    value === undefined ? [] : [{ labels, value, atMs }];

  const families: Family[] = CONTAINER.map(([name, type, help, value]) => ({
    name,
    type,
    help,
    samples: [
      ...(name === "container_memory_working_set_bytes" ? sample(root, usage.workingSetBytes) : []),
      ...containers.flatMap(({ container, labels }) => sample(labels, value(container))),
    ],
  }));

  const cpu = [
    { labels: root, cpuNs: usage.cpuNs },
    ...containers.map(({ container, labels }) => ({ labels, cpuNs: container.cpuNs })),
  ];
  families.push({
    name: "container_cpu_usage_seconds_total",
    type: "counter",
    help: "Cumulative cpu time consumed in seconds.",
    samples: cpu.flatMap(({ labels, cpuNs }) => sample({ ...labels, cpu: "total" }, cpuNs / 1e9)),
  });

  families.push({
    name: "container_memory_failures_total",
    type: "counter",
    help: "Cumulative count of memory allocation failures.",
    samples: containers.flatMap(({ container, labels }) => [
      ...sample(
        { ...labels, failure_type: "pgfault", scope: "hierarchy" },
        container.cgroup?.faults.minor,
      ),
      ...sample(
        { ...labels, failure_type: "pgmajfault", scope: "hierarchy" },
        container.cgroup?.faults.major,
      ),
    ]),
  });

  for (const [name, help, value] of IO) {
    const samples = containers.flatMap(({ container, labels }) =>
      (container.cgroup?.io ?? []).flatMap((io) =>
        sample({ ...labels, device: io.device }, io[value]),
      ),
    );
    families.push({ name, type: "counter", help, samples });
  }

  for (const [name, help, resource, kind] of PRESSURE) {
    const time = (pressures: PressureStalls | undefined) =>
      seconds(pressures?.[resource]?.[kind].total);
    const each = containers.flatMap(({ container, labels }) =>
      sample(labels, time(container.cgroup?.pressures)),
    );
    families.push({
      name,
      type: "counter",
      help,
      samples: [...sample(root, time(usage.pressures)), ...each],
    });
  }

  for (const [name, help, value] of NETWORK) {
    const samples = pods.flatMap((pod) =>
      pod.interfaces.flatMap((counters) =>
        sample({ ...sandboxLabels(pod), interface: counters.name }, value(counters)),
      ),
    );
    families.push({ name, type: "counter", help, samples });
  }

  families.push(...machineFamilies(machineInfo));
  return formatMetrics(families);
}

function containerLabels(
  { namespace, name: pod }: PodUsage,
  { name, id, image, cgroup }: ContainerUsage,
): Record<string, string> {
  return { container: name, id: cgroup?.path ?? `/${id}`, image, name: id, namespace, pod };
}

function sandboxLabels({ namespace, name: pod, sandboxId }: PodUsage): Record<string, string> {
  return {
    container: "",
    id: `/${sandboxId}`,
    image: SANDBOX_IMAGE,
    name: sandboxId,
    namespace,
    pod,
  };
}

function machineFamilies({
  cpus,
  memoryBytes,
  machineID,
  systemUUID,
  bootID,
}: MachineSize): Family[] {
  const labels = { boot_id: bootID, machine_id: machineID, system_uuid: systemUUID };
  return [
    {
      name: "machine_cpu_cores",
      type: "gauge",
      help: "Number of logical CPU cores.",
      samples: [{ labels, value: cpus }],
    },
    {
      name: "machine_memory_bytes",
      type: "gauge",
      help: "Amount of memory installed on the machine.",
      samples: [{ labels, value: memoryBytes }],
    },
  ];
}

const seconds = (ns: number | undefined): number | undefined =>
  ns === undefined ? undefined : ns / 1e9;
