import assert from "node:assert/strict";
import { test } from "node:test";
import { retry } from "./retry.ts";
import { jumpingClock } from "./testing/jumping-clock.ts";

const OPTIONS = { timeoutMs: 1000, intervalMs: 300 };
const fail = (attempt: number) => Promise.reject(new Error(`attempt ${attempt}`));

test("retry returns the first success", async () => {
  const clock = jumpingClock();
  assert.equal(
    await retry(clock, OPTIONS, async (attempt) => (attempt < 2 ? fail(attempt) : "done")),
    "done",
  );
  assert.equal(clock.monotonic(), 600);
});

test("retry throws the last error instead of waiting beyond the timeout", async () => {
  const clock = jumpingClock();
  await assert.rejects(retry(clock, OPTIONS, fail), /attempt 3/);
  assert.equal(clock.monotonic(), 900);
});

test("retry stops at an error that isn't retriable", async () => {
  const isRetriable = (error: unknown) => String(error).endsWith("attempt 0");
  await assert.rejects(retry(jumpingClock(), { ...OPTIONS, isRetriable }, fail), /attempt 1/);
});
