import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import {
  type Entry,
  type HardState,
  type Message,
  type NodeOptions,
  RawNode,
  type Ready,
} from "./index.ts";

/**
 * Tests each rule of the paper's figure 2, and of the sections that it refers to, on a single
 * member that gets its messages by hand. The transcripts in testdata show the same rules in whole
 * clusters.
 */

const conf = { voters: [1, 2, 3], outgoing: [], learners: [], learnersNext: [] };
const entry = (index: number, term: number, data = ""): Entry => ({
  index,
  term,
  kind: "normal",
  data: Buffer.from(data),
});

/**
 * Returns member 1 of three in this term. Its log has these entries after the first snapshot at
 * 1/1.
 */
function member(
  term: number,
  entries: Entry[] = [],
  more: Partial<NodeOptions> & { vote?: number; commit?: number } = {},
): RawNode {
  const hardState: HardState = { term, vote: more.vote ?? 0, commit: more.commit ?? 1 };
  return new RawNode({
    id: 1,
    random: seededRandom(1),
    snapshot: { index: 1, term: 1, conf },
    hardState,
    entries,
    ...more,
  });
}

/**
 * Handles all Readys as if the disk were always in sync. Returns the sent messages and the Readys.
 */
function stabilize(node: RawNode): { sent: Message[]; readys: Ready[] } {
  const sent: Message[] = [];
  const readys: Ready[] = [];
  while (node.hasReady()) {
    const ready = node.ready();
    readys.push(ready);
    sent.push(...ready.messages);
    node.persisted(ready.token);
    sent.push(...ready.afterPersist);
  }
  return { sent, readys };
}

const step = (node: RawNode, m: object): Message[] => {
  node.step({ from: 2, to: 1, ...m } as Message);
  return stabilize(node).sent;
};

const vote = (term: number, lastIndex: number, lastTerm: number, from = 2) => ({
  type: "vote",
  from,
  term,
  lastIndex,
  lastTerm,
  transfer: false,
});
const append = (
  term: number,
  prevIndex: number,
  prevTerm: number,
  entries: Entry[] = [],
  commit = 1,
) => ({
  type: "append",
  term,
  prevIndex,
  prevTerm,
  entries,
  commit,
});

/** Returns a member that was elected in `term` + 1 with the vote of member 2. */
function leader(term: number, entries: Entry[] = []): RawNode {
  const node = member(term, entries);
  node.campaign();
  stabilize(node);
  step(node, { type: "pre-vote-reply", term: term + 1, granted: true });
  step(node, { type: "vote-reply", term: term + 1, granted: true });
  assert.equal(node.role, "leader");
  return node;
}

const describeLog = (node: RawNode) =>
  Array.from({ length: node.log.lastIndex - 1 }, (_, i) => `${i + 2}/${node.log.termAt(i + 2)}`);

test("RequestVote 1: a candidate with an older term is rejected and learns the newer one (§5.1)", () => {
  const [reply] = step(member(5), vote(4, 9, 4));
  assert.deepEqual(reply, { type: "vote-reply", from: 1, to: 2, term: 5, granted: false });
});

test("RequestVote 2: a member that has voted in this term votes for no other candidate (§5.2)", () => {
  const node = member(5, [], { vote: 3 });
  assert.equal((step(node, vote(5, 9, 5)) as { granted?: boolean }[])[0]!.granted, false);
  assert.equal(
    (step(node, vote(5, 9, 5, 3)) as { granted?: boolean }[])[0]!.granted,
    true,
    "the same candidate gets the same response",
  );
});

for (const { log, candidate, granted } of [
  { log: [entry(2, 1), entry(3, 2)], candidate: [3, 2], granted: true },
  { log: [entry(2, 1), entry(3, 2)], candidate: [2, 3], granted: true },
  { log: [entry(2, 1), entry(3, 2)], candidate: [9, 1], granted: false },
  { log: [entry(2, 1), entry(3, 2)], candidate: [2, 2], granted: false },
] as const) {
  test(`RequestVote 2: a log that ends with 3/2 ${granted ? "votes for" : "rejects"} one that ends with ${candidate.join("/")} (§5.4.1)`, () => {
    const [reply] = step(member(2, [...log]), vote(5, candidate[0], candidate[1])) as {
      granted?: boolean;
    }[];
    assert.equal(reply!.granted, granted);
  });
}

