// Turns an election's records into the steps of a replay. Every step is a record or a cluster
// event; those that repeat a point are skipped.

import { stopsTarget } from "@flotilla/faults";
import {
  causalOrder,
  type Election,
  isCampaign,
  type MemberRecord,
  matchMessages,
} from "./elections.ts";
import type {
  Acted,
  ClusterEvent,
  FaultStarted,
  NodeChanged,
  ProcessExited,
  RaftMessage,
  RaftRecord,
} from "./events.ts";

/** What is known about a member at one step. */
export interface ReplayedMember {
  name: string;
  /**
   * A role of RaftRecord, "down" if it was stopped or paused, or "unknown" if nothing is recorded.
   */
  role: string;
  term?: number;
  /** The member's last record. */
  state?: RaftRecord;
  /** The members whose vote or pre-vote it has, while it campaigns. */
  votes: readonly string[];
  /** The member's election timer. It is undefined for a leader. */
  timer?: { elapsedMs: number; timeoutMs: number };
}

export interface ReplayedMessage extends RaftMessage {
  from: string;
  to: string;
  /** Whether the recipient has no record of it. */
  isLost: boolean;
}

export type RecordStepKind =
  | "started"
  | "contact"
  | "timeout"
  | "early"
  | "transfer"
  | "pre-vote"
  | "pre-vote-reply"
  | "ignored"
  | "candidate"
  | "vote"
  | "vote-reply"
  | "elected"
  | "append"
  | "append-reply"
  | "committed"
  | "learned"
  | "no-quorum"
  | "stepped-down"
  | "withdrew";

interface Scene {
  /** Unix milliseconds */
  at: number;
  members: readonly ReplayedMember[];
  messages: ReplayedMessage[];
}
export interface RecordStep extends Scene {
  kind: RecordStepKind;
  record: MemberRecord;
  /** The votes that the member had collected. */
  votes: readonly string[];
}
/** A fault that may have caused the election. */
export interface FaultStep extends Scene {
  kind: "fault";
  event: Cause;
}
export type ElectionStep = RecordStep | FaultStep;
type Cause = Acted | ProcessExited | NodeChanged | FaultStarted;

/**
 * Without a quorum, members campaign forever. A replay shows the first campaigns of such an
 * election, or the last if it was won.
 */
const MAX_CAMPAIGNS = 4;
/**
 * A fault is reported when it is requested, which may be this long before the leader's last
 * message.
 */
const CAUSE_MS = 1000;

/**
 * Returns the steps of an election.
 * @param events the cluster's events around it, oldest first
 */
export function electionSteps(election: Election, events: readonly ClusterEvent[]): ElectionStep[] {
  const records = shortened(election);
  const senders = matchMessages(records);
  const ordered = causalOrder(records, senders);
  const replay = new Replay(election.voters, ordered, senders);
  const start = ordered.find(isCampaign)?.atMs ?? election.at;
  const contacts = ordered.filter(({ kind, atMs }) => kind === "contact" && atMs <= start);
  const causes = events
    .filter(({ at }) => at >= (contacts[0]?.atMs ?? start) - CAUSE_MS)
    .filter(isCause);
  replay.lastContact(contacts);
  for (const record of ordered) {
    if (contacts.includes(record)) continue;
    for (let cause = causes[0]; cause && cause.at <= record.atMs; cause = causes[0]) {
      causes.shift();
      replay.fault(cause);
    }
    replay.record(record);
    if (replay.isComplete) break;
  }
  return replay.steps;
}

function shortened({ records, won }: Election): MemberRecord[] {
  const campaigns = records
    .filter(isCampaign)
    .map(({ atMs }) => atMs)
    .sort((a, b) => a - b);
  const from = won && campaigns.length > MAX_CAMPAIGNS ? campaigns.at(-MAX_CAMPAIGNS) : undefined;
  const until = won ? undefined : campaigns[MAX_CAMPAIGNS];
  return records.filter(
    ({ atMs }) => atMs >= (from ?? 0) && atMs < (until ?? Number.POSITIVE_INFINITY),
  );
}

