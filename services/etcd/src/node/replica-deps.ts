import type { Clock, Logger, Random } from "@flotilla/base";
import type { InstallSnapshot, NodeId, RawNode } from "@flotilla/raft";
import type { PeerTransport } from "../peer/transport.ts";
import type { Wal } from "../storage/wal.ts";
import type { StateMachine } from "./state-machine.ts";
import type { Ticker } from "./ticker.ts";

/** The dependencies of a replica. */
export interface ReplicaDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly node: RawNode;
  readonly wal: Wal;
  readonly peers: PeerTransport;
  readonly stateMachine: StateMachine;
  readonly ticker: Ticker;
  /** Runs `fn` after the events that are already waiting (setImmediate). */
  readonly defer: (fn: () => void) => void;
}

export interface ReplicaConfig {
  readonly electionMs: number;
  /**
   * Shortens the first election after a start. The members of a new cluster campaign as soon as a
   * quorum is connected. Others skip `advanceTicks` of their election timeout, as etcd's do.
   */
  readonly tickAdvance: boolean;
  readonly advanceTicks: number;
  /**
   * Campaigns whenever there is no live leader and a quorum is connected (`early-election.ts`).
   * etcd waits for the election timeout.
   */
  readonly earlyElection: boolean;
  /**
   * Holds proposals while the leader is unreachable, and resends lost ones to the next leader. In
   * etcd, both time out.
   */
  readonly proposalRetry: boolean;
}

export interface ReplicaEvents {
  /**
   * Called when Raft wants to send a snapshot to a follower. The outcome is reported with
   * `node.reportSnapshot`.
   */
  sendSnapshot(message: InstallSnapshot): void;
  /**
   * Returns the state machine that was restored from a received snapshot. Called when Raft has
   * accepted that snapshot.
   */
  takeInstalled(index: number): StateMachine;
  /** Called after committed entries have been applied, with the time that this took. */
  applied(tookMs: number): void;
  /** Called when the membership has changed, including through a snapshot. */
  membersChanged(): void;
  leaderChanged(leader: NodeId): void;
  /** Called regularly while this member runs, at most ten times a second if it is idle. */
  ticked(nowMs: number): void;
  /** Called when this member was removed from the cluster and the others don't need it any more. */
  removed(): void;
}
