import assert from "node:assert/strict";
import { test } from "node:test";
import { computeGrowth } from "./flat.ts";

const isFlat = (sizeAt: (minute: number) => number) =>
  computeGrowth(
    Array.from({ length: 60 }, (_, at) => ({
      minutes: at + 1,
      memory: { cluster: sizeAt(at + 1) * 1e6 },
    })),
  ).every((one) => one.isFlat);

test("memory is flat if it only grows until its caches are full", () => {
  assert.ok(isFlat((minute) => 40 + 2 * Math.min(minute, 30)));
  assert.ok(isFlat((minute) => 100 + 5 * (minute % 3)));
  assert.ok(!isFlat((minute) => 40 + 2 * minute));
  assert.ok(!isFlat((minute) => 40 + Math.max(0, minute - 40)));
});
