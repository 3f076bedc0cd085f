import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import { test } from "node:test";
import type { Clock } from "./clock.ts";
import { raceAbort, raceTimeout, untilAborted, withTimeout } from "./timeout.ts";

function manualClock() {
  const timers = new Set<() => void>();
  const setTimeout: Clock["setTimeout"] = (run) => {
    timers.add(run);
    return { cancel: () => void timers.delete(run) };
  };
  const clock: Clock = { now: () => 0, monotonic: () => 0, setTimeout, setInterval: setTimeout };
  const expire = () => {
    for (const run of timers) run();
  };
  return { clock, timers, expire };
}

test("withTimeout aborts work that takes too long, and leaves no timer behind", async () => {
  const { clock, timers, expire } = manualClock();
  assert.equal(await withTimeout(clock, 10, async () => "done"), "done");
  assert.equal(timers.size, 0);
  const slow = withTimeout(clock, 10, (signal) =>
    raceAbort(signal, Promise.withResolvers().promise),
  );
  expire();
  await assert.rejects(slow, { name: "TimeoutError" });
  assert.equal(timers.size, 0);
});

test("raceTimeout passes on a result or an error that comes in time, and cancels its timer", async () => {
  const { clock, timers } = manualClock();
  assert.equal(await raceTimeout(clock, 10, Promise.resolve("done")), "done");
  await assert.rejects(raceTimeout(clock, 10, Promise.reject(new Error("failed"))), /failed/);
  assert.equal(timers.size, 0);
});

test("after a timeout, raceTimeout returns undefined or the outcome of onTimeout", async () => {
  const { clock, expire } = manualClock();
  const work = Promise.withResolvers<string>();
  const plain = raceTimeout(clock, 10, work.promise);
  const fallback = raceTimeout(clock, 10, work.promise, () => "cached");
  const failing = raceTimeout(clock, 10, work.promise, () => assert.fail("too slow"));
  expire();
  work.reject(new Error("discarded"));
  await assert.rejects(failing, /too slow/);
  assert.equal(await plain, undefined);
  assert.equal(await fallback, "cached");
});

test("raceAbort removes its listener, and prefers a signal that has already aborted", async () => {
  const controller = new AbortController();
  assert.equal(await raceAbort(controller.signal, Promise.resolve("done")), "done");
  assert.deepEqual(getEventListeners(controller.signal, "abort"), []);
  controller.abort(new Error("canceled"));
  await assert.rejects(raceAbort(controller.signal, Promise.resolve("done")), /canceled/);
});

test("untilAborted resolves whether the signal aborts before or after the call", async () => {
  const controller = new AbortController();
  const waiting = untilAborted(controller.signal);
  assert.equal(await Promise.race([waiting, Promise.resolve("pending")]), "pending");
  controller.abort();
  await Promise.all([waiting, untilAborted(controller.signal)]);
});
