import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { eventLoopCheck } from "./loop-check.ts";

test("the event loop check fails after several consecutive delays, but not after a single pause", () => {
  let nowMs = 0;
  const callbacks: (() => void)[] = [];
  const clock = new FakeClock();
  const check = eventLoopCheck({
    now: () => nowMs,
    monotonic: () => nowMs,
    setTimeout: (fn, delay) => clock.setTimeout(fn, delay),
    setInterval(fn) {
      callbacks.push(fn);
      return { cancel() {} };
    },
  });

  const tick = (afterMs: number) => {
    nowMs += afterMs;
    for (const fn of callbacks) fn();
    return check.check();
  };

  assert.equal(tick(1_000), undefined);
  assert.equal(tick(60_000), undefined, "the host was paused");
  assert.equal(tick(1_000), undefined);

  assert.equal(tick(8_000), undefined);
  assert.equal(tick(10_000), undefined);
  assert.equal(tick(9_000), "the event loop was blocked for 6 s, 3 times in a row");
  assert.equal(tick(1_500), undefined, "it has recovered");
});
