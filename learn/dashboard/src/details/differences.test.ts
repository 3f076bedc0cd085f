import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entry, Key, MemberEntry, PodEntry } from "@flotilla/recording";
import { en } from "../text/en.ts";
import { findDifferences } from "./differences.ts";

const pod = (node: string): PodEntry => ({
  node,
  status: "Running",
  ready: true,
  restarts: 0,
  createdAt: 0,
});
const member = (role: MemberEntry["role"], last: number): MemberEntry => ({
  role,
  id: "a",
  term: 1,
  last,
  committed: last,
  applied: last,
  revision: last,
  dbBytes: 1,
});

test("findDifferences reports added, removed and changed entries, and ignores volatile fields", () => {
  const before = new Map<Key, Entry>([
    ["pod/default/a", pod("w1")],
    ["pod/default/b", pod("w1")],
    ["member/cp1", member("leader", 1)],
    ["member/cp2", member("follower", 1)],
  ]);
  const after = new Map<Key, Entry>([
    ["pod/default/b", pod("w2")],
    ["pod/default/c", pod("w2")],
    ["member/cp1", member("follower", 9)],
    ["member/cp2", member("follower", 9)],
  ]);

  assert.deepEqual(
    findDifferences(before, after, en).map(({ key, kind, changes }) => [
      key,
      kind,
      ...changes.map((c) => `${c.label}: ${c.before} → ${c.after}`),
    ]),
    [
      ["member/cp1", "changed", "Role: leader → follower"],
      ["pod/default/a", "gone"],
      ["pod/default/b", "changed", "Node: w1 → w2"],
      ["pod/default/c", "new"],
    ],
  );
  assert.deepEqual(findDifferences(before, new Map(before), en), []);
});
