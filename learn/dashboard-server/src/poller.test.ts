import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import type { AnyCluster, Collector } from "./collector.ts";
import { Poller } from "./poller.ts";

const CLUSTER = {} as AnyCluster; // the collectors of this test don't use it

function counting(idle_ms: number | undefined, poll = () => {}) {
  const seen = { looks: 0, rests: 0 };
  const collector: Collector = {
    name: "test",
    watched_ms: 100,
    idle_ms,
    poll: () => {
      seen.looks++;
      return poll();
    },
    suspend: () => void seen.rests++,
  };
  return { seen, collector };
}

test("collectors poll often while the dashboard is open, and rarely or never otherwise", async () => {
  const clock = new FakeClock();
  const poller = new Poller(clock, silentLogger);
  const [rare, never] = [counting(5000), counting(undefined)];
  const hanging = counting(5000, () => new Promise<void>(() => {}) as never);
  poller.start([hanging.collector, rare.collector, never.collector], () => CLUSTER);
  await clock.advanceAsync(9000);
  assert.deepEqual([rare.seen.looks, never.seen.looks, hanging.seen.looks], [2, 0, 1]);

  const leave = poller.watch();
  await clock.advanceAsync(1000);
  assert.ok(rare.seen.looks >= 11 && never.seen.looks >= 10);
  leave();
  await clock.advanceAsync(1000);
  assert.deepEqual(never.seen.rests, 1);
  const before = rare.seen.looks;

  poller.boost();
  await clock.advanceAsync(14_000);
  assert.ok(rare.seen.looks > before + 100, "a fault is observed closely though nobody watches");
  assert.equal(never.seen.rests, 1);
  const timeouts = never.seen.looks;
  // The user opens the dashboard because of the fault.
  poller.watch();
  await clock.advanceAsync(1000);
  assert.ok(never.seen.looks >= timeouts + 10);
  poller.stop();
});

test("a stopped cluster isn't polled", async () => {
  const clock = new FakeClock();
  const poller = new Poller(clock, silentLogger);
  const { seen, collector } = counting(1000);
  let cluster: AnyCluster | undefined = CLUSTER;
  poller.start([collector], () => cluster);
  await clock.advanceAsync(100);
  cluster = undefined;
  await clock.advanceAsync(10_000);
  assert.deepEqual(seen, { looks: 1, rests: 1 });
  poller.stop();
});

test("a cluster with accelerated time is polled less often, except after an event", async () => {
  const clock = new FakeClock();
  const poller = new Poller(clock, silentLogger, () => 10);
  const { seen, collector } = counting(undefined);
  poller.watch();
  poller.start([collector], () => CLUSTER);
  await clock.advanceAsync(10_000);
  assert.ok(seen.looks <= 11, `${seen.looks} looks`);
  const before = seen.looks;
  poller.boost();
  await clock.advanceAsync(1000);
  assert.ok(seen.looks >= before + 10);
  poller.stop();
});
