import assert from "node:assert/strict";
import { test } from "node:test";
import { Mutex, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import type { Cluster } from "../cluster/index.ts";
import { NftablesHolds } from "./nftables-holds.ts";

const keepOpen = () => new AbortController().signal;

/** Each `startDaemon` begins with what the previous one has saved. */
function setUp(spec: object = {}) {
  const clock = new FakeClock();
  const world = { mode: "untouched", isApiDown: false, saved: {} };

  const startDaemon = () => {
    const mutex = new Mutex();
    const state = { ...world.saved };
    const save = () => {
      world.saved = { ...state };
    };
    const cluster = { spec, state, save } as unknown as Cluster;
    return new NftablesHolds({
      clock,
      log: silentLogger,
      getCluster: () => cluster,
      runExclusive: (change) => mutex.runExclusive(change),
      async switchMode({ isNftablesHeld }) {
        if (world.isApiDown) throw new Error("connection refused");
        world.mode = isNftablesHeld ? "nftables" : "userspace";
      },
      released: keepOpen(),
    });
  };
  return { clock, world, startDaemon, holds: startDaemon() };
}

test("the mode is restored when the last holder is done", async () => {
  const { world, holds } = setUp();
  const first = await holds.acquire(keepOpen());
  const second = await holds.acquire(keepOpen());

  await holds.release(first);
  assert.equal(world.mode, "nftables");
  await holds.release(second);
  assert.deepEqual([world.mode, world.saved], ["userspace", {}]);
});

test("if the holder dies, the mode is restored as soon as the API is available", async () => {
  const { clock, world, holds } = setUp();
  const holder = new AbortController();
  await holds.acquire(holder.signal);

  world.isApiDown = true;
  holder.abort();
  await clock.advanceAsync(60_000);
  world.isApiDown = false;
  await clock.advanceAsync(10_000);
  assert.equal(world.mode, "userspace");
});

test("if flotillad dies, the next one restores the mode", async () => {
  const { world, holds, startDaemon } = setUp();
  await holds.syncEventually();
  assert.equal(world.mode, "untouched");

  await holds.acquire(keepOpen());
  await startDaemon().syncEventually();
  assert.equal(world.mode, "userspace");
});

test("upstream's kube-proxy, and ours in nftables mode, are left alone", async () => {
  const flags = { "kube-proxy": { "proxy-mode": "nftables" } };
  for (const spec of [{ upstream: { release: {} } }, { flags }]) {
    const { world, holds } = setUp(spec);
    await holds.release(await holds.acquire(keepOpen()));
    assert.equal(world.mode, "untouched");
  }
});
