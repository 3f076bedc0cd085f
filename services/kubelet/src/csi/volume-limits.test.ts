import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import type { CsiDriver } from "./driver.ts";
import { syncVolumeLimits } from "./volume-limits.ts";

test("a driver's volume limit is polled at its CSIDriver's period, even after a failure", async () => {
  const clock = new FakeClock();
  const stop = new AbortController();
  const polled: string[] = [];
  const periods: Record<string, number | undefined> = { often: 10, rarely: 60, never: undefined };
  void syncVolumeLimits(
    {
      clock,
      log: silentLogger,
      drivers: () => new Map(Object.keys(periods).map((name) => [name, {} as CsiDriver])),
      csiDriver: async (name) => ({
        metadata: { name },
        spec: { nodeAllocatableUpdatePeriodSeconds: periods[name] },
      }),
      updateLimit: async (name) => {
        polled.push(name);
        if (polled.length === 1) throw new Error("busy");
      },
    },
    stop.signal,
  );
  for (let i = 0; i < 6; i++) await clock.advanceAsync(10_000);
  stop.abort();
  assert.deepEqual(polled, ["often", "rarely", "often", "often", "often", "often", "often"]);
});
