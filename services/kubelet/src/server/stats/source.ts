import { sleep } from "@flotilla/base";
import { readUsage } from "@flotilla/linux/cgroups.ts";
import type * as cri from "@flotilla/rpc/cri";
import { type CgroupUsage, readCgroup, readCgroupAt } from "../../cgroups/cgroup.ts";
import { nodePressures, type PressureStalls } from "../../cgroups/pressure.ts";
import { LABEL } from "../../cri/labels.ts";
import { emptyObservation, latest } from "../../cri/observed.ts";
import type { WorkerDeps } from "../../worker/deps.ts";
import { type InterfaceCounters, readNetwork } from "./network.ts";

/** The resources that a running container uses. */
export interface ContainerUsage {
  name: string;
  id: string;
  image: string;
  startedAt_ms: number;
  cpu_ns: number;
  /** The average CPU usage since the last sample. */
  cpu_nanoCores: number;
  workingSet_bytes: number;
  writable: { bytes: number; inodes: number };
  cgroup: CgroupUsage | undefined;
}

export interface PodUsage {
  namespace: string;
  name: string;
  uid: string;
  containers: ContainerUsage[];
  sandboxId: string;
  /** Empty if the pod uses the host network. */
  interfaces: InterfaceCounters[];
}

interface Totals {
  cpu_ns: number;
  cpu_nanoCores: number;
  workingSet_bytes: number;
}

/** The totals are those of the node's cgroup, or without one those of its pods. The host's would include other nodes. */
export interface NodeUsage extends Totals {
  at_ms: number;
  /** The CPU time includes terminated pods. */
  allPods: Totals;
  cgroup: CgroupUsage | undefined;
  pressures: PressureStalls;
  pods: PodUsage[];
}

/** The shortest time between two samples. CPU usage is computed from their difference. */
const SAMPLE_MS = 250;
/** A sample that is older than this isn't used to compute the current CPU usage. */
const SAMPLE_MAX_MS = 60_000;

interface Sample {
  at_ms: number;
  cpu_ns: Map<string, number>;
  node: Totals | undefined;
}

type UsageDeps = Pick<WorkerDeps, "clock" | "podCache" | "runtime">;

/**
 * Measures the resources that the pods of this node use, with the counters of the runtime and the kernel. Calls at the same time
 * share one result.
 */
export class UsageSource {
  private readonly deps: UsageDeps;
  private readonly nodeCgroup: string | undefined;
  private last: Sample | undefined;
  private total_ns = 0;
  private readonly processes = new Map<string, number | undefined>();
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
    const { clock, runtime } = this.deps;
    const age_ms = this.last ? clock.monotonic() - this.last.at_ms : Number.POSITIVE_INFINITY;
    if (age_ms > SAMPLE_MAX_MS) {
      this.advance(await runtime.listContainerStats());
      await sleep(clock, SAMPLE_MS);
    } else if (age_ms < SAMPLE_MS) await sleep(clock, SAMPLE_MS - age_ms);
    const stats = await runtime.listContainerStats();
    const rates = this.advance(stats);
    const pods = await this.pods(stats, rates);
    const containers = pods.flatMap((pod) => pod.containers);
    const sum = (of: (container: ContainerUsage) => number) => containers.reduce((total, container) => total + of(container), 0);
    const allPods = {
      cpu_ns: this.total_ns,
      cpu_nanoCores: sum((container) => container.cpu_nanoCores),
      workingSet_bytes: sum((container) => container.workingSet_bytes),
    };
    const node = this.last?.node;
    const cgroup = node && this.nodeCgroup ? await readCgroupAt(this.nodeCgroup) : undefined;
    return { at_ms: clock.now(), ...(node ?? allPods), allPods, cgroup, pressures: cgroup?.pressures ?? (await nodePressures()), pods };
  }

  /** Reads the node's cgroup. @param seconds the time since the last sample */
  private nodeTotals(seconds: number): Totals | undefined {
    const usage = this.nodeCgroup ? readUsage(this.nodeCgroup) : undefined;
    if (!usage) return undefined;
    const used_ns = Math.max(0, usage.cpu_ns - (this.last?.node?.cpu_ns ?? usage.cpu_ns));
    return { cpu_ns: usage.cpu_ns, cpu_nanoCores: Math.round(used_ns / seconds), workingSet_bytes: usage.memory_bytes };
  }

  /** Takes a new sample. Returns the CPU usage of each container since the last one, in nanocores. */
  private advance(stats: readonly cri.ContainerStats[]): Map<string, number> {
    const before = this.last;
    const at_ms = this.deps.clock.monotonic();
    const seconds = Math.max(0.001, (at_ms - (before?.at_ms ?? at_ms)) / 1000);
    const now: Sample = { at_ms, cpu_ns: new Map(stats.map((each) => [idOf(each), cpuOf(each)])), node: this.nodeTotals(seconds) };
    this.last = now;
    const rates = new Map<string, number>();
    for (const [id, cpu_ns] of now.cpu_ns) {
      const used_ns = Math.max(0, cpu_ns - (before?.cpu_ns.get(id) ?? 0));
      this.total_ns += used_ns;
      rates.set(id, before?.cpu_ns.has(id) ? Math.round(used_ns / seconds) : 0);
    }
    return rates;
  }

  private async pods(stats: readonly cri.ContainerStats[], rates: ReadonlyMap<string, number>): Promise<PodUsage[]> {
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
      const id = idOf(each);
      const name = labels[LABEL.containerName] ?? each.attributes?.metadata?.name ?? "";
      const observed = latest(seen, name);
      const pid = await this.processOf(id);
      const cgroup = pid === undefined ? undefined : await readCgroup(pid, id);
      pod.containers.push({
        name,
        id,
        image: observed?.image ?? "",
        startedAt_ms: observed?.startedAt_ms ?? 0,
        cpu_ns: cpuOf(each),
        cpu_nanoCores: rates.get(id) ?? 0,
        workingSet_bytes: Number(each.memory?.workingSetBytes?.value ?? 0),
        writable: { bytes: Number(each.writableLayer?.usedBytes?.value ?? 0), inodes: Number(each.writableLayer?.inodesUsed?.value ?? 0) },
        cgroup,
      });
      // All containers of a pod share its network namespace. A hostNetwork pod has no pod IP.
      if (pid !== undefined && cgroup && sandbox && sandbox.ips.length > 0) pod.interfaces = await readNetwork(pid);
    };
    await Promise.all(stats.map(add));
    return [...pods.values()];
  }

  /** Returns the PID of the container's init process. It never changes, so it is cached. */
  private async processOf(id: string): Promise<number | undefined> {
    try {
      if (!this.processes.has(id)) this.processes.set(id, await this.deps.runtime.mainProcess(id));
    } catch {
      // Nothing is cached, so the container only lacks these statistics until the runtime responds again.
    }
    return this.processes.get(id);
  }
}

const idOf = (stats: cri.ContainerStats): string => stats.attributes?.id ?? "";
const cpuOf = (stats: cri.ContainerStats): number => Number(stats.cpu?.usageCoreNanoSeconds?.value ?? 0);
