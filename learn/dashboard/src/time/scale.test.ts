import assert from "node:assert/strict";
import { test } from "node:test";
import { getHead, getTicks, toTime, toX, type View, zoomSpan } from "./scale.ts";

const view: View = { at: 100_000, spanMs: 60_000, widthPx: 1000 };

test("the displayed time is at the playhead, and toX and toTime are inverses", () => {
  assert.equal(toX(view, 100_000), getHead(view));
  for (const x of [0, 123, 1000]) assert.equal(Math.round(toX(view, toTime(view, x))), x);
});

test("ticks are at round times and don't overlap", () => {
  assert.deepEqual(getTicks(view), [50_000, 60_000, 70_000, 80_000, 90_000, 100_000]);
  assert.ok(getTicks({ ...view, spanMs: 86_400_000 }).length <= 12);
});

test("zoom is clamped in both directions", () => {
  assert.equal(zoomSpan(1000, 0.01), 500);
  assert.equal(zoomSpan(80_000_000, 10), 86_400_000);
});
