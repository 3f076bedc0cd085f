import assert from "node:assert/strict";
import { test } from "node:test";
import { type Conf, NONE } from "@flotilla/raft";
import { FakeClock } from "@flotilla/testing";
import { RemovalTracker } from "./removal-tracker.ts";

/** Returns member 1 with this leader, in a cluster where `voters` remain after its removal. */
function start(leader: number, ...voters: number[]) {
  const clock = new FakeClock();
  const conf: Conf = { voters, outgoing: [], learners: [], learnersNext: [] };
  const node = { leader, conf };
  const seen = { exits: 0 };
  return { clock, node, seen, removal: new RemovalTracker(clock, 1, node, () => seen.exits++) };
}

test("a removed follower exits immediately", () => {
  const { removal, seen } = start(2, 2, 3);
  removal.removed();
  removal.rejectedBy(3);
  assert.equal(seen.exits, 1);
});

test("a member that hasn't learned of its removal exits when a peer rejects it", () => {
  const { removal, seen } = start(NONE, 1, 2, 3);
  removal.rejectedBy(3);
  assert.equal(seen.exits, 1);
});

test("a removed leader exits when a quorum of the others knows of the removal", () => {
  const { removal, seen } = start(1, 2, 3, 4);
  removal.removed();
  removal.rejectedBy(2);
  removal.rejectedBy(2);
  assert.equal(seen.exits, 0);
  removal.rejectedBy(4);
  assert.equal(seen.exits, 1);
});

test("a removed leader that was restarted exits when there is a new leader", () => {
  const { removal, node, seen } = start(NONE, 2, 3);
  removal.removed();
  assert.equal(seen.exits, 0);
  node.leader = 2;
  removal.check();
  assert.equal(seen.exits, 1);
});

test("a removed leader that reaches no peer exits after 30 seconds", () => {
  const { clock, removal, seen } = start(1, 2);
  removal.removed();
  clock.advance(29_000);
  assert.equal(seen.exits, 0);
  clock.advance(1000);
  assert.equal(seen.exits, 1);
});
