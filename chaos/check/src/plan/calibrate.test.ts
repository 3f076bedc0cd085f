import assert from "node:assert/strict";
import { test } from "node:test";
import { calibrate, type Measure } from "./calibrate.ts";

/** Simulates a queue in front of a server. */
const createServer =
  (capacityPerSecond: number, failsEvery = Infinity): Measure =>
  async (perSecond, durationMs) => {
    let freeMs = 0;
    return Array.from({ length: Math.ceil((perSecond * durationMs) / 1000) }, (_, i) => {
      const startMs = (1000 * i) / perSecond;
      freeMs = Math.max(freeMs, startMs) + 1000 / capacityPerSecond;
      return { startMs, endMs: freeMs, error: (i + 1) % failsEvery === 0 ? "HTTP 500" : undefined };
    });
  };

test("the rate is one that half of the pods could serve", async () => {
  const chooseRate = async (capacity: number) =>
    (await calibrate(40, createServer(capacity))).perSecond;
  assert.deepEqual(
    [await chooseRate(1000), await chooseRate(25), await chooseRate(3)],
    [40, 10, 1],
  );
});

test("rare failures are the baseline, and frequent ones end the check", async () => {
  const { failures, requests } = await calibrate(40, createServer(1000, 50));
  assert.deepEqual([failures.length, requests], [4, 200]);
  await assert.rejects(calibrate(40, createServer(1000, 2)), /fail without any fault.*HTTP 500/);
});

test("an application that the ramp has overloaded gets time to recover", async () => {
  let downMs = 0;
  const { perSecond, failures } = await calibrate(40, async (rate, durationMs) => {
    if (rate > 40) downMs = 15_000;
    const error = downMs > 0 ? "read ECONNRESET" : undefined;
    downMs -= durationMs;
    return Array.from({ length: 10 }, (_, i) => ({ startMs: i, endMs: i + 200, error }));
  });
  assert.deepEqual([perSecond, failures], [10, []]);
});
