import { join } from "node:path";
import { podLimits } from "@flotilla/api";
import { podLogDirectory } from "../containers/sandbox-config.ts";
import { latest } from "../cri/observed.ts";
import { allContainers, type Pod } from "../pods/pod.ts";
import { planVolume } from "../volumes/plan.ts";
import type { WorkerDeps } from "../worker/deps.ts";
import type { DiskUnit, HostStats } from "./host-stats.ts";

/**
 * The resources that a pod uses on its node, in bytes. Under inode pressure, `disk` and `volumes`
 * are inode counts.
 */
export interface EvictionCandidate {
  pod: Pod;
  /** The working set of each container. */
  memory: ReadonlyMap<string, number>;
  /** The writable layer and the logs of each container. Empty if they weren't measured. */
  disk: ReadonlyMap<string, number>;
  /** The emptyDir volumes on disk, by name. Empty if they weren't measured. */
  volumes: ReadonlyMap<string, number>;
  /** The number of the pod's processes and threads, if they were counted. */
  processes?: number;
}

export const sum = (amounts: ReadonlyMap<string, number>): number =>
  [...amounts.values()].reduce((a, b) => a + b, 0);

/** Returns whether the pod has limits that the kubelet can only enforce by measuring files. */
export function hasDiskLimits(pod: Pod): boolean {
  const limited =
    pod.spec?.volumes?.some((v) => v.emptyDir?.sizeLimit && v.emptyDir.medium !== "Memory") ??
    false;
  return limited || podLimits(pod.spec)["ephemeral-storage"] !== undefined;
}

export async function memoryUsage(
  deps: Pick<WorkerDeps, "podCache" | "runtime">,
  pods: readonly Pod[],
): Promise<EvictionCandidate[]> {
  const stats = await deps.runtime.listContainerStats();
  const working = new Map(
    stats.map((s) => [s.attributes?.id ?? "", Number(s.memory?.workingSetBytes?.value ?? 0)]),
  );
  return pods.map((pod) => {
    const running = (deps.podCache.peek(pod.metadata.uid)?.containers ?? []).filter((c) =>
      working.has(c.id),
    );
    return {
      pod,
      memory: new Map(running.map((c) => [c.name, working.get(c.id)!])),
      disk: new Map(),
      volumes: new Map(),
    };
  });
}

/** Counts the PIDs that pods use. A container whose cgroup can't be read counts as having none. */
export async function processUsage(
  deps: Pick<WorkerDeps, "podCache" | "runtime">,
  pods: readonly Pod[],
  readCgroup: HostStats["cgroup"],
): Promise<EvictionCandidate[]> {
  const usages = await memoryUsage(deps, pods);
  for (const usage of usages) {
    for (const { id, state } of deps.podCache.peek(usage.pod.metadata.uid)?.containers ?? []) {
      // A container that can't be measured counts as empty, so that an eviction never waits for it.
      const main =
        state === "running" ? await deps.runtime.mainProcess(id).catch(() => undefined) : undefined;
      if (main) {
        usage.processes = (usage.processes ?? 0) + ((await readCgroup(main, id))?.processes ?? 0);
      }
    }
  }
  return usages;
}

/**
 * Measures all files of the pod. This is slow, so it is only done for pods with limits, or under
 * disk pressure.
 */
export async function diskUsage(
  deps: Pick<WorkerDeps, "logDirectory" | "podCache" | "rootDirectory" | "runtime">,
  { directorySizes }: HostStats,
  pod: Pod,
  unit: DiskUnit = "bytes",
): Promise<EvictionCandidate> {
  const observed = deps.podCache.peek(pod.metadata.uid);
  const disk = new Map<string, number>();
  const logs = podLogDirectory(deps.logDirectory, pod);
  const containers = allContainers(pod).map((c) => c.name);

  const volumes: { name: string; path: string }[] = [];
  for (const volume of pod.spec?.volumes ?? []) {
    const plan = planVolume(deps.rootDirectory, pod, volume);
    if (plan.kind === "emptyDir" && !plan.memory) {
      volumes.push({ name: volume.name, path: plan.path });
    }
  }
  const volumePaths = volumes.map((v) => v.path);
  const sizes = await directorySizes(volumePaths, { followLinks: false, unit });
  const logPaths = containers.map((name) => join(logs, name));
  // The logs of Docker's containers are behind symlinks.
  const logSizes = await directorySizes(logPaths, { followLinks: true, unit });

  for (const name of containers) {
    const container = observed && latest(observed, name);
    // A container that can't be measured counts as empty, so that an eviction never waits for it.
    const layer = container
      ? await deps.runtime.containerStats(container.id).catch(() => undefined)
      : undefined;
    const written = layer?.writableLayer?.[unit === "bytes" ? "usedBytes" : "inodesUsed"];
    disk.set(name, (logSizes.get(join(logs, name)) ?? 0) + Number(written?.value ?? 0));
  }

  return {
    pod,
    memory: new Map(),
    disk,
    volumes: new Map(volumes.map((v) => [v.name, sizes.get(v.path) ?? 0])),
  };
}
