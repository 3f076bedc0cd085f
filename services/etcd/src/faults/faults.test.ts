import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { WireError } from "@flotilla/base/protobuf/reader.ts";
import type { Message } from "@flotilla/raft";
import { SetFaultsRequest } from "@flotilla/rpc/control/faults";
import { FakeClock } from "@flotilla/testing";
import type { Disk, DiskFile } from "../storage/disk.ts";
import { skewedClock } from "./clock.ts";
import { decodeSetRequest, encodeSetRequest } from "./codec.ts";
import { faultyDisk } from "./disk.ts";
import { NetworkFaults } from "./network.ts";
import { type FaultSet, Faults, HEALTHY, LINK_OK, type LinkFault } from "./state.ts";

const ALL: FaultSet = {
  disk: { syncDelayMs: 1500, syncFailurePermille: 20, full: true, fullAfterBytes: 4096 },
  network: [
    {
      peer: "m1",
      direction: "in",
      cut: true,
      dropPermille: 0,
      duplicatePermille: 0,
      delayPermille: 0,
      delayMs: 0,
    },
    {
      peer: "",
      direction: "out",
      cut: false,
      dropPermille: 10,
      duplicatePermille: 20,
      delayPermille: 300,
      delayMs: 40,
    },
  ],
  clock: { offsetMs: -3000, driftPpm: -200_000 },
};

test("faults are converted to and from their messages", () => {
  const disk = { syncDelayMs: 1500, syncFailurePermille: 20, full: true, fullAfterBytes: 4096 };
  const links = [
    { peer: "m1", direction: 2 as const, cut: true },
    {
      peer: "",
      direction: 1 as const,
      dropPermille: 10,
      duplicatePermille: 20,
      delayPermille: 300,
      delayMs: 40,
    },
  ];
  const generated = SetFaultsRequest.create({
    faults: { disk, network: { links }, clock: { offsetMs: -3000, driftPpm: -200_000 } },
  });
  const bytes = Buffer.from(SetFaultsRequest.encode(generated).finish());
  assert.deepEqual(encodeSetRequest(ALL), bytes);
  assert.deepEqual(decodeSetRequest(bytes), ALL);
});

test("fields that a request doesn't set stay unchanged, and invalid values are rejected", () => {
  const faults = new Faults();
  faults.set(decodeSetRequest(encodeSetRequest({ clock: ALL.clock })));
  faults.set(decodeSetRequest(encodeSetRequest({ network: [] })));
  assert.deepEqual(faults.current, { ...HEALTHY, clock: ALL.clock });
  for (const wrong of [
    { network: [{ ...LINK_OK, dropPermille: 1001 }] },
    { disk: { ...HEALTHY.disk, syncDelayMs: -1 } },
    { clock: { offsetMs: 0, driftPpm: 2_000_000 } },
  ]) {
    assert.throws(() => decodeSetRequest(encodeSetRequest(wrong)), WireError);
  }
});

/** Returns a disk in memory that records all calls. */
function memory() {
  const written: string[] = [];
  let syncs = 0;
  const file: DiskFile = {
    append: async (data) => void written.push(data.toString()),
    sync: async () => void syncs++,
    close: async () => {},
  };
  const disk: Disk = {
    mkdir() {},
    list: () => [],
    read: () => Buffer.alloc(0),
    open: async () => file,
    rename: async () => {},
    remove() {},
  };
  return { disk, written, syncs: () => syncs };
}

test("a full disk does a short write and then fails, and recovers when it has space", async () => {
  const faults = new Faults();
  const { disk, written } = memory();
  const file = await faultyDisk(disk, faults, {
    clock: new FakeClock(),
    random: seededRandom(1),
  }).open("wal", 0);
  faults.set({ disk: { ...HEALTHY.disk, full: true, fullAfterBytes: 6 } });
  await file.append(Buffer.from("abcd"));
  await assert.rejects(file.append(Buffer.from("efgh")), { code: "ENOSPC" });
  assert.deepEqual(written, ["abcd", "ef"]);
  faults.clear();
  await file.append(Buffer.from("ijkl"));
  assert.deepEqual(written.at(-1), "ijkl");
});

