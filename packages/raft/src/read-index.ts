import type { NodeId } from "./message.ts";

/** A read that may be served when everything up to `index` has been applied. */
export interface ReadState {
  readonly id: number;
  readonly index: number;
}

export interface PendingRead {
  readonly id: number;
  /** The requesting member: the leader itself or a follower. */
  readonly from: NodeId;
  readonly index: number;
  readonly round: number;
}

/**
 * ReadIndex: serves linearizable reads without log entries (dissertation §6.4). Each read records
 * the current commit index, then waits until a quorum has acknowledged a heartbeat of the read's
 * round or a later one, which proves that this member is still the leader. Rounds are numbered, so
 * that one acknowledgment also confirms all earlier reads.
 */
export class ReadQueue {
  round = 0;
  /** True if reads have arrived since the last heartbeat, so that the next round must be sent. */
  due = false;
  private readonly waiting: PendingRead[] = [];
  /**
   * Reads that arrived before this leader's first commit, and have to wait for it (§6.4, step 1).
   */
  private early: { id: number; from: NodeId }[] = [];

  hold(id: number, from: NodeId): void {
    this.early.push({ id, from });
  }

  takeHeld(): { id: number; from: NodeId }[] {
    const held = this.early;
    this.early = [];
    return held;
  }

  add(id: number, from: NodeId, commit: number): void {
    if (!this.due) {
      this.due = true;
      this.round++;
    }
    this.waiting.push({ id, from, index: commit, round: this.round });
  }

  /** Returns the reads that are confirmed now that a quorum has acknowledged this round. */
  confirm(round: number): PendingRead[] {
    const firstUnconfirmed = this.waiting.findIndex((read) => read.round > round);
    return this.waiting.splice(0, firstUnconfirmed < 0 ? this.waiting.length : firstUnconfirmed);
  }
}
