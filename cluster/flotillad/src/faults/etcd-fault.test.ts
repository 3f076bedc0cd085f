import assert from "node:assert/strict";
import { test } from "node:test";
import type { Channel } from "@flotilla/rpc";
import type { FaultSet, SetFaultsRequest } from "@flotilla/rpc/control/faults";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { EtcdMemberFault } from "./etcd-fault.ts";

const NONE: FaultSet = { disk: undefined, network: undefined, clock: undefined };
const isRunning = async () => true;
const HEALTHY: FaultSet = {
  disk: { syncDelayMs: 0, syncFailurePermille: 0, full: false, fullAfterBytes: 0 },
  network: { links: [] },
  clock: { offsetMs: 0, driftPpm: 0 },
};

test("two faults on one member each report only their own effect, and are each reapplied after a restart", async () => {
  const clock = new FakeClock();
  let faults = HEALTHY;
  const hits = { "sync-delayed": 0 };
  const call = async (_method: unknown, request: Partial<SetFaultsRequest>) => {
    const given = Object.entries(request.faults ?? {}).filter(
      ([, subsystem]) => subsystem !== undefined,
    );
    faults = { ...faults, ...Object.fromEntries(given) };
    return { faults, hits: { ...hits } };
  };
  const channel = { call } as unknown as Channel;
  const slow = new EtcdMemberFault(
    { ...NONE, disk: { ...HEALTHY.disk!, syncDelayMs: 50 } },
    channel,
    clock,
    isRunning,
  );
  const skewed = new EtcdMemberFault(
    { ...NONE, clock: { offsetMs: 1000, driftPpm: 0 } },
    channel,
    clock,
    isRunning,
  );
  await slow.apply();
  await skewed.apply();
  hits["sync-delayed"] = 3;
  assert.deepEqual(await slow.effect(), { hits: 3, text: "sync-delayed 3 times" });
  assert.deepEqual(await skewed.effect(), { hits: 1, text: "clock off by 1000 ms" });

  faults = HEALTHY; // the member has restarted
  clock.advance(1000);
  await slow.apply();
  await skewed.apply();
  assert.deepEqual([faults.disk?.syncDelayMs, faults.clock?.offsetMs], [50, 1000]);
  await slow.heal();
  assert.deepEqual([faults.disk?.syncDelayMs, faults.clock?.offsetMs], [0, 1000]);
});

test("a member that exits on a full disk counts as an effect, and is healed when it runs again", async () => {
  const clock = new FakeClock();
  let faults = HEALTHY;
  let isUp = true;
  const call = async (_method: unknown, request: Partial<SetFaultsRequest>) => {
    if (!isUp) throw new Error("no connection");
    faults = {
      ...faults,
      ...Object.fromEntries(
        Object.entries(request.faults ?? {}).filter(([, subsystem]) => subsystem !== undefined),
      ),
    };
    return { faults, hits: {} };
  };
  const full = new EtcdMemberFault(
    { ...NONE, disk: { ...HEALTHY.disk!, full: true } },
    { call } as unknown as Channel,
    clock,
    isRunning,
  );

  await full.apply();
  faults = HEALTHY; // the member has exited and restarted
  clock.advance(1000);
  await full.apply();
  assert.deepEqual(await full.effect(), { hits: 1, text: "member-exited 1 times" });

  isUp = false;
  const healed = full.heal();
  await clock.advanceAsync(500);
  isUp = true;
  await clock.advanceAsync(500);
  await healed;
  assert.equal(faults.disk?.full, false);
});

test("a member that exits on a disk fault counts as an effect and heals immediately, without waiting for its restart", async () => {
  const clock = new FakeClock();
  let isUp = true;
  const call = async () =>
    isUp ? { faults: HEALTHY, hits: {} } : Promise.reject(new Error("no connection"));
  const disk = { ...HEALTHY.disk!, full: true };
  const full = new EtcdMemberFault(
    { ...NONE, disk },
    { call } as unknown as Channel,
    clock,
    async () => isUp,
  );
  await full.apply();
  isUp = false;
  clock.advance(1000);
  await full.apply();
  assert.deepEqual(await full.effect(), { hits: 1, text: "member-exited 1 times" });
  await full.heal();
});