test("a slow sync is delayed until the fault is cleared, and a failing one fails", async () => {
  const clock = new FakeClock();
  const faults = new Faults();
  const { disk, syncs } = memory();
  const file = await faultyDisk(disk, faults, { clock, random: seededRandom(1) }).open("wal", 0);
  faults.set({ disk: { ...HEALTHY.disk, syncDelayMs: 3000 } });
  const first = file.sync();
  await clock.advanceAsync(2900);
  assert.equal(syncs(), 0);
  await clock.advanceAsync(200);
  await first;
  const second = file.sync();
  await clock.advanceAsync(100);
  faults.clear();
  await clock.advanceAsync(100);
  await second;
  assert.equal(syncs(), 2);
  faults.set({ disk: { ...HEALTHY.disk, syncFailurePermille: 1000 } });
  await assert.rejects(file.sync(), { code: "EIO" });
  assert.equal(syncs(), 2);
});

const message = (n: number): Message => ({ type: "read", from: 1, to: 0xa, term: 1, id: n });

/** Sends a hundred messages over a link with this fault. Returns those that arrive, in order. */
function through(fault: Partial<LinkFault>, direction: "in" | "out" = "out", seed = 7): number[] {
  const clock = new FakeClock();
  const faults = new Faults();
  faults.set({ network: [{ ...LINK_OK, ...fault }] });
  const network = new NetworkFaults(faults, {
    clock,
    random: seededRandom(seed),
    findName: (id) => (id === 0xa ? "m1" : undefined),
  });
  const got: number[] = [];
  for (let n = 0; n < 100; n++) {
    network.pass(direction, 0xa, [message(n)], (list) =>
      got.push(...list.map((m) => (m as { id: number }).id)),
    );
    clock.advance(1);
  }
  clock.advance(1000);
  return got;
}

test("messages are cut, dropped, duplicated and delayed, depending on the peer and the direction", () => {
  const all = Array.from({ length: 100 }, (_, n) => n);
  const sorted = (list: number[]) => list.toSorted((a, b) => a - b);
  const rows: [Partial<LinkFault>, (got: number[]) => boolean][] = [
    [{}, (got) => got.join() === all.join()],
    [{ cut: true }, (got) => got.length === 0],
    [{ cut: true, peer: "m1" }, (got) => got.length === 0],
    [{ cut: true, peer: "a" }, (got) => got.length === 0],
    [{ cut: true, peer: "m2" }, (got) => got.length === 100],
    [{ cut: true, direction: "in" }, (got) => got.length === 100],
    [
      { dropPermille: 300 },
      (got) => got.length > 50 && got.length < 90 && got.join() === sorted(got).join(),
    ],
    [
      { duplicatePermille: 500, delayMs: 5 },
      (got) => got.length > 130 && new Set(got).size === 100,
    ],
    [
      { delayPermille: 300, delayMs: 50 },
      (got) => sorted(got).join() === all.join() && got.join() !== all.join(),
    ],
  ];

  for (const [fault, isExpected] of rows) {
    assert.ok(isExpected(through(fault)), `${JSON.stringify(fault)}: ${through(fault)}`);
  }
  assert.deepEqual(through({ cut: true, direction: "in" }, "in"), []);
});

test("the same seed gives the same faults", () => {
  const bad = { dropPermille: 200, duplicatePermille: 200, delayPermille: 200, delayMs: 30 };
  assert.deepEqual(through(bad, "out", 3), through(bad, "out", 3));
  assert.notDeepEqual(through(bad, "out", 3), through(bad, "out", 4));
});

test("a skewed clock is wrong and drifts, its monotonic time never jumps, and its timers follow its rate", () => {
  const inner = new FakeClock(1_000_000);
  const faults = new Faults();
  const clock = skewedClock(inner, faults);
  assert.deepEqual([clock.now(), clock.monotonic()], [1_000_000, 0]);
  faults.set({ clock: { offsetMs: -5000, driftPpm: 1_000_000 } });
  assert.deepEqual([clock.now(), clock.monotonic()], [995_000, 0]);
  let rounds = 0;
  const timer = clock.setInterval(() => rounds++, 100);
  inner.advance(1000);
  assert.deepEqual([clock.now(), clock.monotonic(), rounds], [997_000, 2000, 20]);
  faults.clear();
  assert.deepEqual([clock.now(), clock.monotonic()], [1_002_000, 2000]);
  inner.advance(1000);
  assert.equal(clock.monotonic(), 3000);
  timer.cancel();
  const before = rounds;
  inner.advance(1000);
  assert.equal(rounds, before);
});
