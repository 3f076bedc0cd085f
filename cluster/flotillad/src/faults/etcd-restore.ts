import { type Clock, errorMessage } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";

/** The resource that a restore needs for itself. */
export const ETCD_DATA = "etcd's data";
/** Covers the writes between reading etcd's revision and pausing its members. */
const REVISION_MARGIN = 1000;

/** The steps of a restore. `etcd-restore-steps.ts` runs them on a cluster. */
export interface RestoreSteps {
  /** Saves a snapshot of etcd, and builds each member's new data next to its current data. */
  backUp(): Promise<void>;
  readRevision(): Promise<number>;
  /** Gives each member its new data, unless it has them already. */
  replaceData(): Promise<void>;
  /** Writes to a key of its own until etcd's revision is above this one, and at least once. */
  raiseRevision(revision: number): Promise<void>;
  /** Pauses a component on all control plane nodes, runs `change`, and then kills it. */
  restartAround(component: "etcd" | "kube-apiserver", change: () => Promise<void>): Promise<void>;
  /** Records that the restore has begun, and that no client has seen a higher revision. */
  commit(revision: number): void;
  /** Returns the argument of `commit`, also if an earlier flotillad has called it. */
  readCommitted(): number | undefined;
  /** Returns whether some member still waits for its new data. */
  hasUnusedData(): boolean;
  /** Returns whether some member has already given up its own data. */
  hasReplacedData(): boolean;
  /** Deletes the backup, the replaced data and the record of `commit`. */
  cleanUp(): void;
}

type State =
  | { kind: "new" }
  | { kind: "backed-up"; restoreAtMs: number }
  | { kind: "restored"; lostRevisions: number }
  | { kind: "failed"; reason: string };

/**
 * Takes a backup of etcd, and later restores it without `--bump-revision`, while everything else
 * keeps running. The writes in between are lost, and because the revision goes back, all caches keep
 * them. See https://github.com/kubernetes/kubernetes/issues/131115.
 *
 * The fault only restores its own backup, so it can't erase anything older than itself.
 */
export class EtcdRestore implements InjectedFault {
  readonly exclusive = [ETCD_DATA];
  private readonly ageMs: number;
  private readonly steps: RestoreSteps;
  private readonly clock: Clock;
  private state: State = { kind: "new" };
  private backupRevision = 0;

  /** @param ageMs the time from the backup to its restore */
  constructor(ageMs: number, steps: RestoreSteps, clock: Clock) {
    this.ageMs = ageMs;
    this.steps = steps;
    this.clock = clock;
  }

  async apply(): Promise<void> {
    const { state, steps, clock } = this;
    if (state.kind === "new") {
      const restoreAtMs = clock.monotonic() + this.ageMs;
      this.backupRevision = await steps.readRevision();
      await steps.backUp();
      this.state = { kind: "backed-up", restoreAtMs };
    } else if (state.kind === "backed-up" && clock.monotonic() >= state.restoreAtMs) {
      // A later attempt would lose more writes than the user has asked for.
      this.state = await this.restore().catch((error) => ({
        kind: "failed",
        reason: errorMessage(error),
      }));
    }
  }

  private async restore(): Promise<State> {
    const { steps } = this;
    const revision = await steps.readRevision();
    steps.commit(revision + REVISION_MARGIN);
    await steps.restartAround("etcd", () => steps.replaceData());
    return { kind: "restored", lostRevisions: revision - this.backupRevision };
  }

  async effect(): Promise<Effect> {
    const { state } = this;
    switch (state.kind) {
      case "new":
        return { hits: 0, text: "has no backup yet" };
      case "backed-up":
        return { hits: 0, text: "has taken a backup, and not restored it yet" };
      case "restored":
        return { hits: 1, text: `took etcd back by about ${state.lostRevisions} revisions` };
      case "failed":
        return { hits: 0, text: `the restore has failed: ${state.reason}` };
    }
  }

  /**
   * Makes all clients list again, which is what `--bump-revision` is for. The lost writes stay lost.
   * An API server starts its cache at the current revision, and answers older watches with 410 Gone.
   */
  async heal(): Promise<void> {
    const { steps } = this;
    const revision = steps.readCommitted();
    if (revision !== undefined) {
      if (steps.hasUnusedData()) {
        await steps.restartAround("etcd", async () => {
          // Members with different histories must never serve together. But a restore that has
          // reached none of them is dropped, because by now it would lose newer writes too.
          if (steps.hasReplacedData()) await steps.replaceData();
        });
      }
      // While etcd is unavailable, each attempt fails here, and leaves the API servers alone.
      await steps.readRevision();
      await steps.restartAround("kube-apiserver", () => steps.raiseRevision(revision));
    }
    steps.cleanUp();
  }
}
