import { sleep } from "@flotilla/base";
import { readUsage } from "@flotilla/linux/cgroups.ts";
import type * as cri from "@flotilla/rpc/cri";
import { type CgroupUsage, readCgroup, readCgroupAt } from "../../cgroups/cgroup.ts";
import { nodePressures, type PressureStalls } from "../../cgroups/pressure.ts";
import { LABEL } from "../../cri/labels.ts";
import { emptyObservation, latest } from "../../cri/observed.ts";
import type { MainProcess } from "../../cri/runtime.ts";
import type { WorkerDeps } from "../../worker/deps.ts";
import { type InterfaceCounters, readNetwork } from "./network.ts";

/** The resources that a running container uses. */
export interface ContainerUsage {
  name: string;
  id: string;
  image: string;
  startedAtMs: number;
  cpuNs: number;
  /** The average CPU usage since the last sample. */
  cpuNanoCores: number;
  workingSetBytes: number;
  writable: { bytes: number; inodes: number };
  cgroup: CgroupUsage | undefined;
}

export interface PodUsage {
  namespace: string;
  name: string;
  uid: string;
  containers: ContainerUsage[];
  sandboxId: string;
  /** The counters of the pod's network interfaces. Empty if the pod uses the host network. */
  interfaces: InterfaceCounters[];
}

interface Totals {
  cpuNs: number;
  cpuNanoCores: number;
  workingSetBytes: number;
}

/**
 * The resource usage of a node and its pods. The totals come from the node's cgroup, or from its
 * pods if the node has no cgroup. The host's totals would include other nodes.
 */
export interface NodeUsage extends Totals {
  atMs: number;
  /** The total usage of all pods. The CPU time includes terminated pods. */
  allPods: Totals;
  cgroup: CgroupUsage | undefined;
  pressures: PressureStalls;
  pods: PodUsage[];
}

/** The shortest time between two samples. CPU usage is computed from their difference. */
const SAMPLE_MS = 250;
/** A sample that is older than this isn't used to compute the current CPU usage. */
const MAX_SAMPLE_MS = 60_000;

interface Sample {
  atMs: number;
  cpuNs: Map<string, number>;
  node: Totals | undefined;
}

type UsageDeps = Pick<WorkerDeps, "clock" | "podCache" | "runtime">;

/**
 * Measures the resources that the pods of this node use, with the counters of the runtime and the
 * kernel. Calls at the same time share one result.
 */
export class UsageSource {
  private readonly deps: UsageDeps;
  private readonly nodeCgroup: string | undefined;
  private last: Sample | undefined;
  private totalNs = 0;
  /** The latest statistics of each container, whose CPU time is part of `totalNs`. */
  private readonly counted = new Map<string, cri.ContainerStats>();
  private readonly processes = new Map<string, MainProcess | undefined>();
  private reading: Promise<NodeUsage> | undefined;

  constructor(deps: UsageDeps, nodeCgroup: string | undefined) {
    this.deps = deps;
    this.nodeCgroup = nodeCgroup;
  }

  read(): Promise<NodeUsage> {
    this.reading ??= this.measure().finally(() => {
      this.reading = undefined;
    });
    return this.reading;
  }

  private async measure(): Promise<NodeUsage> {
    const { clock } = this.deps;
    const ageMs = this.last ? clock.monotonic() - this.last.atMs : Number.POSITIVE_INFINITY;
    if (ageMs > MAX_SAMPLE_MS) {
      this.advance(await this.listStats());
      await sleep(clock, SAMPLE_MS);
    } else if (ageMs < SAMPLE_MS) {
      await sleep(clock, SAMPLE_MS - ageMs);
    }

    const stats = await this.listStats();
    const rates = this.advance(stats);
    const pods = await this.pods(stats, rates);

    const containers = pods.flatMap((pod) => pod.containers);
    const sum = (of: (container: ContainerUsage) => number) =>
      containers.reduce((total, container) => total + of(container), 0);
    const allPods = {
      cpuNs: this.totalNs,
      cpuNanoCores: sum((container) => container.cpuNanoCores),
      workingSetBytes: sum((container) => container.workingSetBytes),
    };

    const node = this.last?.node;
    const cgroup = node && this.nodeCgroup ? await readCgroupAt(this.nodeCgroup) : undefined;
    return {
      atMs: clock.now(),
      ...(node ?? allPods),
      allPods,
      cgroup,
      pressures: cgroup?.pressures ?? (await nodePressures()),
      pods,
    };
  }

  /**
   * Lists the statistics of containers. Omits containers that the runtime couldn't measure. A zero
   * would be followed by a false burst.
   */
  private async listStats(): Promise<cri.ContainerStats[]> {
    const stats = await this.deps.runtime.listContainerStats();
    return stats.filter(({ cpu, memory }) => cpu ?? memory);
  }

