import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterEvent } from "@flotilla/recording";
import { buildMarks, markNear } from "./marks.ts";

const events: ClusterEvent[] = [
  { at: 10, type: "fault-started", fault: "fault/1", action: "partition", targets: [] },
  { at: 20, type: "probe", probe: "writes", ok: false },
  { at: 25, type: "probe", probe: "writes", ok: false },
  { at: 30, type: "probe", probe: "writes", ok: true },
  { at: 40, type: "fault-ended", fault: "fault/1" },
  { at: 50, type: "fault-started", fault: "fault/2", action: "delay 100ms", targets: [] },
];

test("a fault and a failing probe are drawn as bars from start to end", () => {
  assert.deepEqual(
    buildMarks(events).map(({ row, at, until }) => [row, at, until]),
    [
      ["faults", 10, 40],
      ["probes", 20, 30],
      ["faults", 50, Number.POSITIVE_INFINITY],
    ],
  );
});

test("the pointer finds the nearest mark of a row, also within a bar", () => {
  const marks = buildMarks(events);
  assert.equal(markNear(marks, "faults", 38, 1)?.at, 10);
  assert.equal(markNear(marks, "faults", 1e6, 1)?.at, 50);
  assert.equal(markNear(marks, "probes", 32, 3)?.at, 20);
  assert.equal(markNear(marks, "probes", 40, 3), undefined);
});

test("a node that is powered off is a bar in the row of faults until it runs again", () => {
  const states = ["stopped", "not-ready", "dead", "running", "ready"] as const;
  const marks = buildMarks(
    states.map((state, i) => ({ at: 10 * i, type: "node-changed", node: "node/cp1", state })),
  );
  assert.deepEqual(
    marks
      .filter(({ row }) => row === "faults")
      .map(({ at, until, label, tone }) => [at, until, label, tone]),
    [[0, 30, "cp1 down", "bad"]],
  );
});
