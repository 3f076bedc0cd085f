/**
 * Raft's messages and persistent state. The paper calls the messages AppendEntries, RequestVote and
 * InstallSnapshot, and etcd MsgApp, MsgVote and MsgSnap. Heartbeats are separate from appends, so
 * that flow control never delays them.
 */

/** A member's id: a positive integer below 2^53. 0 means "none". */
export type NodeId = number;
export const NONE: NodeId = 0;

export interface Entry {
  readonly index: number;
  readonly term: number;
  /**
   * `conf` entries carry a membership change; an empty `normal` entry is a new leader's no-op
   * (dissertation §6.4).
   */
  readonly kind: "normal" | "conf";
  readonly data: Uint8Array;
}

/** Data that a client wants to add to the log. The leader assigns its index and term. */
export interface Proposal {
  readonly kind: "normal" | "conf";
  readonly data: Uint8Array;
}

/**
 * The state that must be durable before any response that depends on it (paper, figure 2:
 * persistent state). `commit` is only a hint.
 */
export interface HardState {
  readonly term: number;
  readonly vote: NodeId;
  readonly commit: number;
}

/** The membership. The configuration is joint while `outgoing` isn't empty (paper §6). */
export interface Conf {
  readonly voters: readonly NodeId[];
  readonly outgoing: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** Voters of the outgoing configuration that become learners when the joint phase ends. */
  readonly learnersNext: readonly NodeId[];
}

/**
 * Describes a snapshot: it covers all entries up to `index`, and `conf` is the membership at that
 * point (paper §7).
 */
export interface SnapshotMeta {
  readonly index: number;
  readonly term: number;
  readonly conf: Conf;
}

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The sender's term. For pre-votes it is the term for which the sender would campaign. */
  readonly term: number;
}

export interface VoteRequest extends Envelope {
  readonly type: "vote" | "pre-vote";
  readonly lastIndex: number;
  readonly lastTerm: number;
  /**
   * True for a leadership transfer, whose election is allowed even during the old leader's lease
   * (dissertation §3.10).
   */
  readonly transfer: boolean;
}

export interface VoteReply extends Envelope {
  readonly type: "vote-reply" | "pre-vote-reply";
  readonly granted: boolean;
}

export interface Append extends Envelope {
  readonly type: "append";
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly commit: number;
  readonly entries: readonly Entry[];
}

export interface AppendReply extends Envelope {
  readonly type: "append-reply";
  /** The last matching index, or the `prevIndex` that was rejected. */
  readonly index: number;
  readonly rejected: boolean;
  /**
   * On rejection, the last index at which the logs may still match, and the term of the follower's
   * entry there.
   */
  readonly hintIndex: number;
  readonly hintTerm: number;
}

export interface Heartbeat extends Envelope {
  readonly type: "heartbeat";
  readonly commit: number;
  /** The leader's latest ReadIndex round (dissertation §6.4). The follower echoes it. */
  readonly readRound: number;
}

export interface HeartbeatReply extends Envelope {
  readonly type: "heartbeat-reply";
  readonly readRound: number;
}

/**
 * A snapshot for a follower. The node emits this message without `data`. The caller attaches a
 * state that is at least as recent, and replaces `snapshot` by the description of that state.
 */
export interface InstallSnapshot extends Envelope {
  readonly type: "snapshot";
  readonly snapshot: SnapshotMeta;
  readonly data?: Uint8Array;
}

export interface TimeoutNow extends Envelope {
  readonly type: "timeout-now";
}

export interface ReadRequest extends Envelope {
  readonly type: "read";
  readonly id: number;
}

export interface ReadReply extends Envelope {
  readonly type: "read-reply";
  readonly id: number;
  readonly index: number;
}

/**
 * Proposals that a follower forwards to its leader. Only the leader of exactly this term accepts
 * them.
 */
export interface Propose extends Envelope {
  readonly type: "propose";
  /** Differs for every message of a sender, so that the leader recognizes duplicates. */
  readonly id: number;
  readonly proposals: readonly Proposal[];
}

export type Message =
  | VoteRequest
  | VoteReply
  | Append
  | AppendReply
  | Heartbeat
  | HeartbeatReply
  | InstallSnapshot
  | TimeoutNow
  | ReadRequest
  | ReadReply
  | Propose;
