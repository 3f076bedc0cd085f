import type { Effect, InjectedFault } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { LiveTable } from "@flotilla/recording";
import { type Fault, type NetworkFault, type ProcessFault, ProcessFault_State } from "@flotilla/rpc/control";
import { onlyAtHome } from "./actions.ts";
import type { BrowserCluster } from "./cluster.ts";
import { findTarget, partsOf } from "./targets.ts";

/** Resolves the targets of a fault. @throws UsageError if there are none, or if the fault needs real nodes */
export function prepareFault(cluster: BrowserCluster, live: LiveTable, { kind }: Fault): InjectedFault {
  if (kind?.$case === "process") return processFault(cluster, live, kind.value);
  if (kind?.$case === "network") return cut(cluster, kind.value);
  if (kind?.$case === "etcd") {
    const delay_ms = kind.value.faults?.disk?.syncDelayMs ?? 0;
    if (delay_ms > 0) return slowDisk(cluster, kind.value.machine, delay_ms);
  }
  throw onlyAtHome("This fault");
}

function processFault(cluster: BrowserCluster, live: LiveTable, { target: text, state }: ProcessFault): InjectedFault {
  const target = findTarget(cluster, live, text);
  if (target.kind === "unknown") throw new UsageError(target.why);
  const isPause = state === ProcessFault_State.PAUSED;
  const hits = new Set<string>();
  if (target.kind === "machine") {
    const machine = cluster.machine(target.name)!;
    return {
      async apply() {
        if (machine.state !== "running") return;
        if (isPause) machine.pause();
        else machine.switchOff();
        hits.add(target.name);
      },
      effect: async () => effectOf(hits, isPause ? "paused" : "switched off"),
      async heal() {
        if (isPause) machine.resume();
        else machine.switchOn();
      },
    };
  }
  const wanted = new Set(target.components.map(({ name }) => name));
  const parts = partsOf(cluster).filter(({ component, machine }) => wanted.has(`${component}-${machine}`));
  return {
    async apply() {
      for (const part of parts) {
        if (part.state !== "running") continue;
        hits.add(`${part.component}-${part.machine} (start ${part.starts})`);
        if (isPause) part.pause();
        else part.kill();
      }
    },
    effect: async () => effectOf(hits, isPause ? "paused" : "killed"),
    async heal() {
      if (isPause) for (const part of parts) part.resume();
    },
  };
}

const effectOf = (hits: ReadonlySet<string>, did: string): Effect => ({
  hits: hits.size,
  text: hits.size > 0 ? `${did} ${[...hits].join(", ")}` : `${did} nothing yet`,
});

/** Partitions the network between nodes. */
function cut(cluster: BrowserCluster, { flows, lossPermille, podFlows }: NetworkFault): InjectedFault {
  if (lossPermille < 1000 || podFlows.length > 0) throw onlyAtHome("A network that is only slow or loses some packets");
  const urlsOf = (name: string): readonly string[] => {
    const machine = cluster.machine(name);
    if (!machine) throw new UsageError(`there is no node "${name}"`);
    return machine.urls;
  };
  const pairs = flows.flatMap(({ from, to }) => urlsOf(from).flatMap((a) => urlsOf(to).map((b) => [a, b] as const)));
  const text = flows.map(({ from, to }) => `${from} to ${to}`).join(", ");
  return {
    async apply() {
      for (const [from, to] of pairs) if (!cluster.network.isCut(from, to)) cluster.network.cut(from, to);
    },
    effect: async () => ({ hits: 1, text: `cut ${text}` }),
    async heal() {
      for (const [from, to] of pairs) cluster.network.uncut(from, to);
    },
  };
}

/** A healthy disk takes about a millisecond per fsync, so the delay serves as the slowdown factor. */
function slowDisk(cluster: BrowserCluster, machine: string, delay_ms: number): InjectedFault {
  const disk = cluster.members.get(machine)?.disk;
  if (!disk) throw new UsageError(`${machine} has no etcd member`);
  return {
    async apply() {
      disk.slowness = delay_ms;
    },
    effect: async () => ({ hits: 1, text: `slowed down the disk of ${machine}` }),
    async heal() {
      disk.slowness = 1;
    },
  };
}
