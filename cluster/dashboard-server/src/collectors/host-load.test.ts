import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { hostLoad } from "./host-load.ts";

test("the host is overloaded while most of the last ten seconds were, and not after a burst", async () => {
  const clock = new FakeClock();
  const host = { isOverloaded: false };
  let runnable = 0;
  const collector = hostLoad({ clock, host }, { cores: 2, runnable: () => runnable });
  const isOverloadedAfter = async (seconds: number, processes: number) => {
    runnable = processes;
    await clock.advanceAsync(seconds * 1000);
    collector.poll(undefined);
    return host.isOverloaded;
  };

  assert.equal(await isOverloadedAfter(0, 40), false);
  assert.equal(await isOverloadedAfter(3, 40), false);
  assert.equal(await isOverloadedAfter(7, 2), false);
  assert.equal(await isOverloadedAfter(6, 40), true);
  assert.equal(await isOverloadedAfter(6, 2), false);

  assert.equal(await isOverloadedAfter(10, 40), true);
  collector.suspend?.();
  assert.equal(host.isOverloaded, false);
});
