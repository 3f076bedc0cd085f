import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec, ClusterStatus } from "@flotilla/cluster-spec";
import type { ClusterEntry, LiveTable, NodeEntry } from "@flotilla/recording";
import type { UnlistedPods } from "./unlisted-pods.ts";

/** The dependencies and shared state of collectors. */
export interface Sources {
  clock: Clock;
  random: Random;
  log: Logger;
  /** The table that receives the collectors' results. */
  live: LiveTable;
  /**
   * Node status from the API, which is merged into the node entries. A change replaces the node's
   * object.
   */
  nodes: Map<string, NodeState>;
  unlisted: UnlistedPods;
  /** The sections of the cluster's state that are currently unavailable. */
  unknown: Set<ClusterEntry["unknown"][number]>;
  /** The state of the host on which this server runs. */
  host: { isOverloaded: boolean };
  /** Records a version of a Kubernetes object, or its deletion if `object` is undefined. */
  recordObject(key: string, object: unknown): void;
  /** Whether a browser is connected or there was recent activity. */
  isWatched(): boolean;
  /** Whether a disruptive event, such as a fault, occurred in the last few seconds. */
  isDisrupted(): boolean;
  /** Whether a drill is running. */
  isLocked(): boolean;
  /**
   * Start time of this flotillad in Unix milliseconds. Older events from sources with a history are
   * ignored.
   */
  sinceMs: number;
}
export type NodeState = Omit<NodeEntry, "role" | "state">;

/**
 * The interface common to all kinds of cluster. Collectors that need nothing else also work in the
 * playground.
 */
export interface AnyCluster {
  apiClient(): ApiClient;
  readonly spec: Pick<ClusterSpec, "name" | "apiPort" | "failover">;
  readonly status: ClusterStatus;
  readonly state: { readonly desired: "running" | "stopped" };
  /** The proxy on the host through which a browser opens Services. Only flotillad has one. */
  readonly serviceProxy: { readonly port: number | undefined } | undefined;
}

/**
 * Polls one aspect of the cluster. Invariants:
 * 1. Calls of `poll` are serialized. A collector that hangs only delays itself.
 * 2. Anything that costs CPU in the cluster is polled only while the dashboard is open
 *    (`watchedMs`), or rarely (`idleMs`).
 */
export interface Collector<C = AnyCluster> {
  name: string;
  /** Poll interval while the dashboard is open, and for a while after activity. */
  watchedMs: number;
  /** Poll interval otherwise. If undefined, it only polls while the dashboard is open. */
  idleMs: number | undefined;
  /**
   * Reads the source once, and records what it finds.
   * @throws Error if the source is currently unavailable
   */
  poll(cluster: C): Promise<void> | void;
  /** Called when the dashboard is no longer open, if `idleMs` is undefined. */
  suspend?(): void;
  close?(): void;
}

/**
 * Runs work for several targets concurrently. A target whose previous call is still in flight is
 * skipped, so it can't delay the others.
 */
export class PerTargetRunner {
  private readonly running = new Set<string>();

  run(target: string, work: () => Promise<void>): void {
    if (this.running.has(target)) return;
    this.running.add(target);
    void work()
      .catch(() => {}) // `work` has already recorded that the target is unreachable
      .finally(() => this.running.delete(target));
  }
}
