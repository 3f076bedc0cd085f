import type { NodeId } from "./message.ts";

/**
 * The decisions that Raft's safety depends on. Mutation tests replace them with wrong ones to prove
 * that the checker notices. Everything else uses `RULES`.
 */
export interface Rules {
  /**
   * Returns whether a member may vote for this candidate. Its one vote per term goes to the first
   * candidate (paper §5.2).
   */
  mayVote(votedFor: NodeId, candidate: NodeId): boolean;
  /**
   * Returns whether the candidate's log is at least as recent as this member's: the last term
   * counts first, then the length (paper §5.4.1).
   */
  isUpToDate(candidate: LogEnd, local: LogEnd): boolean;
  /**
   * Returns whether a leader may commit this entry by counting replicas. This holds only for
   * entries of its own term, and earlier ones are committed with them (paper §5.4.2).
   */
  mayCommit(entryTerm: number, currentTerm: number): boolean;
  /**
   * Returns whether a leader may serve reads at its commit index. It must have committed an entry
   * of its own term first (dissertation §6.4, step 1).
   */
  mayServeReads(committedTerm: number | undefined, currentTerm: number): boolean;
  /**
   * Returns the lease duration, counted from the heartbeat that a quorum has acknowledged
   * (dissertation §6.4.1).
   */
  leaseTicks(electionTicks: number): number;
}

export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** How much the rates of two clocks may differ. */
const CLOCK_DRIFT = 0.1;

export const RULES: Rules = {
  mayVote: (votedFor, candidate) => votedFor === 0 || votedFor === candidate,
  isUpToDate: (candidate, local) =>
    candidate.lastTerm > local.lastTerm ||
    (candidate.lastTerm === local.lastTerm && candidate.lastIndex >= local.lastIndex),
  mayCommit: (entryTerm, currentTerm) => entryTerm === currentTerm,
  mayServeReads: (committedTerm, currentTerm) => committedTerm === currentTerm,
  // One tick is subtracted, because both sides count whole ticks, and the first one may be shorter.
  leaseTicks: (electionTicks) => Math.floor(electionTicks * (1 - CLOCK_DRIFT)) - 1,
};
