import assert from "node:assert/strict";
import { test } from "node:test";
import type { RawNode } from "@flotilla/raft";
import { decodeCommand } from "../codec/command.ts";
import { Proposals, REQUEST_TIMEOUT_MS } from "./proposals.ts";

/** Returns a node that accepts or drops all proposals. */
function fake(
  term: number,
  outcome: "appended" | "forwarded" | "no-leader",
): RawNode & { got: number[] } {
  const got: number[] = [];
  const propose = (list: { data: Buffer }[]) => {
    if (outcome !== "no-leader") got.push(...list.map((p) => decodeCommand(p.data).sequence));
    return outcome;
  };
  return { term, propose, got } as unknown as RawNode & { got: number[] };
}

const explain = (startMs: number) => new Error(`sent at ${startMs}`);

const submit = (p: Proposals, out: unknown[], nowMs = 0) =>
  p.submit("put", Buffer.from("x"), undefined, nowMs, (r) => out.push(r));

test("proposals are queued while there is no leader, and are proposed in one batch when there is one", () => {
  const p = new Proposals(1, 0);
  for (let i = 0; i < 3; i++) submit(p, []);
  p.flush(fake(2, "no-leader"));
  const leader = fake(2, "forwarded");
  p.flush(leader);
  assert.deepEqual(leader.got, [1, 2, 3]);
  p.flush(leader);
  assert.deepEqual(leader.got, [1, 2, 3], "and only once");
});

test("proposals that were lost with their leader are retried, and applied ones are not", () => {
  const p = new Proposals(1, 0);
  const out: unknown[] = [];
  submit(p, out);
  submit(p, out);
  p.flush(fake(2, "forwarded"));
  p.take(1)!.done({ kind: "done" });
  p.termStarted(2);
  const early = fake(3, "appended");
  p.flush(early);
  assert.deepEqual(early.got, [], "it may still be committed in the term in which it was sent");
  p.termStarted(3);
  const late = fake(3, "appended");
  p.flush(late);
  assert.deepEqual(late.got, [2]);
  assert.equal(p.take(1), undefined);
  p.take(2)!.done({ kind: "done" });
  assert.equal(out.length, 2);
  assert.equal(p.size, 0);
});

test("a client gets an error when its deadline has passed", () => {
  const p = new Proposals(1, 0);
  const out: Error[] = [];
  submit(p, out);
  p.flush(fake(2, "forwarded"));
  submit(p, out, 10);
  p.expire(REQUEST_TIMEOUT_MS - 1, explain);
  assert.equal(out.length, 0);
  p.expire(REQUEST_TIMEOUT_MS + 10, explain);
  assert.deepEqual(
    out.map((e) => e.message),
    ["context deadline exceeded", "sent at 0"],
  );
});

// Found by the simulation: a partitioned member forwards a write, the leader commits it, and the
// member gets it back in a snapshot. If it were retried in the next term, it would take effect
// twice.
test("proposals that a snapshot may contain are never retried", () => {
  const p = new Proposals(1, 0);
  const out: unknown[] = [];
  submit(p, out);
  p.flush(fake(2, "forwarded"));
  submit(p, out);
  p.flush(fake(4, "forwarded"));
  p.snapshotInstalled(3);
  assert.match((out[0] as Error).message, /request timed out/);
  assert.equal(out.length, 1, "the snapshot can't contain a proposal of a later term");
  const later = fake(5, "appended");
  p.termStarted(5);
  p.flush(later);
  assert.deepEqual(later.got, [2]);
});

test("a proposal that is submitted when another one fails isn't lost", () => {
  const p = new Proposals(1, 0);
  const out: unknown[] = [];
  // A member publishes its URLs like this until it succeeds.
  p.submit("publish", Buffer.from("x"), undefined, 0, () => submit(p, out, REQUEST_TIMEOUT_MS));
  p.expire(REQUEST_TIMEOUT_MS, explain);
  const leader = fake(2, "appended");
  p.flush(leader);
  assert.deepEqual(leader.got, [2]);

  p.submit("lease-expire", Buffer.from("x"), undefined, 0, () => submit(p, out), { onlyTerm: 1 });
  const next = fake(3, "appended");
  p.flush(next);
  assert.deepEqual(next.got, [4], "the third one was only for the leader of term 1");
});

test("a retried proposal keeps its deadline", () => {
  const p = new Proposals(1, 0);
  const out: Error[] = [];
  submit(p, out);
  p.flush(fake(2, "forwarded"));
  submit(p, [], 3000);
  p.flush(fake(3, "forwarded"));
  p.termStarted(3);
  p.flush(fake(3, "forwarded"));
  p.expire(REQUEST_TIMEOUT_MS, explain);
  assert.equal(out.length, 1);
});

test("a proposal whose client gave up while there was no leader is never sent", () => {
  const p = new Proposals(1, 0);
  const caller = { canceled: false };
  p.submit("put", Buffer.from("x"), undefined, 0, () => {}, { caller });
  submit(p, []);
  p.flush(fake(2, "no-leader"));

  caller.canceled = true;
  const leader = fake(3, "appended");
  p.flush(leader);
  assert.deepEqual(leader.got, [2]);
});
