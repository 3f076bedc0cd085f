import type { Effect, InjectedFault } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { LiveTable } from "@flotilla/recording";
import {
  type Fault,
  type NetworkFault,
  type ProcessFault,
  ProcessFault_State,
} from "@flotilla/rpc/control";
import { needsRealCluster } from "./actions.ts";
import type { BrowserCluster } from "./cluster.ts";
import { findTarget, listComponents } from "./targets.ts";

/**
 * Resolves the targets of a fault.
 * @throws UsageError if there are none, or if the fault needs real nodes
 */
export function prepareFault(
  cluster: BrowserCluster,
  live: LiveTable,
  { kind }: Fault,
): InjectedFault {
  if (kind?.$case === "process") return processFault(cluster, live, kind.value);
  if (kind?.$case === "network") return cut(cluster, kind.value);
  if (kind?.$case === "etcd") {
    const delayMs = kind.value.faults?.disk?.syncDelayMs ?? 0;
    if (delayMs > 0) return slowDisk(cluster, kind.value.node, delayMs);
  }
  throw needsRealCluster("This fault");
}

function processFault(
  cluster: BrowserCluster,
  live: LiveTable,
  { target: text, state }: ProcessFault,
): InjectedFault {
  const target = findTarget(cluster, live, text);
  if (target.kind === "unknown") throw new UsageError(target.why);
  const isPause = state === ProcessFault_State.PAUSED;
  const hits = new Set<string>();

  if (target.kind === "node") {
    const node = cluster.node(target.name)!;
    return {
      async apply() {
        if (node.state !== "running") return;
        if (isPause) node.pause();
        else node.powerOff();
        hits.add(target.name);
      },
      effect: async () => effectOf(hits, isPause ? "paused" : "switched off"),
      async heal() {
        if (isPause) node.resume();
        else node.powerOn();
      },
    };
  }

  const targetNames = new Set(target.components.map(({ name }) => name));
  const processes = listComponents(cluster).filter(({ component, node }) =>
    targetNames.has(`${component}-${node}`),
  );
  return {
    async apply() {
      for (const process of processes) {
        if (process.state !== "running") continue;
        hits.add(`${process.component}-${process.node} (start ${process.starts})`);
        if (isPause) process.pause();
        else process.kill();
      }
    },
    effect: async () => effectOf(hits, isPause ? "paused" : "killed"),
    async heal() {
      if (isPause) for (const process of processes) process.resume();
    },
  };
}

const effectOf = (hits: ReadonlySet<string>, verb: string): Effect => ({
  hits: hits.size,
  text: hits.size > 0 ? `${verb} ${[...hits].join(", ")}` : `${verb} nothing yet`,
});

/** Partitions the network between nodes. */
function cut(
  cluster: BrowserCluster,
  { flows, lossPermille, podFlows }: NetworkFault,
): InjectedFault {
  if (lossPermille < 1000 || podFlows.length > 0)
    throw needsRealCluster("A network that is only slow or loses some packets");
  const urlsOf = (name: string): readonly string[] => {
    const node = cluster.node(name);
    if (!node) throw new UsageError(`there is no node "${name}"`);
    return node.urls;
  };
  const pairs = flows.flatMap(({ from, to }) =>
    urlsOf(from).flatMap((a) => urlsOf(to).map((b) => [a, b] as const)),
  );
  const text = flows.map(({ from, to }) => `${from} to ${to}`).join(", ");
  return {
    async apply() {
      for (const [from, to] of pairs)
        if (!cluster.network.isCut(from, to)) cluster.network.cut(from, to);
    },
    effect: async () => ({ hits: 1, text: `cut ${text}` }),
    async heal() {
      for (const [from, to] of pairs) cluster.network.uncut(from, to);
    },
  };
}

/**
 * A healthy disk takes about a millisecond per fsync, so the delay serves as the slowdown factor.
 */
function slowDisk(cluster: BrowserCluster, node: string, delayMs: number): InjectedFault {
  const disk = cluster.members.get(node)?.disk;
  if (!disk) throw new UsageError(`${node} has no etcd member`);
  return {
    async apply() {
      disk.slowness = delayMs;
    },
    effect: async () => ({ hits: 1, text: `slowed down the disk of ${node}` }),
    async heal() {
      disk.slowness = 1;
    },
  };
}
