import assert from "node:assert/strict";
import { test } from "node:test";
import { Simulator } from "@flotilla/etcd/virtual";
import { Pacer } from "./pacer.ts";

interface Options {
  /** The real time that each 100 ms of simulated time costs. */
  busyMs?: number;
  /** Called after five seconds. */
  change?: (pacer: Pacer) => void;
}

/** Runs a cluster for ten seconds of real time. */
async function tenSeconds(
  speed: number,
  { busyMs = 0, change = () => {} }: Options = {},
): Promise<{ passedMs: number; pacer: Pacer }> {
  const simulator = new Simulator(1);
  const stop = new AbortController();
  let realMs = 0;
  const pacer = new Pacer(simulator, {
    nowMs: () => realMs,
    async pause(ms) {
      if (realMs < 5000 && realMs + ms >= 5000) change(pacer);
      realMs += ms;
      if (realMs >= 10_000) stop.abort();
    },
  });
  const work = () => {
    realMs += busyMs;
    simulator.after(100, work);
  };
  if (busyMs > 0) work();
  pacer.speed = speed;
  await pacer.run(stop.signal);
  return { passedMs: simulator.nowMs, pacer };
}

/** A new cluster's startup is fast-forwarded at any speed. */
const START_MS = 400;

test("simulated time advances at the chosen speed", async () => {
  for (const speed of [0.1, 1, 100]) {
    const ratio = ((await tenSeconds(speed)).passedMs - START_MS) / (10_000 * speed);
    assert.ok(ratio > 0.97 && ratio <= 1.01, `${ratio} at ${speed}×`);
  }
  const { passedMs: slowed } = await tenSeconds(10, { change: (pacer) => (pacer.speed = 0.1) });
  assert.ok(slowed > 50_000 && slowed < 51_500, `${slowed}`);
});

test("simulated time stops while the tab is hidden", async () => {
  const { passedMs: until } = await tenSeconds(1, { change: (pacer) => (pacer.isStopped = true) });
  assert.ok(until > 5000 && until < 5500, `${until}`);
});

test("the actual speed is measured, and a busy browser only slows the cluster down", async () => {
  // Each second in the cluster takes the browser 100 ms, so it can't be faster than 10 times.
  const { pacer } = await tenSeconds(100, { busyMs: 10 });
  assert.ok(pacer.reached > 9 && pacer.reached <= 10.5, `${pacer.reached}`);
  pacer.speed = 2;
  assert.equal(pacer.reached, 2, "it isn't measured yet");
});