test("a vote is durable before it is sent (figure 2, persistent state)", () => {
  const node = member(2);
  node.step({ to: 1, ...vote(3, 9, 2) } as Message);
  const ready = node.ready();
  assert.deepEqual(ready.hardState, { term: 3, vote: 2, commit: 1 });
  assert.ok(ready.mustSync);
  assert.deepEqual(ready.messages, []);
  assert.equal((ready.afterPersist[0] as { granted?: boolean }).granted, true);
});

test("AppendEntries 1: a leader with an older term is rejected (§5.1)", () => {
  const node = member(5);
  const [reply] = step(node, append(4, 1, 1, [entry(2, 4)])) as {
    term: number;
    rejected?: boolean;
  }[];
  assert.deepEqual([reply!.term, reply!.rejected], [5, true]);
  assert.equal(node.log.lastIndex, 1);
});

test("AppendEntries 2: entries are rejected if the previous entry is missing (§5.3)", () => {
  const node = member(2, [entry(2, 1)]);
  assert.equal(
    (step(node, append(2, 5, 2, [entry(6, 2)])) as { rejected?: boolean }[])[0]!.rejected,
    true,
  );
  assert.equal(
    (step(node, append(2, 2, 2, [entry(3, 2)])) as { rejected?: boolean }[])[0]!.rejected,
    true,
    "another term there",
  );
  assert.deepEqual(describeLog(node), ["2/1"]);
});

test("AppendEntries 3 and 4: conflicting entries and all later ones are removed, and new ones are added (§5.3)", () => {
  const node = member(2, [entry(2, 1), entry(3, 1), entry(4, 1)]);
  step(node, append(3, 2, 1, [entry(3, 3)]));
  assert.deepEqual(describeLog(node), ["2/1", "3/3"]);
});

test("AppendEntries 3: matching entries stay even if the message ends before them, because a late copy must not shorten the log", () => {
  const node = member(2, [entry(2, 1), entry(3, 2), entry(4, 2)]);
  step(node, append(2, 1, 1, [entry(2, 1)]));
  assert.deepEqual(describeLog(node), ["2/1", "3/2", "4/2"]);
});

test("AppendEntries 5: the commit index follows the leader's, but only up to the entries that this message confirms", () => {
  const node = member(2, [entry(2, 1), entry(3, 1)]);
  step(node, append(2, 1, 1, [entry(2, 1)], 9));
  assert.equal(node.log.committed, 2);
});

test("entries are durable before they are acknowledged (§5.3)", () => {
  const node = member(2);
  node.step({ from: 2, to: 1, ...append(2, 1, 1, [entry(2, 2)]) } as Message);
  const ready = node.ready();
  assert.equal(ready.messages.length, 0);
  assert.equal((ready.afterPersist[0] as { index?: number }).index, 2);
});

test("all servers: a newer term turns every member into a follower (§5.1)", () => {
  const node = leader(2);
  step(node, { type: "heartbeat-reply", term: 9, readRound: 0 });
  assert.deepEqual([node.role, node.term, node.hardState.vote], ["follower", 9, 0]);
});

test("all servers: committed entries are applied in order, once, and only when they are on the member's own disk", () => {
  const node = member(2);
  node.step({ from: 2, to: 1, ...append(2, 1, 1, [entry(2, 2), entry(3, 2)], 3) } as Message);
  const first = node.ready();
  assert.deepEqual(first.committed, []);
  node.persisted(first.token);
  assert.deepEqual(
    node.ready().committed.map((e) => e.index),
    [2, 3],
  );
  assert.deepEqual(
    stabilize(node).readys.flatMap((r) => r.committed),
    [],
  );
});

test("followers: an election timeout without a leader starts an election, and a message from the leader prevents it (§5.2)", () => {
  const silent = member(2);
  for (let i = 0; i < 20; i++) silent.tick();
  assert.equal(silent.role, "pre-candidate");
  const follower = member(2);
  for (let i = 0; i < 60; i++) {
    follower.tick();
    if (i % 5 === 0) step(follower, { type: "heartbeat", term: 2, commit: 1, readRound: 0 });
  }
  assert.equal(follower.role, "follower");
});

test("election timeouts are random, between one and two times the shortest one (§5.2, §9.3)", () => {
  const lengths = new Set<number>();
  for (let seed = 1; seed <= 60; seed++) {
    const node = member(2, [], { random: seededRandom(seed) });
    let ticks = 0;
    for (; node.role === "follower"; ticks++) node.tick();
    lengths.add(ticks);
  }
  assert.ok(
    Math.min(...lengths) >= 10 && Math.max(...lengths) < 20 && lengths.size > 5,
    [...lengths].join(),
  );
});

