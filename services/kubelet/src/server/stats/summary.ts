import { statfs } from "node:fs/promises";
import { rfc3339 } from "@flotilla/base";
import type { PressureStall } from "../../cgroups/pressure.ts";
import type { InterfaceCounters } from "./network.ts";
import type { ProcessUsage } from "./processes.ts";
import type { ContainerUsage, NodeUsage, PodUsage } from "./source.ts";

export interface SummaryInput {
  nodeName: string;
  startedAtMs: number;
  memoryBytes: number;
  rootDirectory: string;
}

/**
 * Returns the contents of /stats/summary (stats/v1alpha1).
 * @param onlyCpuAndMemory whether disks and networks are omitted, which is faster
 */
export async function buildStatsSummary(
  usage: NodeUsage,
  processes: readonly ProcessUsage[],
  input: SummaryInput,
  onlyCpuAndMemory: boolean,
): Promise<object> {
  const time = rfc3339(usage.atMs);
  const disk = onlyCpuAndMemory ? undefined : await readDiskStats(input.rootDirectory, time);
  const cpu = cpuAt(time);
  const io = (psi: PressureStall | undefined) => (psi ? { io: { time, psi } } : {});

  const container = (each: ContainerUsage) => ({
    name: each.name,
    startTime: rfc3339(each.startedAtMs),
    cpu: cpu(each.cpuNanoCores, each.cpuNs, each.cgroup?.pressures?.cpu),
    memory: { time, ...sumMemoryStats([each]), psi: each.cgroup?.pressures?.memory },
    ...io(each.cgroup?.pressures?.io),
    ...(disk && {
      rootfs: { ...disk, usedBytes: each.writable.bytes, inodesUsed: each.writable.inodes },
    }),
  });

  const pod = (each: PodUsage) => {
    const sum = (of: (container: ContainerUsage) => number) =>
      each.containers.reduce((total, one) => total + of(one), 0);
    return {
      podRef: { name: each.name, namespace: each.namespace, uid: each.uid },
      startTime: rfc3339(Math.min(...each.containers.map(({ startedAtMs }) => startedAtMs))),
      containers: each.containers.map(container),
      cpu: cpu(
        sum((one) => one.cpuNanoCores),
        sum((one) => one.cpuNs),
      ),
      memory: { time, ...sumMemoryStats(each.containers) },
      ...(onlyCpuAndMemory ? {} : { network: buildNetworkStats(each.interfaces, time) }),
    };
  };

  const available = Math.max(0, input.memoryBytes - usage.workingSetBytes);
  const podsMemory = {
    time,
    availableBytes: available,
    ...sumMemoryStats(usage.pods.flatMap(({ containers }) => containers)),
  };
  const memory = usage.cgroup ? { ...podsMemory, ...sumMemoryStats([usage]) } : podsMemory;

  const systemContainer = ({
    name,
    startedAtMs,
    cpuNanoCores,
    cpuNs,
    memoryBytes,
  }: ProcessUsage) => ({
    name,
    startTime: rfc3339(startedAtMs),
    cpu: cpu(cpuNanoCores, cpuNs),
    memory: { time, usageBytes: memoryBytes, workingSetBytes: memoryBytes, rssBytes: memoryBytes },
  });
  const allPods = {
    name: "pods",
    startTime: rfc3339(input.startedAtMs),
    cpu: cpu(usage.allPods.cpuNanoCores, usage.allPods.cpuNs),
    memory: podsMemory,
  };

  const node = {
    nodeName: input.nodeName,
    systemContainers: [...processes.map(systemContainer), allPods],
    startTime: rfc3339(input.startedAtMs),
    cpu: cpu(usage.cpuNanoCores, usage.cpuNs, usage.pressures.cpu),
    memory: { ...memory, psi: usage.pressures.memory },
    ...io(usage.pressures.io),
    ...(disk && { fs: disk, runtime: { imageFs: disk } }),
  };
  return { node, pods: usage.pods.map(pod) };
}

/** Returns a function that formats the CPU usage at this time. */
const cpuAt = (time: string) => (cpuNanoCores: number, cpuNs: number, psi?: PressureStall) => ({
  time,
  usageNanoCores: cpuNanoCores,
  usageCoreNanoSeconds: Math.round(cpuNs),
  psi,
});

/**
 * Returns what these containers use together. Clients expect all of these fields. If a container's
 * cgroup can't be read, only its working set is known, which then also counts as its usage.
 */
function sumMemoryStats<T extends Pick<ContainerUsage, "cgroup" | "workingSetBytes">>(
  containers: readonly T[],
): object {
  const sum = (of: (container: T) => number | undefined) =>
    containers.reduce((total, one) => total + (of(one) ?? 0), 0);
  return {
    usageBytes: sum((one) => one.cgroup?.memory.usage ?? one.workingSetBytes),
    workingSetBytes: sum((one) => one.workingSetBytes),
    rssBytes: sum((one) => one.cgroup?.memory.rss),
    pageFaults: sum((one) => one.cgroup?.faults.minor),
    majorPageFaults: sum((one) => one.cgroup?.faults.major),
  };
}

async function readDiskStats(path: string, time: string): Promise<object | undefined> {
  const { bsize, blocks, bavail, bfree, files, ffree } = await statfs(path);
  return {
    time,
    availableBytes: bavail * bsize,
    capacityBytes: blocks * bsize,
    usedBytes: (blocks - bfree) * bsize,
    inodesFree: ffree,
    inodes: files,
    inodesUsed: files - ffree,
  };
}

function buildNetworkStats(
  interfaces: readonly InterfaceCounters[],
  time: string,
): object | undefined {
  const counters = interfaces.map(({ name, received, sent }) => ({
    name,
    rxBytes: received.bytes,
    rxErrors: received.errors,
    txBytes: sent.bytes,
    txErrors: sent.errors,
  }));
  return counters.length === 0 ? undefined : { time, ...counters[0], interfaces: counters };
}
