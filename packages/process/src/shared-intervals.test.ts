import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { SharedIntervals } from "./shared-intervals.ts";

/** Returns intervals on a fake clock that counts how often it wakes the process up. */
function start() {
  const clock = new FakeClock();
  const woken = { times: 0 };
  const setTimeout = (run: () => void, delayMs: number) =>
    clock.setTimeout(() => {
      woken.times++;
      run();
    }, delayMs);
  return {
    clock,
    woken,
    intervals: new SharedIntervals({ nowMs: () => clock.monotonic(), setTimeout }),
  };
}

test("intervals that start at different times share wakeups", () => {
  const { clock, woken, intervals } = start();
  const ran = { a: 0, b: 0, c: 0 };
  intervals.add(() => ran.a++, 1000);
  clock.advance(300);
  intervals.add(() => ran.b++, 1000);
  clock.advance(300);
  intervals.add(() => ran.c++, 5000);
  clock.advance(10_000);
  assert.deepEqual(ran, { a: 10, b: 10, c: 2 });
  assert.equal(woken.times, 10);
});

test("intervals of two and four seconds wake the process up every two seconds", () => {
  const { clock, woken, intervals } = start();
  clock.advance(700);
  intervals.add(() => {}, 2000);
  clock.advance(1000);
  intervals.add(() => {}, 4000);
  clock.advance(20_000);
  assert.equal(woken.times, 10);
});

test("a canceled interval doesn't run, even if another one cancels it in the same tick", () => {
  const { clock, woken, intervals } = start();
  const ran = { first: 0, second: 0 };
  const first = intervals.add(() => {
    ran.first++;
    second.cancel();
    first.cancel();
  }, 2000);
  const second = intervals.add(() => ran.second++, 2000);
  clock.advance(10_000);
  assert.deepEqual(ran, { first: 1, second: 0 });
  assert.equal(woken.times, 1, "without intervals no timer runs");
});

test("an error in one interval doesn't stop the others", () => {
  const { clock, intervals } = start();
  const ran = { times: 0 };
  intervals.add(() => {
    throw new Error("broken");
  }, 1000);
  intervals.add(() => ran.times++, 1000);
  for (let i = 0; i < 3; i++) {
    assert.throws(() => clock.advance(1000), /broken/);
    clock.advance(0);
  }
  assert.equal(ran.times, 3);
});