  /**
   * Reads the node's cgroup.
   * @param seconds the time since the last sample
   */
  private nodeTotals(seconds: number): Totals | undefined {
    const usage = this.nodeCgroup ? readUsage(this.nodeCgroup) : undefined;
    if (!usage) return undefined;
    const usedNs = Math.max(0, usage.cpuNs - (this.last?.node?.cpuNs ?? usage.cpuNs));
    return {
      cpuNs: usage.cpuNs,
      cpuNanoCores: Math.round(usedNs / seconds),
      workingSetBytes: usage.memoryBytes,
    };
  }

  /**
   * Takes a new sample. Returns the CPU usage of each container since the last one, in nanocores.
   */
  private advance(stats: readonly cri.ContainerStats[]): Map<string, number> {
    const before = this.last;
    const atMs = this.deps.clock.monotonic();
    const seconds = Math.max(0.001, (atMs - (before?.atMs ?? atMs)) / 1000);
    const now: Sample = {
      atMs,
      cpuNs: new Map(stats.map((each) => [getStatsId(each), getCpuUsageNanos(each)])),
      node: this.nodeTotals(seconds),
    };
    this.last = now;
    this.addToTotal(stats);

    const rates = new Map<string, number>();
    for (const [id, cpuNs] of now.cpuNs) {
      const usedNs = Math.max(0, cpuNs - (before?.cpuNs.get(id) ?? 0));
      rates.set(id, before?.cpuNs.has(id) ? Math.round(usedNs / seconds) : 0);
    }
    return rates;
  }

  /**
   * Adds the containers' new CPU time to the total. A container can be missing from a sample, so it
   * is remembered until it has been removed.
   */
  private addToTotal(stats: readonly cri.ContainerStats[]): void {
    for (const each of stats) {
      const before = this.counted.get(getStatsId(each));
      this.totalNs += Math.max(0, getCpuUsageNanos(each) - (before ? getCpuUsageNanos(before) : 0));
    }

    for (const [id, { attributes }] of this.counted) {
      const pod = this.deps.podCache.peek(attributes?.labels[LABEL.podUid] ?? "");
      if (!pod?.containers.some((container) => container.id === id)) this.counted.delete(id);
    }
    for (const each of stats) this.counted.set(getStatsId(each), each);
  }

  private async pods(
    stats: readonly cri.ContainerStats[],
    rates: ReadonlyMap<string, number>,
  ): Promise<PodUsage[]> {
    for (const id of this.processes.keys()) if (!rates.has(id)) this.processes.delete(id);

    const pods = new Map<string, PodUsage>();

    const add = async (each: cri.ContainerStats): Promise<void> => {
      const labels = each.attributes?.labels ?? {};
      const uid = labels[LABEL.podUid];
      if (!uid) return;

      const seen = this.deps.podCache.peek(uid) ?? emptyObservation(uid);
      const sandbox = seen.sandboxes[0];
      const pod = pods.get(uid) ?? {
        namespace: labels[LABEL.podNamespace] ?? "",
        name: labels[LABEL.podName] ?? "",
        uid,
        containers: [],
        sandboxId: sandbox?.id ?? "",
        interfaces: [],
      };
      pods.set(uid, pod);

      const id = getStatsId(each);
      const name = labels[LABEL.containerName] ?? each.attributes?.metadata?.name ?? "";
      const observed = latest(seen, name);
      const main = await this.findProcess(id);
      const cgroup = main && (await readCgroup(main, id));

      pod.containers.push({
        name,
        id,
        image: observed?.image ?? "",
        startedAtMs: observed?.startedAtMs ?? 0,
        cpuNs: getCpuUsageNanos(each),
        cpuNanoCores: rates.get(id) ?? 0,
        workingSetBytes: Number(each.memory?.workingSetBytes?.value ?? 0),
        writable: {
          bytes: Number(each.writableLayer?.usedBytes?.value ?? 0),
          inodes: Number(each.writableLayer?.inodesUsed?.value ?? 0),
        },
        cgroup,
      });

      // All containers of a pod share its network namespace. A hostNetwork pod has no pod IP.
      if (main && cgroup && sandbox && sandbox.ips.length > 0) {
        pod.interfaces = await readNetwork(main);
      }
    };

    await Promise.all(stats.map(add));
    return [...pods.values()];
  }

  /** Returns the container's init process. It is cached, unless it has counters, which change. */
  private async findProcess(id: string): Promise<MainProcess | undefined> {
    if (this.processes.has(id)) return this.processes.get(id);

    try {
      const main = await this.deps.runtime.mainProcess(id);
      if (!main?.procFiles) this.processes.set(id, main);
      return main;
    } catch {
      // Nothing is cached, so the container only lacks these statistics until the runtime responds
      // again.
      return undefined;
    }
  }
}

const getStatsId = (stats: cri.ContainerStats): string => stats.attributes?.id ?? "";
const getCpuUsageNanos = (stats: cri.ContainerStats): number =>
  Number(stats.cpu?.usageCoreNanoSeconds?.value ?? 0);
