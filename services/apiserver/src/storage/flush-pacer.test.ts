import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { FlushPacer } from "./flush-pacer.ts";

test("a single change is sent immediately, and many changes share one flush per period, including the last ones", () => {
  const clock = new FakeClock();
  const flushed: number[] = [];
  const pacer = new FlushPacer(clock, 4, () => flushed.push(clock.monotonic()));
  pacer.changed();
  for (let i = 0; i < 10; i++) {
    clock.advance(1);
    pacer.changed();
  }
  clock.advance(100);
  pacer.changed();
  assert.deepEqual(flushed, [0, 4, 8, 12, 110]);
});