function isCause(event: ClusterEvent): event is Cause {
  if (event.type === "acted") return event.action !== "resume";
  if (event.type === "node-changed") {
    return event.state === "dead" || event.state === "stopped" || event.state === "paused";
  }
  return event.type === "process-exited" || event.type === "fault-started";
}

/** Applies records in causal order, and collects the steps. */
class Replay {
  readonly steps: ElectionStep[] = [];
  private readonly members = new Map<string, ReplayedMember>();
  private readonly records: readonly MemberRecord[];
  private readonly delivered: ReadonlySet<MemberRecord>;
  /** The new leader's first entry, and how far each member has got with it. */
  private firstEntry:
    | { index: number; term: number; progress: Map<string, "sent" | "stored" | "committed"> }
    | undefined;

  constructor(
    voters: readonly string[],
    records: readonly MemberRecord[],
    senders: ReadonlyMap<MemberRecord, MemberRecord>,
  ) {
    this.records = records;
    this.delivered = new Set(senders.values());
    for (const name of [...new Set([...voters, ...records.map(({ member }) => member)])].sort()) {
      this.members.set(name, { name, role: "unknown", votes: [] });
    }
  }

  /**
   * Whether every member that has stored the new leader's first entry knows that it is committed.
   */
  get isComplete(): boolean {
    const progress = [...(this.firstEntry?.progress.values() ?? [])];
    return progress.includes("committed") && !progress.includes("stored");
  }

  /** Shows the followers' last messages from the old leader as one step. */
  lastContact(contacts: readonly MemberRecord[]): void {
    const last = contacts.at(-1);
    if (!last) return;
    for (const record of contacts) this.apply(record, []);
    const leader = this.members.get(last.leader);
    if (leader) this.members.set(leader.name, { ...leader, role: "leader", term: last.term });
    const contact = { type: "contact", index: 0, entries: 0, rejected: false, isLost: false };
    const messages = contacts.map(({ leader: from, member: to, term }) => ({
      ...contact,
      from,
      to,
      term,
    }));
    this.add("contact", last, [], messages);
  }

  fault(event: Cause): void {
    const targets: readonly string[] =
      "targets" in event ? event.targets : ["node" in event ? event.node : event.process];
    const affected = [...this.members.values()].filter(
      ({ name, role }) =>
        role !== "down" &&
        [`node/${name}`, `member/${name}`, `process/${name}/etcd`].some((key) =>
          targets.includes(key),
        ),
    );
    if (affected.length === 0) return;
    if (event.type !== "fault-started" || stopsTarget(event.action)) {
      for (const member of affected) {
        this.members.set(member.name, { ...member, role: "down", votes: [] });
      }
    }
    this.steps.push({ kind: "fault", event, ...this.scene(event.at, []) });
  }

  record(record: MemberRecord): void {
    const { member, kind, message, peer, role } = record;
    const before = this.members.get(member);
    const isGranted =
      kind === "received" && /vote-reply$/.test(message?.type ?? "") && !message?.rejected;
    const votes = [...new Set([...(before?.votes ?? []), ...(isGranted ? [peer] : [])])];
    const beginsRound = isCampaign(record) || (role === "candidate" && before?.role !== role);
    this.apply(record, beginsRound ? [member] : role.endsWith("candidate") ? votes : []);

    const change = this.describeChange(record, before);
    // A reply was drawn when it was sent. Other messages that change something are drawn when they
    // arrive.
    const arrived =
      kind === "received" && message && !message.type.endsWith("-reply") && message.type !== "vote";
    if (change) {
      this.add(
        change,
        record,
        votes,
        arrived ? [{ ...message, from: peer, to: member, isLost: false }] : [],
      );
    }

    if (kind === "sent" && message) {
      this.sent(record, {
        ...message,
        from: member,
        to: peer,
        isLost: !this.delivered.has(record),
      });
    }
  }

  private apply(record: MemberRecord, votes: readonly string[]): void {
    const { member: name, role, term } = record;
    this.members.set(name, { name, role, term, state: record, votes });
  }

