import assert from "node:assert/strict";
import { test } from "node:test";
import { certainLeader, claimedLeader, type Vote } from "./leaders.ts";

const vote = (id: string, leader: string, term: number): Vote => ({ machine: `cp${id}`, term, id, leader });

test("the leader is certain once a majority follows it, also if the last member hangs", () => {
  assert.equal(certainLeader([vote("1", "1", 4)], 3), undefined);
  assert.equal(certainLeader([vote("2", "1", 4), vote("3", "1", 4)], 3), undefined, "the leader itself may be gone");
  assert.equal(certainLeader([vote("1", "1", 4), vote("2", "1", 4)], 3)?.machine, "cp1");
  assert.equal(certainLeader([vote("1", "1", 4), vote("2", "3", 5), vote("3", "3", 5)], 3)?.machine, "cp3");
});

test("without a majority, the leader of the highest term counts", () => {
  assert.equal(claimedLeader([vote("1", "1", 4), vote("2", "2", 5)])?.machine, "cp2");
  assert.equal(claimedLeader([vote("1", "0", 4)]), undefined);
});
