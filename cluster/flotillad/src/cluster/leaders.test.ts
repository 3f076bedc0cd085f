import assert from "node:assert/strict";
import { test } from "node:test";
import { claimedLeader, type MemberStatus, quorumLeader } from "./leaders.ts";

const status = (id: string, leader: string, term: number): MemberStatus => ({
  node: `cp${id}`,
  term,
  id,
  leader,
});

test("the leader is confirmed once a quorum follows it, even if the last member hangs", () => {
  assert.equal(quorumLeader([status("1", "1", 4)], 3), undefined);
  assert.equal(
    quorumLeader([status("2", "1", 4), status("3", "1", 4)], 3),
    undefined,
    "the leader itself may be gone",
  );
  assert.equal(quorumLeader([status("1", "1", 4), status("2", "1", 4)], 3)?.node, "cp1");
  assert.equal(
    quorumLeader([status("1", "1", 4), status("2", "3", 5), status("3", "3", 5)], 3)?.node,
    "cp3",
  );
});

test("without a quorum, the leader with the highest term is used", () => {
  assert.equal(claimedLeader([status("1", "1", 4), status("2", "2", 5)])?.node, "cp2");
  assert.equal(claimedLeader([status("1", "0", 4)]), undefined);
});
