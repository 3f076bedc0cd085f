import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import type { AnyCluster, Collector } from "./collector.ts";
import { Pacer } from "./poller.ts";

const CLUSTER = {} as AnyCluster; // the collectors of this test don't use it

function counting(idle_ms: number | undefined, look = () => {}) {
  const seen = { looks: 0, rests: 0 };
  const collector: Collector = {
    name: "test",
    watched_ms: 100,
    idle_ms,
    look: () => {
      seen.looks++;
      return look();
    },
    rest: () => void seen.rests++,
  };
  return { seen, collector };
}

test("collectors look often while somebody watches, and rarely or never otherwise", async () => {
  const clock = new FakeClock();
  const pacer = new Pacer(clock, silentLogger);
  const [rare, never] = [counting(5000), counting(undefined)];
  const hanging = counting(5000, () => new Promise<void>(() => {}) as never);
  pacer.start([hanging.collector, rare.collector, never.collector], () => CLUSTER);
  await clock.advanceAsync(9000);
  assert.deepEqual([rare.seen.looks, never.seen.looks, hanging.seen.looks], [2, 0, 1]);

  const leave = pacer.watch();
  await clock.advanceAsync(1000);
  assert.ok(rare.seen.looks >= 11 && never.seen.looks >= 10);
  leave();
  await clock.advanceAsync(1000);
  assert.deepEqual(never.seen.rests, 1);
  const before = rare.seen.looks;

  pacer.stir();
  await clock.advanceAsync(14_000);
  assert.ok(rare.seen.looks > before + 100, "a fault is observed closely though nobody watches");
  assert.equal(never.seen.rests, 1);
  const late = never.seen.looks;
  // Somebody opens the page because of the fault.
  pacer.watch();
  await clock.advanceAsync(1000);
  assert.ok(never.seen.looks >= late + 10);
  pacer.stop();
});

test("nobody looks at a cluster that is stopped", async () => {
  const clock = new FakeClock();
  const pacer = new Pacer(clock, silentLogger);
  const { seen, collector } = counting(1000);
  let cluster: AnyCluster | undefined = CLUSTER;
  pacer.start([collector], () => cluster);
  await clock.advanceAsync(100);
  cluster = undefined;
  await clock.advanceAsync(10_000);
  assert.deepEqual(seen, { looks: 1, rests: 1 });
  pacer.stop();
});

test("a cluster whose time passes quickly is looked at more rarely, but closely after an event", async () => {
  const clock = new FakeClock();
  const pacer = new Pacer(clock, silentLogger, () => 10);
  const { seen, collector } = counting(undefined);
  pacer.watch();
  pacer.start([collector], () => CLUSTER);
  await clock.advanceAsync(10_000);
  assert.ok(seen.looks <= 11, `${seen.looks} looks`);
  const before = seen.looks;
  pacer.stir();
  await clock.advanceAsync(1000);
  assert.ok(seen.looks >= before + 10);
  pacer.stop();
});
