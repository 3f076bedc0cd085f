import { nanos } from "@flotilla/cri";
import type { Container, ContainerStats } from "@flotilla/cri/messages.ts";
import { readUsage } from "@flotilla/linux/cgroups.ts";
import { getHttpStatus } from "./api.ts";
import type { DockerContext } from "./context.ts";

interface DockerStats {
  cpu_stats?: { cpu_usage?: { total_usage?: number } };
  memory_stats?: {
    usage?: number;
    stats?: { total_inactive_file?: number; inactive_file?: number };
  };
}

type Measured = Pick<Container, "id" | "metadata" | "labels" | "annotations">;

/**
 * Lists the resource usage of containers. Omits containers whose usage is unknown. If they were
 * listed with zeros, their next sample would look like a burst of CPU usage.
 */
export async function listStats(
  context: DockerContext,
  containers: readonly Measured[],
): Promise<ContainerStats[]> {
  const results = await Promise.all(
    containers.map((container) =>
      readStats(context, container).catch((error) => {
        if (getHttpStatus(error) !== 404) {
          context.log.warn("could not read the statistics of a container", {
            container: container.id,
            error,
          });
        }
        return [];
      }),
    ),
  );
  return results.flat();
}

/**
 * Returns a container's CPU time and memory. In Docker's default cgroup they are read directly,
 * which is faster than querying the daemon.
 * @throws the daemon's error
 */
export async function readStats(
  context: DockerContext,
  container: Measured,
): Promise<ContainerStats> {
  const usage =
    readUsage(`docker/${container.id}`) ?? (await usageFromDaemon(context, container.id));
  const timestamp = nanos(context.clock.now());
  return {
    attributes: {
      id: container.id,
      metadata: container.metadata,
      labels: container.labels,
      annotations: container.annotations,
    },
    cpu: { timestamp, usageCoreNanoSeconds: { value: usage.cpuNs } },
    memory: { timestamp, workingSetBytes: { value: usage.memoryBytes } },
    writableLayer: {
      timestamp,
      fsId: { mountpoint: context.dockerRootDir },
      usedBytes: { value: 0 },
      inodesUsed: { value: 0 },
    },
  };
}

/**
 * Returns the size of what the container has written outside of its volumes, in bytes. The daemon
 * has to count all files for this.
 */
export async function layerSize(context: DockerContext, id: string): Promise<number> {
  const query = { size: true } as unknown as undefined; // the types don't have this option
  const found = (await context.docker.getContainer(id).inspect(query)) as { SizeRw?: number };
  return found.SizeRw ?? 0;
}

async function usageFromDaemon(
  context: DockerContext,
  id: string,
): Promise<{ cpuNs: number; memoryBytes: number }> {
  // The types don't have the option one-shot of API 1.41.
  const query = { stream: false, "one-shot": true } as { stream: false };
  const stats: DockerStats = await context.docker.getContainer(id).stats(query);
  const memory = stats.memory_stats;
  const inactive = memory?.stats?.total_inactive_file ?? memory?.stats?.inactive_file ?? 0;
  return {
    cpuNs: stats.cpu_stats?.cpu_usage?.total_usage ?? 0,
    memoryBytes: Math.max(0, (memory?.usage ?? 0) - inactive),
  };
}
