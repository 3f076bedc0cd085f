import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import type { ClusterEntry, LiveTable, MachineEntry } from "@flotilla/recording";

/** What collectors get from outside. */
export interface Sources {
  clock: Clock;
  random: Random;
  log: Logger;
  /** Takes what they find. */
  live: LiveTable;
  /** What the API says about each node. The entries of machines contain it. */
  nodes: Map<string, NodeFacts>;
  /** Parts of the cluster's state that can't be read at the moment, because nobody answers. */
  unknown: Set<ClusterEntry["unknown"][number]>;
  /** Keeps a version of a Kubernetes object in the recording. Undefined: it was deleted. */
  keep(key: string, object: unknown): void;
  /** Whether somebody watches the page, or something has happened a short time ago. */
  isWatched(): boolean;
  /** Whether something has happened right now. */
  isEventful(): boolean;
  /** Unix milliseconds at which this flotillad has started. Sources with a memory aren't asked for older events. */
  since_ms: number;
}
export type NodeFacts = Pick<MachineEntry, "ready" | "unschedulable" | "cpuMillicores" | "memoryBytes"> & { address: string };

/** What can be seen of every cluster, wherever it runs. Collectors that need no more also observe the cluster in a browser's tab. */
export interface AnyCluster {
  apiClient(): ApiClient;
  readonly spec: Pick<ClusterSpec, "name" | "apiPort" | "failover">;
  readonly state: { readonly wanted: "running" | "stopped" };
  /** The port of this machine that leads to all Services. A browser's tab has none. */
  readonly servicesPort?: { readonly port: number | undefined };
}

/**
 * Observes one part of the cluster. Invariants:
 * 1. `look` doesn't run twice at the same time. One that waits for something that hangs only delays itself.
 * 2. What costs processor time in the cluster is only observed while somebody watches (`watched_ms`) or rarely (`idle_ms`).
 */
export interface Collector<C = AnyCluster> {
  name: string;
  /** Time between two looks while somebody watches the page, and for a while after something has happened. */
  watched_ms: number;
  /** Time between two looks otherwise. Undefined: it only looks while somebody watches the page. */
  idle_ms: number | undefined;
  /** @throws Error if there is nothing to be seen just now */
  look(cluster: C): Promise<void> | void;
  /** Called when nobody watches any longer, if `idle_ms` is undefined. */
  rest?(): void;
  close?(): void;
}

/** Runs work for several targets side by side. A target that still works on the last call is left out, so it can't delay the others. */
export class Turns {
  private readonly running = new Set<string>();

  run(target: string, work: () => Promise<void>): void {
    if (this.running.has(target)) return;
    this.running.add(target);
    void work()
      .catch(() => {}) // `work` has already recorded that the target doesn't answer
      .finally(() => this.running.delete(target));
  }
}
