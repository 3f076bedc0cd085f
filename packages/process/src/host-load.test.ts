// Requires: linux
import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { HostLoad, hostCpus } from "./host-load.ts";

function setUp(lastMs?: number) {
  const clock = new FakeClock();
  const cpus = { cores: 2, now: 1, runnable: () => cpus.now };
  const load = new HostLoad(clock, cpus, lastMs);
  const pass = (seconds: number, runnable: number) => {
    cpus.now = runnable;
    for (let i = 0; i < seconds * 5; i++) clock.advance(200);
  };
  return { load, pass };
}

test("the host is busy if the run queue is long most of the time, not just during a spike", () => {
  const { load, pass } = setUp();
  pass(5, 1);
  pass(4, 40); // the cluster recovers
  assert.deepEqual(load.summary(), {
    cores: 2,
    perCore: 0.5,
    peakPerCore: 20,
    lateMs: 0,
    isBusy: false,
  });
  pass(10, 40);
  assert.equal(load.summary().isBusy, true);
});

test("load caused by the measurement itself is excluded", () => {
  const { load, pass } = setUp();
  const end = load.suspend();
  pass(20, 40);
  end();
  end();
  pass(1, 2);
  assert.deepEqual([load.summary().isBusy, load.summary().peakPerCore], [false, 1]);
});

test("old samples can be dropped with a sliding window", () => {
  const { load, pass } = setUp(10_000);
  pass(60, 40);
  assert.equal(load.summary().isBusy, true);
  pass(6, 1);
  assert.equal(load.summary().isBusy, false);
});

test("the number of runnable processes is read from the kernel", () => {
  const runnable = hostCpus.runnable();
  assert.ok(Number.isInteger(runnable) && runnable >= 0, String(runnable));
});
