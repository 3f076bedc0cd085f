import { CONTROL_PLANE_COMPONENTS } from "@flotilla/cluster-spec/manifests/index.ts";
import { type Collector, PerTargetRunner, type Sources } from "@flotilla/dashboard-server/core.ts";
import { type ProcessId, readStat, startTime_ms } from "@flotilla/process/proc.ts";
import type { Key, ProcessEntry } from "@flotilla/recording";
import type { Cluster } from "../../cluster/index.ts";
import type { ComponentStatus, NodeHandle } from "../../nodes/index.ts";
import { recordNodes } from "./nodes.ts";

/** Interval at which a node's container runtime is relisted when nothing has changed. */
const REFRESH_MS = { watched: 2000, idle: 30_000 };
/** Relist interval while a component is down, since its kubelet will restart it soon. */
const EXITED_REFRESH_MS = 100;

const STATIC_PODS = new Set<string>(CONTROL_PLANE_COMPONENTS);

interface Known {
  id: ProcessId | undefined;
  entry: ProcessEntry;
}

/** Collects the nodes and the processes of the cluster's components. */
export function processes(sources: Sources): Collector<Cluster> {
  const table = new ProcessTable(sources);
  return {
    name: "processes",
    watched_ms: 80,
    idle_ms: 2000,
    poll(cluster) {
      table.poll(cluster);
      recordNodes(sources, cluster);
    },
  };
}

/**
 * Reads the state of known processes from /proc, which is cheap. Container runtimes are only queried for new processes: after an exit, and
 * periodically.
 */
class ProcessTable {
  private readonly sources: Sources;
  private readonly known = new Map<Key<"process">, Known>();
  private readonly listed_ms = new Map<string, number>();
  private readonly turns = new PerTargetRunner();

  constructor(sources: Sources) {
    this.sources = sources;
  }

  poll(cluster: Cluster): void {
    const { clock, isWatched } = this.sources;
    const missing = this.check(cluster);
    const refresh_ms = isWatched() ? REFRESH_MS.watched : REFRESH_MS.idle;
    for (const node of cluster.all()) {
      const age_ms = clock.monotonic() - (this.listed_ms.get(node.name) ?? Number.NEGATIVE_INFINITY);
      if (age_ms > (missing.has(node.name) && node.state === "running" ? EXITED_REFRESH_MS : refresh_ms))
        this.turns.run(node.name, () => this.relist(node));
    }
  }

  /** Checks whether known processes have exited or been paused. Returns the nodes that have an exited process. */
  private check(cluster: Cluster): Set<string> {
    const missing = new Set<string>();
    for (const [key, process] of this.known) {
      const node = key.split("/")[1]!;
      if (!cluster.node(node)) {
        this.forget(key);
        continue;
      }
      this.update(key, process);
      if (process.entry.state === "exited") missing.add(node);
    }
    return missing;
  }

  /** Reads the state of a known process, and reports its exit. */
  private update(key: Key<"process">, process: Known): void {
    const { clock, live } = this.sources;
    const { id, entry } = process;
    const state = stateOf(id);
    if (state === entry.state) return;
    if (state === "exited") live.report({ type: "process-exited", at: clock.now(), process: key, pid: entry.pid });
    process.entry = { ...entry, state };
    live.set(key, process.entry);
  }

  private async relist(node: NodeHandle): Promise<void> {
    const isFirst = !this.listed_ms.has(node.name);
    this.listed_ms.set(node.name, this.sources.clock.monotonic());
    // Components that run in regular pods, such as kube-proxy, are shown as pods.
    const isProcess = ({ component }: ComponentStatus) => STATIC_PODS.has(component) || node.find(component) !== undefined;
    const found = (await node.components()).filter(isProcess);
    // A process may have exited during the call. Report that first, because the response overwrites its entry.
    const earlier = [...this.known].filter(([key]) => key.startsWith(`process/${node.name}/`));
    for (const [key, process] of earlier) this.update(key, process);
    for (const status of found) this.record(status, isFirst);
    const existing = new Set(found.map(({ component }) => `process/${node.name}/${component}`));
    for (const [key] of earlier) if (!existing.has(key)) this.forget(key);
  }

  private record(status: ComponentStatus, isFirst: boolean): void {
    const { clock, live, since_ms } = this.sources;
    const key: Key<"process"> = `process/${status.node}/${status.component}`;
    const before = this.known.get(key);
    const { pid, restarts, state } = status;
    const id = pid > 0 ? readStat(pid) : undefined;
    // The container runtime may not have noticed the exit yet.
    if (!id && before?.entry.state === "exited") return;
    const startedAt = id ? startTime_ms(id, clock.now()) : before?.entry.startedAt;
    const isSame = id !== undefined && before?.id?.pid === id.pid && before.id.start_ticks === id.start_ticks;
    const entry = isSame ? { ...before.entry, state, restarts } : { state: id ? state : "exited", pid, startedAt, restarts };
    this.known.set(key, { id, entry });
    live.set(key, entry);
    if (!isSame && id && startedAt !== undefined && !(isFirst && startedAt < since_ms))
      live.report({ type: "process-started", at: startedAt, process: key, pid });
  }

  private forget(key: Key<"process">): void {
    this.known.delete(key);
    this.sources.live.delete(key);
  }
}

function stateOf(id: ProcessId | undefined): ProcessEntry["state"] {
  const stat = id && readStat(id.pid);
  // The pid may have been reused. A zombie counts as exited.
  if (!stat || stat.start_ticks !== id.start_ticks || stat.state === "Z") return "exited";
  return stat.state === "T" ? "paused" : "running";
}
