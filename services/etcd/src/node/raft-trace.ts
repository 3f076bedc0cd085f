import type { Clock } from "@flotilla/base";
import { type Message, NONE, type NodeId, type RawNode } from "@flotilla/raft";
import type { RaftRecord } from "@flotilla/rpc/control/member";

/** An election of three members makes about 60 records on each. */
const MAX_RECORDS = 256;
/**
 * After a change of leader, this many appends and their responses are recorded per voter: enough to
 * commit the leader's first entry.
 */
const REPLICATION_PER_VOTER = 12;
const LOG_TAIL_ENTRIES = 16;

type Kind = "started" | "contact" | "timeout" | "early" | "sent" | "received" | "changed";
/**
 * A record that names members by ID, because a new cluster's members may not have published their
 * names yet.
 */
type Stored = Omit<RaftRecord, "vote" | "leader" | "peer"> & {
  vote: NodeId;
  leader: NodeId;
  peer: NodeId;
};

/**
 * Records a member's part in elections, so that they can be replayed: its timeouts, the messages
 * that it sends and receives, and its state after each. member.proto describes the records. The
 * replica passes RawNode's inputs through this class. Invariants:
 * 1. It only observes: RawNode gets exactly the calls that it would get without it.
 * 2. Under a stable leader, it records and allocates nothing per message. A follower only notes
 *    when it last heard from the leader.
 * 3. It keeps the last MAX_RECORDS records, and no entry's data.
 */
export class RaftTrace {
  private readonly node: RawNode;
  private readonly clock: Clock;
  private readonly tickMs: number;
  private readonly records: Stored[] = [];
  /**
   * When the leader's last append or heartbeat arrived, in Unix milliseconds. 0 if that is recorded
   * already.
   */
  private contactMs = 0;
  /** How many more appends and responses to record. */
  private replicationLeft = 0;
  private last: Stored | undefined;

  constructor(node: RawNode, clock: Clock, tickMs: number) {
    this.node = node;
    this.clock = clock;
    this.tickMs = tickMs;
    this.record("started");
  }

  step(m: Message): void {
    const { node } = this;
    const isFromLeader = m.term === node.term && (m.type === "append" || m.type === "heartbeat");
    const isNews = m.term > node.term || (isFromLeader && m.from !== node.leader);
    if (!isNews && !this.isWanted(m)) {
      if (isFromLeader) this.contactMs = this.clock.now();
      node.step(m);
      return;
    }
    this.observe();
    if (isFromLeader && !isNews) this.contactMs = 0;
    this.recordContact();
    node.step(m);
    this.record("received", describe(m, m.from));
  }

  tick(): void {
    const { node } = this;
    const { elapsedTicks, timeoutTicks } = node.electionTimer;
    const expires = node.role !== "leader" && elapsedTicks + 1 >= timeoutTicks;
    if (expires) this.recordContact();
    node.tick();
    if (expires && node.role === "pre-candidate") {
      this.record("timeout", { expiredMs: timeoutTicks * this.tickMs });
    } else {
      this.observe();
    }
  }

  /** Campaigns before the election timeout has expired. */
  campaign(): void {
    this.recordContact();
    this.node.campaign();
    if (this.node.role === "pre-candidate") this.record("early");
  }

  /**
   * Records a sent message, if the trace wants it. Must be called for each message that is handed
   * to the transport.
   */
  sent(m: Message): void {
    this.observe();
    if (this.isWanted(m)) this.record("sent", describe(m, m.to));
  }

  /** Records a change that no message caused, such as the member's own vote becoming durable. */
  observe(): void {
    const { node, last } = this;
    if (node.role !== last?.role || node.term !== last.term || node.leader !== last.leader) {
      this.record("changed");
    }
  }

  /** Returns the records whose `sequence` is greater than this one, oldest first. */
  after(sequence: number, getName: (id: NodeId) => string): RaftRecord[] {
    const name = (id: NodeId) => (id === NONE ? "" : getName(id));
    return this.records
      .filter((record) => record.sequence > sequence)
      .map((record) => ({
        ...record,
        vote: name(record.vote),
        leader: name(record.leader),
        peer: name(record.peer),
      }));
  }

  private isWanted({ type }: Message): boolean {
    if (type === "append" || type === "append-reply") return this.replicationLeft > 0;
    return (
      type === "pre-vote" ||
      type === "pre-vote-reply" ||
      type === "vote" ||
      type === "vote-reply" ||
      type === "timeout-now"
    );
  }

  /**
   * Records the last contact, if one is pending. Must be called before the state changes. Until
   * then, it is the state after the last contact, which has reset the election timer.
   */
  private recordContact(): void {
    if (this.contactMs > 0) this.record("contact", { atMs: this.contactMs, elapsedMs: 0 });
    this.contactMs = 0;
  }

  private record(kind: Kind, details: Partial<Stored> = {}): void {
    const { node, tickMs, last } = this;
    const { role, term, vote, leader, lastIndex, committed } = node.status();
    const { elapsedTicks, timeoutTicks } = node.electionTimer;
    const atMs = Math.round(this.clock.now());

    const logTerms: number[] = [];
    for (let index = Math.max(1, lastIndex - LOG_TAIL_ENTRIES + 1); index <= lastIndex; index++) {
      logTerms.push(node.log.termAt(index) ?? 0);
    }

    this.last = {
      sequence: Math.max((last?.sequence ?? 0) + 1, atMs * 1000),
      atMs,
      kind,
      role,
      term,
      vote,
      leader,
      last: lastIndex,
      committed,
      logTerms,
      elapsedMs: elapsedTicks * tickMs,
      timeoutMs: timeoutTicks * tickMs,
      expiredMs: 0,
      peer: NONE,
      message: undefined,
      ...details,
    };

    this.records.push(this.last);
    if (this.records.length > MAX_RECORDS) this.records.shift();

    if (leader !== NONE && leader !== last?.leader) {
      this.replicationLeft = REPLICATION_PER_VOTER * node.conf.voters.length;
    } else if (details.message && this.replicationLeft > 0) {
      this.replicationLeft--;
    }
  }
}

function describe(m: Message, peer: NodeId): Pick<Stored, "peer" | "message"> {
  const message = { type: m.type, term: m.term, index: 0, entries: 0, rejected: false };
  switch (m.type) {
    case "pre-vote":
    case "vote":
      return { peer, message: { ...message, index: m.lastIndex } };
    case "pre-vote-reply":
    case "vote-reply":
      return { peer, message: { ...message, rejected: !m.granted } };
    case "append":
      return { peer, message: { ...message, index: m.prevIndex, entries: m.entries.length } };
    case "append-reply":
      return { peer, message: { ...message, index: m.index, rejected: m.rejected } };
    default:
      return { peer, message };
  }
}
