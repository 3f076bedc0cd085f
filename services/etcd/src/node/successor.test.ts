import assert from "node:assert/strict";
import { test } from "node:test";
import { successor } from "./successor.ts";

type LeaderView = Parameters<typeof successor>[0];

test("a leader's successor is the recently active voter with the longest log", () => {
  const p = (match: number, recentlyActive = true) => ({ match, recentlyActive });
  const node = (progress: [number, object][]) => ({
    leader: 1,
    conf: { voters: [1, 2, 3], outgoing: [], learners: [4], learnersNext: [] },
    progress: new Map(progress),
  });

  const rows: [[number, object][], number | undefined][] = [
    [
      [
        [1, p(9)],
        [2, p(5)],
        [3, p(7)],
        [4, p(9)],
      ],
      3,
    ],
    [
      [
        [1, p(9)],
        [2, p(5)],
        [3, p(7, false)],
      ],
      2,
    ],
    [
      [
        [1, p(9)],
        [4, p(9)],
      ],
      undefined,
    ],
  ];

  for (const [progress, expected] of rows) {
    assert.equal(successor(node(progress) as unknown as LeaderView), expected);
  }
  assert.equal(successor({ ...node([]), progress: undefined } as unknown as LeaderView), undefined);
});
