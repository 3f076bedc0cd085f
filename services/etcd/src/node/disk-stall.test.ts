import assert from "node:assert/strict";
import { test } from "node:test";
import { DiskStallDetector, successor } from "./disk-stall.ts";

type NodeView = Parameters<DiskStallDetector["check"]>[1];
type LeaderView = Parameters<typeof successor>[0];

test("a leader steps down when its disk stalls for too long while the others make progress", () => {
  // [time, role, committed, persisted, whether the leader steps down]
  const rows: [number, NodeView["role"], number, number, boolean][] = [
    [0, "leader", 10, 10, false],
    [100, "leader", 12, 10, false],
    [450, "leader", 20, 10, false],
    [700, "leader", 30, 10, true],
    [900, "leader", 40, 10, false],
    [1250, "leader", 40, 10, true],
    [1300, "leader", 40, 38, false],
    [1900, "leader", 80, 60, false],
    [2300, "leader", 80, 80, false],
    [5000, "leader", 80, 80, false],
    [9000, "follower", 99, 80, false],
  ];
  const detector = new DiskStallDetector(500);
  for (const [nowMs, role, committed, persisted, stepsDown] of rows) {
    const node = { role, log: { committed, persisted } } as unknown as NodeView;
    assert.equal(detector.check(nowMs, node), stepsDown, `at ${nowMs}`);
  }
});

test("its successor is the recently active voter with the longest log", () => {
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

  for (const [progress, expected] of rows)
    assert.equal(successor(node(progress) as unknown as LeaderView), expected);
  assert.equal(successor({ ...node([]), progress: undefined } as unknown as LeaderView), undefined);
});
