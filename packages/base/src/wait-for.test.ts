import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { jumpingClock } from "./testing/jumping-clock.ts";
import { waitFor } from "./wait-for.ts";

const OPTIONS = { timeoutMs: 1000, intervalMs: 300 };

test("waitFor returns the first result that is neither false nor undefined", async () => {
  const clock = jumpingClock();
  const results = [false, undefined, 0, 1];
  assert.equal(await waitFor(clock, OPTIONS, async ({ attempt }) => results[attempt]), 0);
  assert.equal(clock.monotonic(), 600);
});

test("waitFor checks once more when the time is up", async () => {
  const timesMs: number[] = [];
  const options = { timeoutMs: 1000, intervalMs: (waitedMs: number) => 100 + waitedMs };
  const result = await waitFor(jumpingClock(), options, ({ waitedMs }) => {
    timesMs.push(waitedMs);
    return false;
  });
  assert.equal(result, undefined);
  assert.deepEqual(timesMs, [0, 100, 300, 700, 1500]);
});

test("waitFor checks even if no time is left", async () => {
  assert.equal(await waitFor(jumpingClock(), { ...OPTIONS, timeoutMs: -1 }, () => "done"), "done");
});

test("waitFor throws the first error of a check", async () => {
  const waiting = waitFor(jumpingClock(), OPTIONS, ({ attempt }) => {
    throw new Error(`attempt ${attempt}`);
  });
  await assert.rejects(waiting, /attempt 0/);
});

test("an abort cancels the delay of waitFor, and no further check starts", async (t) => {
  const cancel = t.mock.fn();
  const check = t.mock.fn(() => false);
  const clock = { ...jumpingClock(), setTimeout: () => ({ cancel }) };
  const stop = new AbortController();
  const options = { ...OPTIONS, signal: stop.signal };

  const waiting = waitFor(clock, options, check);
  await setImmediate();
  stop.abort();

  assert.equal(await waiting, undefined);
  assert.equal(await waitFor(clock, options, check), undefined);
  assert.equal(check.mock.callCount(), 1);
  assert.equal(cancel.mock.callCount(), 1);
});
