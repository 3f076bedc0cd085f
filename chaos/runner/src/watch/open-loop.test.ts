import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import type { Sample } from "../measure/samples.ts";
import { runOpenLoop } from "./open-loop.ts";

/**
 * Sends ten requests a second for 950 ms.
 * @param lagMs how long ago the first one was due
 */
async function sendRequests(responseMs: number, lagMs = 0) {
  const clock = new FakeClock();
  const stop = new AbortController();
  const latencies: number[] = [];
  const skips: number[] = [];
  const record = ({ startMs, endMs }: Sample) => void latencies.push(endMs - startMs);
  const options = {
    startMs: clock.monotonic() - lagMs,
    periodMs: 100,
    timeoutMs: 2000,
    onStart: () => record,
    onSkip: (count: number) => void skips.push(count),
  };

  clock.setTimeout(() => stop.abort(), 950);
  await Promise.all([
    runOpenLoop(clock, (signal) => sleep(clock, responseMs, signal), options, stop.signal),
    clock.advanceAsync(5000),
  ]);
  return { latencies, skips };
}

test("requests start on schedule while earlier ones hang, and those in flight at the end are recorded", async () => {
  assert.deepEqual((await sendRequests(60_000)).latencies, Array(10).fill(2000));
});

test("the latency of a request that starts late counts from its scheduled time", async () => {
  assert.deepEqual((await sendRequests(5, 200)).latencies.slice(0, 4), [205, 105, 5, 5]);
});

test("after a long stall, the oldest requests are skipped and reported", async () => {
  const { latencies, skips } = await sendRequests(5, 60_000);
  assert.deepEqual([skips, latencies.length], [[580], 30]);
});
