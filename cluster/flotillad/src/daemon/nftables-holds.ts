import { type Clock, type Logger, sleep } from "@flotilla/base";
import { getProxyMode } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Cluster } from "../cluster/index.ts";

const RETRY_INTERVAL_MS = 5000;

interface NftablesHoldsDeps {
  clock: Clock;
  log: Logger;
  /** Returns the cluster, or undefined unless it is running. */
  getCluster(): Cluster | undefined;
  /** Serializes a change with the other operations on the cluster. */
  runExclusive(change: () => Promise<void>): Promise<void>;
  switchMode(cluster: Cluster, canceled?: AbortSignal): Promise<void>;
  /** Aborts when flotillad exits. */
  released: AbortSignal;
}

/**
 * Keeps kube-proxy in nftables mode while experiments ask for it. Invariants:
 * 1. The cluster's spec never changes, so neither a snapshot nor a crash makes the mode permanent.
 * 2. `mustRestoreProxyMode` is on disk from before the switch until it has been undone.
 */
export class NftablesHolds {
  private readonly deps: NftablesHoldsDeps;
  private readonly holders = new Set<number>();
  private lastId = 0;

  constructor(deps: NftablesHoldsDeps) {
    this.deps = deps;
  }

  /**
   * Resolves to the hold's ID once the mode is in effect.
   * @param closed ends the hold, as when the holder's process dies
   */
  async acquire(closed: AbortSignal): Promise<number> {
    closed.throwIfAborted();
    if (!this.deps.getCluster()) {
      throw new UsageError("the cluster is not running; start it with: flotilla start");
    }

    const id = ++this.lastId;
    const abandon = () => {
      if (this.holders.delete(id)) void this.syncEventually();
    };
    this.holders.add(id);
    closed.addEventListener("abort", abandon);

    try {
      await this.sync(closed);
      return id;
    } catch (error) {
      abandon();
      throw error;
    }
  }

  /** Resolves when the cluster's own mode is back, unless there are other holders. */
  async release(id: number): Promise<void> {
    if (!this.holders.delete(id) || this.holders.size > 0) return;
    try {
      await this.sync();
    } catch (error) {
      void this.syncEventually();
      throw error;
    }
  }

  /** Retries until it succeeds, because an experiment may have left the API unavailable. */
  async syncEventually(): Promise<void> {
    const { clock, log, released } = this.deps;
    while (!released.aborted) {
      try {
        return await this.sync();
      } catch (error) {
        log.warn("could not restore kube-proxy's mode", { error });
        if (error instanceof UsageError) return;
      }
      await sleep(clock, RETRY_INTERVAL_MS, released);
    }
  }

  private sync(canceled?: AbortSignal): Promise<void> {
    return this.deps.runExclusive(async () => {
      const cluster = this.deps.getCluster();
      if (!cluster) return;

      cluster.isNftablesHeld = this.holders.size > 0;
      if (cluster.isNftablesHeld) {
        cluster.state.mustRestoreProxyMode = true;
        cluster.save();
      }
      if (!cluster.state.mustRestoreProxyMode) return;

      if (getProxyMode(cluster.spec) === "userspace") await this.deps.switchMode(cluster, canceled);
      if (cluster.isNftablesHeld) return;
      delete cluster.state.mustRestoreProxyMode;
      cluster.save();
    });
  }
}
