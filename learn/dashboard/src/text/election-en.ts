import type { RecordStep, RecordStepKind } from "@flotilla/recording";

interface Formats {
  list(items: string[]): string;
  duration(ms: number): string;
}
type Explain = (step: RecordStep, voters: number, formats: Formats) => string;

export const getRecipients = ({ messages }: RecordStep): string[] =>
  messages.map(({ to }) => to).sort();
export const getUnreached = ({ messages }: RecordStep): string[] =>
  messages
    .filter(({ isLost }) => isLost)
    .map(({ to }) => to)
    .sort();

const lost = (step: RecordStep, { list }: Formats) =>
  getUnreached(step).length > 0 ? ` It doesn't reach ${list(getUnreached(step))}.` : "";

/**
 * Explains each step. The section numbers refer to the Raft paper (Ongaro and Ousterhout, 2014) and
 * to Ongaro's dissertation.
 */
const steps: Record<RecordStepKind, Explain> = {
  started: ({ record: { member, term } }) =>
    `${member} starts as a follower in term ${term}, with the log that it has on disk.`,
  contact: (step, _, { list }) =>
    `${step.record.leader} is the leader in term ${step.record.term}. Each of its messages resets the election timer of ${list(getRecipients(step))}. These are the last ones that arrive.`,
  // Paper §5.2, dissertation §9.6
  timeout: ({ record: { member, expiredMs } }, _, { duration }) =>
    `${member}'s election timeout of ${duration(expiredMs)} expires without a message from a leader, so it becomes a pre-candidate. Timeouts are random, so that one member usually goes first.`,
  early: ({ record: { member } }) =>
    `${member} becomes a pre-candidate without waiting for its election timeout. Flotilla takes this shortcut in a new cluster and with --failover fast. Upstream etcd would wait.`,
  transfer: ({ record: { member, peer, term } }) =>
    `${peer} transfers its leadership to ${member}, which skips the timeout and the pre-vote. It becomes a candidate in term ${term}.`,
  "pre-vote": (step, _, formats) =>
    `${step.record.member} sends a PreVote to ${formats.list(getRecipients(step))}: would they vote for it in term ${step.record.term + 1}? No term changes yet.${lost(step, formats)}`,
  "pre-vote-reply": ({ record: { member, peer, message } }) =>
    message?.rejected
      ? `${member} would not vote for ${peer}, because its own log or term is more recent.`
      : `${member} would vote for ${peer}: it hears from no leader either, and ${peer}'s log is at least as up to date as its own.`,
  // Dissertation §4.2.3
  ignored: ({ record: { member, peer, leader } }) =>
    `${member} ignores ${peer}'s request, because ${leader === member ? "it is the leader" : `it has recently heard from the leader, ${leader}`}.`,
  candidate: ({ record: { member, term }, votes }, voters) =>
    `${votes.length} of ${voters} pre-votes are a quorum, so ${member} becomes a candidate. It starts term ${term} and votes for itself.`,
  vote: (step, _, formats) =>
    `${step.record.member} sends RequestVote for term ${step.record.term} to ${formats.list(getRecipients(step))}, with the index and term of its last log entry.${lost(step, formats)}`,
  // Paper §5.2, §5.4.1
  "vote-reply": ({ record: { member, peer, message, term, vote } }) => {
    if (!message?.rejected) {
      return `${member} moves to term ${term}, writes its vote to disk, and grants it to ${peer}. A member has one vote per term.`;
    }
    if (vote && vote !== peer) {
      return `${member} rejects ${peer}'s request: it has already voted for ${vote === member ? "itself" : vote} in term ${term}.`;
    }
    return `${member} rejects ${peer}'s request, because its own log or term is more recent, or the term already has a leader.`;
  },
  // Paper §5.4.2, §8
  elected: ({ record: { member, term, last }, votes }, voters) =>
    `${member} has ${votes.length} of ${voters} votes and is the leader of term ${term}. It appends an empty entry at index ${last}, because it can only commit older entries along with one of its own term.`,
  // Paper §5.3
  append: (step, _, formats) =>
    `${step.record.member} sends AppendEntries to ${formats.list(getRecipients(step))}. This replicates its log, and announces the new leader.${lost(step, formats)}`,
  "append-reply": ({ record: { member, peer, message } }) =>
    message?.rejected
      ? `${member} rejects the entries, because its log doesn't match ${peer}'s at index ${message.index}. The leader will retry from an earlier index.`
      : `${member} follows ${peer}, writes the entries to disk, and confirms that its log matches up to index ${message?.index}.`,
  committed: ({ record: { member, committed } }) =>
    `A quorum has stored entry ${committed}, so ${member} commits it and all entries before it. etcd serves reads and writes again.`,
  learned: ({ record: { member, committed } }) =>
    `The leader's next message carries the commit index, so ${member} knows that entry ${committed} is committed, and applies it.`,
  // Dissertation §6.2
  "no-quorum": ({ record: { member } }) =>
    `${member} has not heard from a quorum for an election timeout, so it steps down as the leader.`,
  "stepped-down": ({ record: { member, peer, term } }) =>
    `${member} learns from ${peer} that term ${term} has begun, so it steps down.`,
  withdrew: ({ record: { member, leader, term } }) =>
    `${member} gives up its campaign and becomes a follower ${leader ? `of ${leader} ` : ""}in term ${term}.`,
};

/** The strings of the election replay. election-es.ts has the Spanish ones. */
export const electionEn = {
  title: "Replay of an etcd leader election",
  choose: "Recorded elections",
  replay: "Replay the election",
  won: (member: string, term: number) => `${member} won term ${term}`,
  noWinner: "no winner",
  none: "No election has been recorded. Kill the etcd leader to cause one.",
  noTraces:
    "No member has provided a Raft trace. Upstream etcd and the members of a multi-host cluster have none.",
  waiting: "Waiting for the election. It begins when a follower's election timeout expires.",
  undecided: (quorum: number, voters: number) =>
    `Nobody has won this election so far. A candidate needs ${quorum} of ${voters} votes.`,
  caption: "Recorded messages. A ring is an election timer.",
  roles: { down: "down", unknown: "no records" } as Record<string, string>,
  timer: (elapsed: string, timeout: string) => `timer: ${elapsed} of ${timeout} ms`,
  votes: (count: number, voters: number) => `${count} of ${voters} votes`,
  preVotes: (count: number, voters: number) => `${count} of ${voters} pre-votes`,
  votedFor: (member: string) => `voted for ${member}`,
  messages: {
    contact: "last message",
    heartbeat: "heartbeat",
    "pre-vote": "PreVote",
    "pre-vote-reply": "pre-vote granted",
    vote: "RequestVote",
    "vote-reply": "vote granted",
    append: "AppendEntries",
    "append-reply": "stored",
    "timeout-now": "TimeoutNow",
  } as Record<string, string>,
  rejections: {
    "pre-vote-reply": "pre-vote denied",
    "vote-reply": "vote denied",
    "append-reply": "log mismatch",
  } as Record<string, string>,
  logs: "Raft logs: each entry's term, filled once committed",
  index: "index",
  unrecorded: "not recorded",
  fault: (what: string) =>
    `${what}. The other members are not told: they can only notice that messages stop arriving.`,
  steps,
};
