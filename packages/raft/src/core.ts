import { type Random, randomInt } from "@flotilla/base";
import type { ForwardedProposals } from "./forwarded-proposals.ts";
import type { RaftLog } from "./log.ts";
import { type Conf, type Message, NONE, type NodeId, type Proposal } from "./message.ts";
import type { FlowLimits, Progress } from "./progress.ts";
import { isVoter } from "./quorum.ts";
import type { ReadQueue, ReadState } from "./read-index.ts";
import type { ReadLease } from "./read-lease.ts";
import type { Rules } from "./rules.ts";

/**
 * Settings that don't change while a node runs. Times are counted in ticks, whose length the caller
 * decides.
 */
export interface Settings {
  readonly id: NodeId;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly maxAppendBytes: number;
  readonly flow: FlowLimits;
  readonly random: Random;
  readonly rules: Rules;
  /** Whether leaders serve reads while they hold a lease (see `read-lease.ts`). */
  readonly leaseReads: boolean;
}

export type Role = FollowerRole | CandidateRole | LeaderRole;

export interface FollowerRole {
  readonly kind: "follower";
}

export interface CandidateRole {
  /**
   * A pre-candidate checks whether it could win before it increments its term (PreVote,
   * dissertation §9.6).
   */
  readonly kind: "pre-candidate" | "candidate";
  readonly votes: Map<NodeId, boolean>;
}

export interface LeaderRole {
  readonly kind: "leader";
  readonly progress: Map<NodeId, Progress>;
  readonly reads: ReadQueue;
  /**
   * The leader's read lease. It is undefined if leases aren't used, or if a leadership transfer has
   * begun.
   */
  lease: ReadLease | undefined;
  readonly forwarded: ForwardedProposals;
  /**
   * The index of the last membership change. Another one may be proposed only after this entry has
   * been applied.
   */
  pendingConfIndex: number;
  transfer: Transfer | undefined;
  /**
   * True if appends must be sent to all followers, because there are new entries or a new commit
   * index.
   */
  broadcastDue: boolean;
}

export interface Transfer {
  readonly to: NodeId;
  waitedTicks: number;
  /**
   * Proposals from followers that arrived during the transfer. They are appended if the transfer
   * fails.
   */
  readonly held: Proposal[];
}

/**
 * The Raft state of one member. Outgoing messages go to `messages` if they may be sent immediately.
 * Votes and acknowledgments go to `afterPersist` (etcd's msgsAfterAppend), because the state that
 * they depend on must be durable first.
 *
 * Invariants: `term` never decreases. `vote` changes at most once per term. `leader` is NONE or the
 * only leader of `term`.
 */
export interface Core {
  readonly settings: Settings;
  readonly log: RaftLog;
  term: number;
  vote: NodeId;
  leader: NodeId;
  role: Role;
  conf: Conf;
  messages: Message[];
  afterPersist: Message[];
  reads: ReadState[];
  /** Ticks since the last message of the leader, the last campaign or the last quorum check. */
  elapsedTicks: number;
  heartbeatTicks: number;
  /**
   * The randomized election timeout, drawn from [election, 2 × election) on each reset (paper
   * §5.2).
   */
  timeoutTicks: number;
  /**
   * True if the leader's process is known to have exited, so that members needn't wait for the
   * election timeout.
   */
  leaderSuspected: boolean;
  /**
   * For this many ticks the member neither votes nor campaigns, because a read lease that it
   * confirmed before restarting may still be valid.
   */
  quietTicks: number;
}

export function becomeFollower(core: Core, term: number, leader: NodeId): void {
  setTerm(core, term);
  core.role = { kind: "follower" };
  core.leader = leader;
  core.leaderSuspected = false;
  resetElection(core);
}

/**
 * Changes the term. This resets the vote, which belongs to one term only (paper, figure 2:
 * votedFor).
 */
export function setTerm(core: Core, term: number): void {
  if (term === core.term) return;
  core.term = term;
  core.vote = NONE;
}

export function resetElection(core: Core): void {
  core.elapsedTicks = 0;
  core.heartbeatTicks = 0;
  const { electionTicks, random } = core.settings;
  core.timeoutTicks = electionTicks + randomInt(random, electionTicks);
}

/**
 * Returns whether this member may start an election. Learners and removed members may not
 * (dissertation §4.2.1, §4.2.2), and neither may a member that still has to apply a committed
 * membership change.
 */
export function mayCampaign(core: Core): boolean {
  return (
    core.quietTicks === 0 && isVoter(core.conf, core.settings.id) && !core.log.hasUnappliedConf()
  );
}

/**
 * Returns whether the leader was heard from within the minimum election timeout. If so, vote
 * requests are ignored, so that a partitioned member cannot disrupt a leader that has a quorum
 * (dissertation §4.2.3).
 */
export function inLease(core: Core): boolean {
  if (core.role.kind === "leader") return true;
  return (
    core.leader !== NONE && !core.leaderSuspected && core.elapsedTicks < core.settings.electionTicks
  );
}
