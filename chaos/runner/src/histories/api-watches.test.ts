import assert from "node:assert/strict";
import { test } from "node:test";
import type { WatchStream } from "@flotilla/checkers";
import { haveCaughtUp } from "./api-watches.ts";

/** A watch that has delivered an event at each of these revisions, and then a bookmark. */
const watch = (changes: number[], bookmark?: number): WatchStream[] => {
  const change = (mod: number) => ({
    revision: mod,
    events: [{ type: "put" as const, key: "a", mod }],
  });
  const responses = [
    ...changes.map(change),
    ...(bookmark === undefined ? [] : [{ revision: bookmark, events: [] }]),
  ];
  return [{ name: "test", key: "a", start: 1, responses }];
};

test("watches are compared once they have all caught up", () => {
  for (const [etcd, watchers, expected] of [
    [7, [watch([3, 7]), watch([3, 7])], true],
    [7, [watch([3, 7]), watch([3])], false],
    [3, [watch([3, 7]), watch([3, 7])], false], // the etcd watch is behind
    [3, [watch([3], 9), watch([3])], true], // bookmarks also count the changes of other objects
    [7, [watch([3], 7), watch([7])], true],
    [0, [watch([])], true],
  ] as const) {
    assert.equal(haveCaughtUp(etcd, watchers), expected, JSON.stringify([etcd, watchers]));
  }
});
