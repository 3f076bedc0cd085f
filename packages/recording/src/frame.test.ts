import assert from "node:assert/strict";
import { test } from "node:test";
import { applyFrame, type Frame, listEntries, type Table } from "./index.ts";

const member = {
  role: "leader",
  id: "a1",
  term: 2,
  last: 9,
  committed: 9,
  applied: 9,
  revision: 4,
  dbBytes: 100,
} as const;
const first: Frame = {
  at: 1000,
  full: true,
  entries: { "member/cp1": member, "member/cp2": { ...member, role: "follower" } },
  events: [],
};

test("a frame changes only the entries that it names", () => {
  const before = applyFrame(new Map(), first);
  const after = applyFrame(before, {
    at: 1100,
    entries: { "member/cp1": { ...member, term: 3 }, "member/cp2": null },
    events: [],
  });
  assert.deepEqual([...listEntries(after, "member")], [["member/cp1", { ...member, term: 3 }]]);
  assert.equal(before.size, 2, "the table of the frame before is still there");
});
test("a full frame replaces the whole table", () => {
  const stale: Table = new Map([["node/cp9", { role: "worker", address: "", state: "running" }]]);
  const table = applyFrame(stale, first);
  assert.deepEqual([...table.keys()], ["member/cp1", "member/cp2"]);
});
