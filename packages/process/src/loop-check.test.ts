import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { eventLoopCheck } from "./loop-check.ts";

test("the event loop check fails after several consecutive delays, but not after a single pause", () => {
  let now_ms = 0;
  const beats: (() => void)[] = [];
  const clock = new FakeClock();
  const check = eventLoopCheck({
    now: () => now_ms,
    monotonic: () => now_ms,
    setTimeout: (fn, delay) => clock.setTimeout(fn, delay),
    setInterval(fn) {
      beats.push(fn);
      return { cancel() {} };
    },
  });
  const beat = (after_ms: number) => {
    now_ms += after_ms;
    for (const fn of beats) fn();
    return check.check();
  };
  assert.equal(beat(1_000), undefined);
  assert.equal(beat(60_000), undefined, "the host was paused");
  assert.equal(beat(1_000), undefined);
  assert.equal(beat(8_000), undefined);
  assert.equal(beat(10_000), undefined);
  assert.equal(beat(9_000), "the event loop was blocked for 6 s, 3 times in a row");
  assert.equal(beat(1_500), undefined, "it has recovered");
});
