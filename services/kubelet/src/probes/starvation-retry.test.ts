import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { runWithStarvationRetry } from "./starvation-retry.ts";

/**
 * Probes a container that responds after `responseMs`, and returns the result with the timeouts
 * that were used.
 */
async function probe(responseMs: number, { starved = false, noticedMs = 0 } = {}) {
  const clock = new FakeClock();
  const timeouts: number[] = [];
  const result = await runWithStarvationRetry(
    { clock, starved: async () => starved },
    1_000,
    async (timeoutMs) => {
      timeouts.push(timeoutMs);
      clock.advance(Math.min(responseMs, timeoutMs) + noticedMs);
      return { success: responseMs < timeoutMs, output: "" };
    },
  );
  return [result!.success, ...timeouts];
}

test("a late response is a failure, unless the node is CPU-starved", async () => {
  assert.deepEqual(await probe(3_000), [false, 1_000]);
  assert.deepEqual(await probe(3_000, { starved: true }), [true, 1_000, 10_000]);
  assert.deepEqual(
    await probe(3_000, { noticedMs: 600 }),
    [true, 1_000, 10_000],
    "the kubelet itself was starved",
  );
});

test("a container that hangs fails on a starved node, too", async () => {
  assert.deepEqual(await probe(Number.POSITIVE_INFINITY, { starved: true }), [
    false,
    1_000,
    10_000,
  ]);
});

test("a failure before the timeout counts immediately", async () => {
  const refused = async () => ({ success: false, output: "connection refused" });
  const result = await runWithStarvationRetry(
    { clock: new FakeClock(), starved: () => assert.fail("not asked") },
    1_000,
    refused,
  );
  assert.equal(result!.success, false);
});
