import {
  apiProbe,
  CallGraph,
  COUNTED,
  type Collector,
  type Counter,
  clusterState,
  faultList,
  leaders,
  objects,
  RaftTraces,
  ratesBetween,
  requestCounts,
  type Sources,
  setConnectionRates,
  writeProbe,
} from "@flotilla/dashboard-server/core.ts";
import type { Key, MemberEntry, NodeEntry } from "@flotilla/recording";
import type { RunningServer } from "../components/api-server.ts";
import { buildStatsSummary } from "../components/kubelet/server.ts";
import { getComponentStatus, listComponents } from "../nodes/targets.ts";
import type { Playground } from "./playground.ts";

/**
 * Returns the dashboard's collectors. Node state is read directly from the simulation, and
 * everything else is collected as in a real cluster.
 */
export const collectors = (sources: Sources, playground: Playground): Collector<Playground>[] => [
  clusterState(sources),
  processes(sources),
  members(sources),
  leaders(sources),
  faultList({ ...sources, faults: playground.faults }),
  apiProbe(sources),
  objects(sources),
  traffic(sources),
  connections(sources),
  calls(sources),
  usage(sources),
  writeProbe(sources),
];

function processes({ clock, live, nodes, sinceMs }: Sources): Collector<Playground> {
  const known = new Map<string, { pid: number; state: string; startedAt: number }>();

  return {
    name: "processes",
    watchedMs: 50,
    idleMs: 50,
    poll({ cluster }) {
      const now = clock.now();
      for (const [at, nodeComponent] of listComponents(cluster).entries()) {
        const { pid, state, restarts, node, component } = getComponentStatus(nodeComponent, at);
        const key: Key<"process"> = `process/${node}/${component}`;
        const before = known.get(key);
        const startedAt = before?.pid === pid ? before.startedAt : now;

        if (before && before.state !== "exited" && (state === "exited" || before.pid !== pid)) {
          live.report({ type: "process-exited", at: now, process: key, pid: before.pid });
        }
        if (before && before.pid !== pid) {
          live.report({ type: "process-started", at: now, process: key, pid });
        }
        known.set(key, { pid, state, startedAt });
        live.set(key, {
          state,
          pid,
          restarts,
          ...(nodeComponent.starts > 0 && { startedAt: Math.max(startedAt, sinceMs) }),
        });
      }

      for (const { facts, state } of cluster.nodes) {
        const key: Key<"node"> = `node/${facts.name}`;
        const { address: _, ...node } = nodes.get(facts.name) ?? { address: "" };
        const entry: NodeEntry = { role: facts.role, address: facts.address, state, ...node };
        const before = live.get(key);
        live.set(key, entry);
        if (before && before.state !== state) {
          live.report({ type: "node-changed", at: now, node: key, state });
        }
      }
    },
  };
}

/** Collects the status of the etcd members. */
function members({ clock, live, unknown, sinceMs }: Sources): Collector<Playground> {
  const traces = new RaftTraces(live, sinceMs);

  return {
    name: "members",
    watchedMs: 20,
    idleMs: 20,
    poll({ cluster }) {
      for (const [name, member] of cluster.members) {
        const key: Key<"member"> = `member/${name}`;
        const before = live.get(key);
        const { running, node } = member;
        if (!running || !node || member.isPaused) {
          if (before) live.set(key, { ...before, role: "unreachable" });
          continue;
        }

        traces.report(name, running.replica.traceAfter(traces.position(name)));
        const { id, role: kind, term, lastIndex: last, committed, applied } = node.status();
        const role: MemberEntry["role"] = kind === "pre-candidate" ? "follower" : kind;
        const { revision } = running.replica.stateMachine.store;
        live.set(key, {
          role,
          id: id.toString(16),
          term,
          last,
          committed,
          applied,
          revision,
          dbBytes: 0,
          hasTrace: true,
        });
        if (before && before.role !== role) {
          live.report({ type: "role-changed", at: clock.now(), member: key, role, term });
        }
      }

      if ([...cluster.members.values()].some(({ running, isPaused }) => running && !isPaused)) {
        unknown.delete("etcd");
      } else {
        unknown.add("etcd");
      }
    },
  };
}

/** Collects the rate of connections to each Service's endpoints. */
function connections({ clock, live }: Sources): Collector<Playground> {
  let polledMs = clock.monotonic();
  return {
    name: "connections",
    watchedMs: 3000,
    idleMs: 3000,
    poll({ cluster }) {
      const intervalMs = clock.monotonic() - polledMs;
      if (intervalMs === 0) return;
      polledMs += intervalMs;
      setConnectionRates(
        live,
        ratesBetween([], cluster.serviceNetwork.takeConnections(), intervalMs),
      );
    },
  };
}

/** Collects who connects to whom. */
function calls({ clock, live }: Sources): Collector<Playground> {
  const graph = new CallGraph();
  return {
    name: "calls",
    watchedMs: 1000,
    idleMs: 3000,
    poll({ cluster }) {
      cluster.pods.onAttempt = (attempt) => graph.record(attempt, clock.monotonic());
      graph.publish(live, clock.monotonic());
    },
  };
}

/** Collects each node's simulated CPU and memory usage, which `kubectl top nodes` shows too. */
function usage({ nodes }: Sources): Collector<Playground> {
  return {
    name: "usage",
    watchedMs: 1000,
    idleMs: undefined,
    poll({ cluster }) {
      for (const { facts, runtime } of cluster.nodes) {
        const known = nodes.get(facts.name);
        if (!known) continue;
        const { cpu, memory } = buildStatsSummary(runtime).node;
        nodes.set(facts.name, {
          ...known,
          cpuMillicores: cpu.usageNanoCores / 1e6,
          memoryBytes: memory.workingSetBytes,
        });
      }
    },
  };
}

/** Collects the request rate of each API server. */
function traffic({ clock, live }: Sources): Collector<Playground> {
  const before = new Map<string, { reads: number; writes: number; errors: number; atMs: number }>();

  return {
    name: "traffic",
    watchedMs: 1000,
    idleMs: undefined,
    async poll({ servers }) {
      for (const [node, { metrics }] of servers) {
        const counters = await Promise.all(
          COUNTED.map((name) => readCounters(metrics.registry, name)),
        );
        const counts = { ...requestCounts(counters.flat()), atMs: clock.monotonic() };
        const last = before.get(node);
        before.set(node, counts);
        if (!last || counts.reads < last.reads) continue;

        const rate = (what: "reads" | "writes" | "errors") =>
          Math.round(((counts[what] - last[what]) * 1000) / (counts.atMs - last.atMs));
        live.set(`traffic/${node}`, {
          reads: rate("reads"),
          writes: rate("writes"),
          errors: rate("errors"),
          watches: counts.watches,
        });
      }
    },
  };
}

/**
 * Reads a metric's values directly. Serializing them as text would cost more than all other
 * collectors together.
 */
async function readCounters(
  registry: RunningServer["metrics"]["registry"],
  metric: string,
): Promise<Counter[]> {
  const { values } = await registry.getSingleMetric(metric)!.get();
  return values.map(({ labels, value }) => ({
    metric,
    verb: String(labels["verb"]),
    code: String(labels["code"]),
    value,
  }));
}
