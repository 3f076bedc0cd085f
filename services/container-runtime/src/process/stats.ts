import { nanos, run, tool } from "@flotilla/cri";
import { readStat, readUsage } from "@flotilla/process/proc.ts";
import type { ContainerStats } from "@flotilla/rpc/cri";
import type { Containers } from "./containers.ts";
import type { ProcessContext } from "./context.ts";
import type { ContainerRecord } from "./state.ts";

/**
 * Returns the CPU time and memory of a container's cgroup. Without a cgroup, only its main process
 * is counted. Both are left out if they can't be read, for example after the container has exited.
 */
export function containerStats(
  context: ProcessContext,
  containers: Containers,
  record: ContainerRecord,
): ContainerStats {
  const timestamp = nanos(context.clock.now());
  const usage =
    containers.refresh(record).phase.kind === "running"
      ? (context.cgroups.usage(record.cgroups) ?? mainUsage(record))
      : undefined;
  return {
    attributes: {
      id: record.id,
      metadata: record.config.metadata,
      labels: record.config.labels,
      annotations: record.config.annotations,
    },
    cpu: usage && { timestamp, usageCoreNanoSeconds: { value: usage.cpuNs } },
    memory: usage && { timestamp, workingSetBytes: { value: usage.memoryBytes } },
    writableLayer: {
      timestamp,
      fsId: { mountpoint: context.rootDir },
      usedBytes: { value: 0 },
      inodesUsed: { value: 0 },
    },
  };
}

/** Returns the size of what the container has written outside of its volumes, in bytes. */
export async function layerSize(context: ProcessContext, record: ContainerRecord): Promise<number> {
  const { stdout } = await run([
    tool("du"),
    "-sk",
    context.containerStore.path(record.id, "layer/upper"),
  ]);
  return (Number.parseInt(stdout.toString(), 10) || 0) * 1024;
}

function mainUsage(record: ContainerRecord) {
  const stat = record.phase.kind === "running" ? readStat(record.phase.main.pid) : undefined;
  return stat && readUsage(stat);
}
