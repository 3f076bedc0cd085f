import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import type { AnyCluster, Collector } from "./collector.ts";
import { Poller } from "./poller.ts";

const CLUSTER = {} as AnyCluster; // the collectors of this test don't use it

function counting(idleMs: number | undefined, poll = () => {}) {
  const seen = { polls: 0, suspensions: 0 };
  const collector: Collector = {
    name: "test",
    watchedMs: 100,
    idleMs,
    poll: () => {
      seen.polls++;
      return poll();
    },
    suspend: () => void seen.suspensions++,
  };
  return { seen, collector };
}

test("collectors poll often while the dashboard is open, and rarely or never otherwise", async () => {
  const clock = new FakeClock();
  const poller = new Poller(clock, silentLogger);
  const rare = counting(5000);
  const never = counting(undefined);
  const hanging = counting(5000, () => new Promise<void>(() => {}) as never);
  poller.start([hanging.collector, rare.collector, never.collector], () => CLUSTER);
  await clock.advanceAsync(9000);
  assert.deepEqual([rare.seen.polls, never.seen.polls, hanging.seen.polls], [2, 0, 1]);

  const unwatch = poller.watch();
  await clock.advanceAsync(1000);
  assert.ok(rare.seen.polls >= 11 && never.seen.polls >= 10);
  unwatch();
  await clock.advanceAsync(1000);
  assert.deepEqual(never.seen.suspensions, 1);
  const before = rare.seen.polls;

  poller.boost();
  await clock.advanceAsync(14_000);
  assert.ok(
    rare.seen.polls > before + 100,
    "a fault is polled often although the dashboard is closed",
  );
  assert.equal(never.seen.suspensions, 1);
  const pollsSoFar = never.seen.polls;
  // The user opens the dashboard because of the fault.
  poller.watch();
  await clock.advanceAsync(1000);
  assert.ok(never.seen.polls >= pollsSoFar + 10);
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
  assert.deepEqual(seen, { polls: 1, suspensions: 1 });
  poller.stop();
});

test("a cluster with accelerated time is polled less often, except after an event", async () => {
  const clock = new FakeClock();
  const poller = new Poller(clock, silentLogger, () => 10);
  const { seen, collector } = counting(undefined);
  poller.watch();
  poller.start([collector], () => CLUSTER);
  await clock.advanceAsync(10_000);
  assert.ok(seen.polls <= 11, `${seen.polls} polls`);
  const before = seen.polls;
  poller.boost();
  await clock.advanceAsync(1000);
  assert.ok(seen.polls >= before + 10);
  poller.stop();
});