  /** Returns what a record changed, if that is worth a step. */
  private describeChange(
    record: MemberRecord,
    before: ReplayedMember | undefined,
  ): RecordStepKind | undefined {
    const { member, kind, role, term } = record;
    if (kind === "started" || kind === "timeout" || kind === "early") return kind;
    if (isCampaign(record)) return "transfer";
    if (role === "candidate" && before?.role !== role) return "candidate";
    if (role === "leader" && before?.role === "candidate") {
      this.firstEntry = { index: record.last, term, progress: new Map([[member, "stored"]]) };
      return "elected";
    }
    if (role === "follower" && before?.role === "leader") {
      return kind === "changed" ? "no-quorum" : "stepped-down";
    }
    if (role === "follower" && before?.role.endsWith("candidate")) return "withdrew";
    if (this.isIgnored(record)) return "ignored";
    const entry = this.firstEntry;
    if (
      entry?.term !== term ||
      entry.progress.get(member) === "committed" ||
      record.committed < entry.index
    ) {
      return undefined;
    }
    entry.progress.set(member, "committed");
    return role === "leader" ? "committed" : "learned";
  }

  /**
   * Returns whether a request for a vote was ignored. A member that hears from a leader doesn't
   * respond to requests for votes.
   */
  private isIgnored(record: MemberRecord): boolean {
    const { kind, message, leader, member, peer } = record;
    if (
      kind !== "received" ||
      leader === "" ||
      (message?.type !== "pre-vote" && message?.type !== "vote")
    ) {
      return false;
    }
    const next = this.records
      .slice(this.records.indexOf(record) + 1)
      .find((each) => each.member === member && each.peer === peer);
    return next?.kind !== "sent";
  }

  private sent(record: MemberRecord, message: ReplayedMessage): void {
    const { type, from, to, rejected } = message;
    const progress = this.firstEntry?.progress;
    if (type === "append") {
      if (!progress || progress.has(to)) return;
      progress.set(to, "sent");
    } else if (type === "append-reply") {
      if (progress?.get(from) !== "sent") return;
      // After a rejection, the leader's next attempt is shown too.
      if (rejected) {
        progress.delete(from);
      } else {
        progress.set(from, "stored");
      }
    } else if (
      type !== "pre-vote" &&
      type !== "pre-vote-reply" &&
      type !== "vote" &&
      type !== "vote-reply"
    ) {
      return;
    }
    // The messages of a broadcast are one step.
    const last = this.steps.at(-1);
    if (last?.kind === type && last.record.member === from && !type.endsWith("-reply")) {
      last.messages.push(message);
    } else {
      this.add(type, record, [], [message]);
    }
  }

  private add(
    kind: RecordStepKind,
    record: MemberRecord,
    votes: readonly string[],
    messages: ReplayedMessage[],
  ): void {
    const scene = this.scene(record.atMs, messages);
    // The record has the timer that was started next. This step is about the one that expired.
    const expired = { elapsedMs: record.expiredMs, timeoutMs: record.expiredMs };
    const members = scene.members.map((each) =>
      kind === "timeout" && each.name === record.member ? { ...each, timer: expired } : each,
    );
    this.steps.push({ kind, record, votes, ...scene, members });
  }

  private scene(time: number, messages: ReplayedMessage[]): Scene {
    const at = Math.max(time, this.steps.at(-1)?.at ?? 0);
    const members = [...this.members.values()].map((member): ReplayedMember => {
      const { state, role } = member;
      if (!state || role === "leader" || role === "down") return member;
      // The timer has run since the record if nothing can have reset it. A leader's heartbeats,
      // which aren't recorded, could.
      const hasRun = state.kind === "contact" || state.leader === "";
      const elapsedMs = Math.min(state.timeoutMs, state.elapsedMs + (hasRun ? at - state.atMs : 0));
      return { ...member, timer: { elapsedMs, timeoutMs: state.timeoutMs } };
    });
    return { at, members, messages };
  }
}
