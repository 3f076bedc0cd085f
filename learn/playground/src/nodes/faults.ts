import type { Effect, InjectedFault } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { type FaultCapability, labelFault, supportsFault } from "@flotilla/faults";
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

export const FAULT_CAPABILITIES: readonly FaultCapability[] = [
  "process",
  "power",
  "partition",
  "etcd",
];

/**
 * Resolves the targets of a fault.
 * @throws UsageError if there are none, or if the fault needs real nodes
 */
export function prepareFault(
  cluster: BrowserCluster,
  live: LiveTable,
  { kind }: Fault,
): InjectedFault {
  if (supportsFault(FAULT_CAPABILITIES, { kind })) {
    if (kind?.$case === "process") return processFault(cluster, live, kind.value);
    if (kind?.$case === "power") return nodeFault(cluster, kind.value.nodes, { isPause: false });
    if (kind?.$case === "network") return partition(cluster, kind.value);

    const delayMs = kind?.$case === "etcd" && kind.value.faults?.disk?.syncDelayMs;
    if (delayMs) return slowDisk(cluster, kind.value.node, delayMs);
  }
  throw needsRealCluster(`The fault "${labelFault({ kind })}"`);
}

function requireNode(cluster: BrowserCluster, name: string) {
  const node = cluster.node(name);
  if (!node) throw new UsageError(`there is no node "${name}"`);
  return node;
}

/** Pauses nodes, or powers them off. */
function nodeFault(
  cluster: BrowserCluster,
  names: string[],
  { isPause }: { isPause: boolean },
): InjectedFault {
  const nodes = new Map(names.map((name) => [name, requireNode(cluster, name)]));
  const hits = new Set<string>();
  return {
    async apply() {
      for (const [name, node] of nodes) {
        if (node.state !== "running") continue;
        if (isPause) {
          node.pause();
        } else {
          node.powerOff();
        }
        hits.add(name);
      }
    },
    effect: async () => describeEffect(hits, isPause ? "paused" : "powered off"),
    async heal() {
      for (const node of nodes.values()) {
        if (isPause) {
          node.resume();
        } else {
          node.powerOn();
        }
      }
    },
  };
}

function processFault(
  cluster: BrowserCluster,
  live: LiveTable,
  { target: text, state }: ProcessFault,
): InjectedFault {
  const target = findTarget(cluster, live, text);
  if (target.kind === "unknown") throw new UsageError(target.why);
  const isPause = state === ProcessFault_State.PAUSED;
  if (target.kind === "node") return nodeFault(cluster, [target.name], { isPause });

  const hits = new Set<string>();
  const targetNames = new Set(target.components.map(({ name }) => name));
  const processes = listComponents(cluster).filter(({ component, node }) =>
    targetNames.has(`${component}-${node}`),
  );
  return {
    async apply() {
      for (const process of processes) {
        if (process.state !== "running") continue;
        hits.add(`${process.component}-${process.node} (start ${process.starts})`);
        if (isPause) {
          process.pause();
        } else {
          process.kill();
        }
      }
    },
    effect: async () => describeEffect(hits, isPause ? "paused" : "killed"),
    async heal() {
      if (isPause) for (const process of processes) process.resume();
    },
  };
}

const describeEffect = (hits: ReadonlySet<string>, verb: string): Effect => ({
  hits: hits.size,
  text: hits.size > 0 ? `${verb} ${[...hits].join(", ")}` : `${verb} nothing yet`,
});

/** Partitions the network between nodes. */
function partition(cluster: BrowserCluster, { flows }: NetworkFault): InjectedFault {
  const listUrls = (name: string) => requireNode(cluster, name).urls;
  const pairs = flows.flatMap(({ from, to }) =>
    listUrls(from).flatMap((a) => listUrls(to).map((b) => [a, b] as const)),
  );
  const text = flows.map(({ from, to }) => `${from} to ${to}`).join(", ");
  return {
    async apply() {
      for (const [from, to] of pairs) {
        if (!cluster.network.isCut(from, to)) cluster.network.cut(from, to);
      }
    },
    effect: async () => ({ hits: 1, text: `dropping all packets from ${text}` }),
    async heal() {
      for (const [from, to] of pairs) cluster.network.uncut(from, to);
    },
  };
}

/**
 * Returns a fault that slows down an etcd member's disk. A healthy disk takes about a millisecond
 * per fsync, so the delay serves as the slowdown factor.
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