test("candidates: increment the term, vote for themselves and request votes from all others (§5.2)", () => {
  const node = member(2);
  node.campaign();
  stabilize(node);
  const sent = step(node, { type: "pre-vote-reply", term: 3, granted: true });
  assert.deepEqual(
    sent.map((m) => [m.type, m.to, m.term]),
    [
      ["vote", 2, 3],
      ["vote", 3, 3],
    ],
  );
  assert.deepEqual(node.hardState, { term: 3, vote: 1, commit: 1 });
});

test("candidates: follow a leader of the same term (§5.2)", () => {
  const node = member(2);
  node.campaign();
  stabilize(node);
  step(node, { type: "pre-vote-reply", term: 3, granted: true });
  step(node, append(3, 1, 1));
  assert.deepEqual([node.role, node.leader], ["follower", 2]);
});

test("candidates: become leader of three members with one more vote, but not with their own alone (§5.2)", () => {
  const node = member(2);
  node.campaign();
  stabilize(node);
  step(node, { type: "pre-vote-reply", term: 3, granted: true });
  assert.equal(node.role, "candidate");
  step(node, { type: "vote-reply", term: 3, granted: true });
  assert.equal(node.role, "leader");
});

test("leaders: append an empty entry of their own term right after the election (§8, dissertation §6.4)", () => {
  const node = leader(2, [entry(2, 2)]);
  assert.equal(node.log.termAt(3), 3);
  assert.equal(node.log.slice(3, 1)[0]!.data.length, 0);
});

test("leaders never overwrite or remove their own entries (leader append-only, §5.3)", () => {
  const node = leader(2, [entry(2, 2)]);
  node.propose([{ kind: "normal", data: Buffer.from("x") }]);
  step(node, {
    type: "append-reply",
    term: 3,
    index: 2,
    rejected: true,
    hintIndex: 1,
    hintTerm: 1,
  });
  assert.deepEqual(describeLog(node), ["2/2", "3/3", "4/3"]);
});

test("a write of entries that were replaced doesn't count, even if a later leader brings the same entries back", () => {
  const node = member(2);
  const old = [entry(2, 2), entry(3, 2), entry(4, 2)];
  const readys: Ready[] = [];
  for (const m of [append(2, 1, 1, old), append(3, 1, 1, [entry(2, 3)]), append(4, 1, 1, old, 4)]) {
    node.step({ from: 2, to: 1, ...m } as Message);
    readys.push(node.ready());
  }
  node.persisted(readys[0]!.token);
  assert.deepEqual(
    [node.log.persisted, node.ready().committed],
    [1, []],
    "the disk is about to replace these entries",
  );
  node.persisted(readys[2]!.token);
  assert.deepEqual([node.log.persisted, node.ready().committed.length], [4, 3]);
});

test("leaders: after a rejection they probe with earlier entries until the logs match (§5.3)", () => {
  const node = leader(2, [entry(2, 2)]);
  const [m] = step(node, {
    type: "append-reply",
    term: 3,
    index: 2,
    rejected: true,
    hintIndex: 1,
    hintTerm: 1,
  }) as unknown as {
    prevIndex: number;
    entries: Entry[];
  }[];
  assert.equal(m!.prevIndex, 1);
  assert.deepEqual(
    m!.entries.map((e) => e.index),
    [2, 3],
  );
});

test("leaders: commit entries of their own term that a quorum has, together with all earlier ones (§5.3, §5.4.2)", () => {
  const node = leader(2, [entry(2, 2)]);
  step(node, {
    type: "append-reply",
    term: 3,
    index: 2,
    rejected: false,
    hintIndex: 0,
    hintTerm: 0,
  });
  assert.equal(
    node.log.committed,
    1,
    "an older term's entry is not committed by counting replicas",
  );
  step(node, {
    type: "append-reply",
    term: 3,
    index: 3,
    rejected: false,
    hintIndex: 0,
    hintTerm: 0,
  });
  assert.equal(node.log.committed, 3);
});

