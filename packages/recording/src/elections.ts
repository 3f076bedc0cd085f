// Finds the elections in the etcd members' traces, and puts the records of each into one causal
// order.
import type { ClusterEvent, RaftRecord } from "./events.ts";

/** A record, with the member that made it. */
export interface MemberRecord extends RaftRecord {
  member: string;
}

/** The campaigns from the first one until a member wins, or until they stop. */
export interface Election {
  /** The times when the first and the last campaign began, in Unix milliseconds. */
  at: number;
  lastCampaignAt: number;
  voters: readonly string[];
  /** The record with which a member became the leader. Undefined if none has. */
  won?: MemberRecord;
  /** Each member's records are in its own order. */
  records: MemberRecord[];
}

/**
 * A campaign that begins this long after the previous one belongs to another election. Timeouts are
 * 1 to 2 s by default.
 */
const GAP_MS = 10_000;
/** A member may time out this long after another has won, because the news is still on its way. */
const NEWS_MS = 300;
/** The clocks of two members may differ by this much, even on one host. */
const SKEW_MS = 5;
/**
 * Members repeat a message after an election timeout at the earliest, so a receipt within this time
 * belongs to the message.
 */
const DELIVERY_MS = 500;

export const isCampaign = ({ kind, message, role }: RaftRecord): boolean =>
  kind === "timeout" ||
  kind === "early" ||
  (kind === "received" && message?.type === "timeout-now" && role === "candidate");

/** Returns the elections in these events, oldest first. */
export function findElections(events: readonly ClusterEvent[]): Election[] {
  const traces = new Map<string, MemberRecord[]>();
  const voters = new Map<MemberRecord, readonly string[]>();

  for (const event of events) {
    if (event.type !== "raft-traced") continue;
    const member = event.member.slice("member/".length);
    const trace = traces.get(member) ?? [];
    traces.set(member, trace);
    for (const each of event.records) {
      // An event that is reported while a browser connects may be in both the stream and the
      // history.
      if (each.sequence <= (trace.at(-1)?.sequence ?? 0)) continue;
      const record = { ...each, member };
      trace.push(record);
      if (isCampaign(record)) voters.set(record, event.voters);
    }
  }

  const wins = [...traces.values()].flatMap((trace) =>
    trace.filter(({ role }, i) => role === "leader" && trace[i - 1]?.role === "candidate"),
  );
  // A member that was cut off campaigns in vain, until it hears from the leader again.
  const withdrawals = [...traces.values()].flatMap((trace) =>
    trace.filter(
      ({ role, leader }, i) =>
        role === "follower" && leader !== "" && trace[i - 1]?.role === "pre-candidate",
    ),
  );

  const elections: Election[] = [];
  /** The time when the last election was won, or a member withdrew from it. */
  let endedAt: number | undefined;
  for (const record of [...voters.keys(), ...wins, ...withdrawals].sort(
    (a, b) => a.atMs - b.atMs,
  )) {
    const current = elections.at(-1);
    const at = record.atMs;
    if (!isCampaign(record)) {
      if (current && record.role === "leader") current.won ??= record;
      endedAt ??= at;
    } else if (
      current &&
      at - current.lastCampaignAt < GAP_MS &&
      (endedAt === undefined || at - endedAt < NEWS_MS)
    ) {
      current.lastCampaignAt = at;
    } else {
      elections.push({ at, lastCampaignAt: at, voters: voters.get(record) ?? [], records: [] });
      endedAt = undefined;
    }
  }

  for (const trace of traces.values()) {
    for (const [i, record] of trace.entries()) {
      // These records describe the time before the member's next one.
      const at =
        record.kind === "contact" || record.kind === "started" ? trace[i + 1]?.atMs : record.atMs;
      if (at === undefined) continue;
      const election = elections.findLast((each) => each.at - SKEW_MS <= at);
      if (election && at - election.lastCampaignAt < GAP_MS) election.records.push(record);
    }
  }
  return elections;
}

/**
 * Returns, for each record of a received message, the record of its sender. Messages that have none
 * were lost.
 */
export function matchMessages(records: readonly MemberRecord[]): Map<MemberRecord, MemberRecord> {
  const identity = (from: string, to: string, { message }: MemberRecord) =>
    [
      from,
      to,
      message?.type,
      message?.term,
      message?.index,
      message?.entries,
      message?.rejected,
    ].join();

  const unmatched = new Set(records.filter(({ kind }) => kind === "sent"));
  const senders = new Map<MemberRecord, MemberRecord>();
  for (const received of records) {
    if (received.kind !== "received") continue;
    const wanted = identity(received.peer, received.member, received);
    const same = [...unmatched].filter(
      (sent) =>
        sent.atMs <= received.atMs + SKEW_MS && identity(sent.member, sent.peer, sent) === wanted,
    );
    const sent = same.find(({ atMs }) => received.atMs - atMs < DELIVERY_MS) ?? same.at(-1);
    if (!sent) continue;

    unmatched.delete(sent);
    senders.set(received, sent);
  }
  return senders;
}

/**
 * Merges the members' records by time. A whole round trip can have one timestamp, so two rules take
 * precedence: each member's records stay in order, and a message is sent before it is received
 * (Lamport's happened-before relation).
 */
export function causalOrder(
  records: readonly MemberRecord[],
  senders: ReadonlyMap<MemberRecord, MemberRecord>,
): MemberRecord[] {
  const queues = [...new Set(records.map(({ member }) => member))].map((name) =>
    records.filter(({ member }) => member === name),
  );
  const ordered = new Set<MemberRecord>();
  const canBeNext = (record: MemberRecord) => {
    const sent = senders.get(record);
    return sent === undefined || ordered.has(sent);
  };
  for (;;) {
    const heads = queues.flatMap((queue) => queue.slice(0, 1)).sort((a, b) => a.atMs - b.atMs);
    const next = heads.find(canBeNext) ?? heads[0];
    if (!next) return [...ordered];
    ordered.add(next);
    queues.find(([head]) => head === next)?.shift();
  }
}
