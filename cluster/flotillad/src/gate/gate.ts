// An operation that erases data first tells the gate what that is. The gate saves the cluster as an
// undo snapshot, or has the user's `--discard`, or refuses. Only then does the operation get a
// permit, and each function that erases takes one:
//
//   operation ──losses──► gate ──permit──► drain, Cluster.commit, Cluster.remove, NodeHandle.erase
//
// Invariants:
// 1. No other file can create a permit.
// 2. A permit only covers the losses that the gate was told.
// 3. A gate belongs to one command. It saves one snapshot, unless the command lets the cluster serve
//    again and then erases a second time.
//
// tests/architecture/gate.test.ts fails if code erases without a permit.

import assert from "node:assert/strict";
import { errorMessage } from "@flotilla/base";
import { DataLossError } from "@flotilla/control/errors.ts";
import type { ClusterState } from "../config/index.ts";
import {
  describeLoss,
  describeLosses,
  includesLoss,
  type Loss,
  listPendingLosses,
} from "./loss.ts";

/** The proof that some losses are in a snapshot, or that the user has discarded them. */
class Permit {
  private readonly losses: readonly Loss[];

  constructor(losses: readonly Loss[]) {
    this.losses = losses;
  }

  /**
   * Asserts that the permit covers a loss.
   * @throws AssertionError if the operation hasn't told the gate about this loss
   */
  require(loss: Loss): void {
    assert.ok(
      this.losses.some((accepted) => includesLoss(accepted, loss)),
      `the operation has no permit to erase ${describeLoss(loss)}`,
    );
  }
}

export type { Permit };

export interface SaveOptions {
  /** Cancels the snapshot. */
  signal: AbortSignal;
  /**
   * Set if the operation has frozen the nodes, so that the snapshot lacks no acknowledged write.
   */
  isFrozen?: boolean;
  /** Images that the operation replaces. The snapshot gets them even if no pod uses them. */
  images?: readonly string[];
}

export interface GateDeps {
  /** Saves the cluster as an undo snapshot, and resolves to its name. */
  save(options: SaveOptions): Promise<string>;
  /** Tells the user about that snapshot, before anything is erased. */
  onSaved(snapshot: string, losses: readonly Loss[]): void;
  /** Replaces the files that a snapshot has of these nodes with their current ones. */
  update(snapshot: string, nodes: readonly string[]): Promise<void>;
}

/** Decides whether one command may erase data. */
export class Gate {
  private readonly deps: GateDeps;
  private state: { kind: "discard" | "unsaved" } | { kind: "saved"; snapshot: string };
  /** The names of the snapshots that this gate has saved. */
  readonly snapshots: string[] = [];

  /** @param discard whether the user has agreed to lose whatever the command erases */
  constructor({ discard }: { discard: boolean }, deps: GateDeps) {
    this.state = { kind: discard ? "discard" : "unsaved" };
    this.deps = deps;
  }

  /**
   * Returns the permit of the pending operation, which has passed the gate before it was committed.
   * The nodes that it erases have been off ever since, so they have nothing new to lose.
   */
  static resume({ pending }: Pick<ClusterState, "pending">): Permit {
    assert.ok(
      pending?.kind === "restore" || pending?.kind === "remove-nodes",
      "only an operation whose nodes are off may resume without passing the gate again",
    );
    return new Permit(listPendingLosses(pending));
  }

  /** Returns whether `pass` would save a snapshot. */
  get needsSnapshot(): boolean {
    return this.state.kind === "unsaved";
  }

  /**
   * Resolves when the losses may be erased.
   * @throws DataLossError if they can't be saved and the user hasn't discarded them
   */
  async pass(losses: readonly Loss[], options: SaveOptions): Promise<Permit> {
    if (losses.length === 0 || !this.needsSnapshot) return new Permit(losses);

    const snapshot = await this.deps.save(options).catch((cause) => {
      throw createRefusal(losses, cause);
    });
    this.state = { kind: "saved", snapshot };
    this.snapshots.push(snapshot);
    this.deps.onSaved(snapshot, losses);
    return new Permit(losses);
  }

  /**
   * Adds to the snapshot what these nodes have written since `pass`. They must be off.
   * @throws DataLossError if that fails
   */
  async update(nodes: readonly string[]): Promise<void> {
    if (this.state.kind !== "saved") return;
    await this.deps.update(this.state.snapshot, nodes).catch((cause) => {
      throw createRefusal(
        nodes.map((node) => ({ kind: "node", node })),
        cause,
      );
    });
  }

  /**
   * Records that the cluster has served requests since `pass`, so that the next `pass` saves a new
   * snapshot.
   */
  expire(): void {
    if (this.state.kind === "saved") this.state = { kind: "unsaved" };
  }
}

/** Returns the error for losses that can't be saved, because of `cause`. */
export function createRefusal(losses: readonly Loss[], cause: unknown): DataLossError {
  return new DataLossError(
    `this would erase ${describeLosses(losses)}, and the cluster can't be saved first (${errorMessage(cause)})`,
    { cause },
  );
}