test("snapshots: a newer one replaces the log, and an older one changes nothing (§7, figure 13)", () => {
  const node = member(2, [entry(2, 1), entry(3, 1)]);
  step(node, { type: "snapshot", term: 2, snapshot: { index: 1, term: 1, conf } });
  assert.equal(node.log.lastIndex, 3);
  const bigger = { ...conf, voters: [1, 2, 3, 4] };
  node.step({
    from: 2,
    to: 1,
    type: "snapshot",
    term: 2,
    snapshot: { index: 9, term: 2, conf: bigger },
  });
  const { readys } = stabilize(node);
  assert.equal(readys[0]!.snapshot?.index, 9);
  assert.deepEqual(
    [node.log.offset, node.log.lastIndex, node.log.committed, node.conf.voters.length],
    [9, 9, 9, 4],
  );
});

test("snapshots: if one agrees with the log, the entries after it are kept (figure 13, rule 6)", () => {
  const node = member(2, [entry(2, 1), entry(3, 2), entry(4, 2)]);
  step(node, { type: "snapshot", term: 2, snapshot: { index: 3, term: 2, conf } });
  assert.deepEqual(describeLog(node), ["2/1", "3/2", "4/2"]);
  assert.equal(node.log.committed, 3);
});

test("membership: no second change is accepted before the first one has been applied (dissertation §4.1)", () => {
  const node = leader(2);
  step(node, {
    type: "append-reply",
    term: 3,
    index: 2,
    rejected: false,
    hintIndex: 0,
    hintTerm: 0,
  });
  const change = { kind: "conf" as const, data: Buffer.from("any") };
  assert.equal(node.propose([change]), "appended");
  assert.equal(node.propose([change]), "busy");
});

test("membership: changes that followers forward during a leadership transfer don't overlap either (dissertation §4.1)", () => {
  const node = leader(2);
  step(node, {
    type: "append-reply",
    term: 3,
    index: 2,
    rejected: false,
    hintIndex: 0,
    hintTerm: 0,
  });
  node.transferLeader(3);
  const change = { kind: "conf" as const, data: Buffer.from("any") };
  for (const id of [1, 2]) step(node, { type: "propose", term: 3, id, proposals: [change] });
  for (let i = 0; i < 10; i++) {
    step(node, { type: "heartbeat-reply", term: 3, readRound: 0 });
    node.tick();
  }
  assert.equal(node.role, "leader", "the transfer has failed");
  assert.equal(node.log.lastIndex, 3, "only one of the changes was appended");
});

test("membership: if the transferee is removed, the proposals that followers forwarded during the transfer are appended", () => {
  const node = leader(2);
  node.transferLeader(3);
  step(node, {
    type: "propose",
    term: 3,
    id: 1,
    proposals: [{ kind: "normal", data: Buffer.from("any") }],
  });
  assert.equal(node.log.lastIndex, 2);
  node.applyConf({ steps: [{ op: "remove", id: 3 }] });
  assert.equal(node.log.lastIndex, 3);
});

test("membership: a member that isn't a voter does not campaign (dissertation §4.2.1, §4.2.2)", () => {
  const node = member(2, [], {
    snapshot: { index: 1, term: 1, conf: { ...conf, voters: [2, 3], learners: [1] } },
  });
  for (let i = 0; i < 50; i++) node.tick();
  assert.equal(node.role, "follower");
  assert.deepEqual(stabilize(node).sent, []);
});

// The simulation found this case: the only member added a second one, and was restarted before the
// new one had the log.
test("membership: a new voter without the log forgets an unresponsive leader, and can vote for it again", () => {
  const b = new RawNode({
    id: 2,
    snapshot: {
      index: 0,
      term: 0,
      conf: { voters: [], outgoing: [], learners: [], learnersNext: [] },
    },
    random: seededRandom(1),
    boot: 1,
  });
  b.step({ type: "heartbeat", from: 1, to: 2, term: 4, commit: 0, readRound: 0 });
  b.ready();
  for (let i = 0; i < 20; i++) b.tick();
  b.step({ type: "pre-vote", from: 1, to: 2, term: 5, lastIndex: 9, lastTerm: 4, transfer: false });
  assert.equal(
    b.ready().afterPersist.some((m) => m.type === "pre-vote-reply" && m.granted),
    true,
  );
});

test("a disruptive candidate: a member that recently heard from its leader ignores the request and its term (dissertation §4.2.3)", () => {
  const node = member(2);
  step(node, append(2, 1, 1));
  assert.deepEqual(step(node, vote(9, 9, 9, 3)), []);
  assert.equal(node.term, 2);
});
