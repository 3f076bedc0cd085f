import assert from "node:assert/strict";
import { test } from "node:test";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { Lessor } from "./lessor.ts";
import { Store } from "./store.ts";
import { MemorySlabFile } from "./testing/slab-file.ts";
import { put } from "./txn.ts";
import { Values } from "./values.ts";

const filled = (length: number, byte: number) => new Uint8Array(length).fill(byte);

/** Appends, releases and reads random values, and compares them with a copy. */
function run(random: Random, withFile: boolean): void {
  const file = withFile ? new MemorySlabFile(() => random.next() < 0.1) : undefined;
  const values = new Values({ file, maxResidentBytes: 3 << 20 });
  const kept: { slab: ReturnType<Values["append"]>; at: number; bytes: Uint8Array }[] = [];

  for (let i = 0; i < 3000; i++) {
    const size = random.next() < 0.01 ? randomInt(random, 3 << 20) : randomInt(random, 8000);
    const bytes = filled(size, randomInt(random, 256));
    const slab = values.append(size % 2 === 0 ? bytes : Buffer.from(bytes).toString("latin1"));
    if (size > 0) kept.push({ slab, at: slab.usedBytes - size, bytes });
    if (random.next() < 0.3) file?.flush();

    while (kept.length > 0 && random.next() < 0.4) {
      const [deleted] = kept.splice(randomInt(random, Math.min(kept.length, 300)), 1);
      values.release(deleted!.slab, deleted!.bytes.length);
    }
    const some = kept[randomInt(random, kept.length || 1)];
    if (some) {
      assert.ok(
        Buffer.compare(values.read(some.slab, some.at, some.bytes.length), some.bytes) === 0,
        `value ${i}`,
      );
    }
  }

  for (const v of kept) {
    assert.ok(Buffer.compare(values.read(v.slab, v.at, v.bytes.length), v.bytes) === 0);
  }
  for (const v of kept) values.release(v.slab, v.bytes.length);
  file?.flush();
  if (file) assert.equal(file.slots, 0, "unused slots are freed");
}

test("values are read as they were written: from memory, from the file, and while they are written to the file", () => {
  for (let seed = 1; seed <= 4; seed++) run(seededRandom(seed), seed > 1);
});

test("a store bounds the memory for its values, and frees its file slots when it is discarded", () => {
  const file = new MemorySlabFile(() => false);
  const space = { store: new Store({ file, maxResidentBytes: 2 << 20 }), lessor: new Lessor() };
  for (let i = 0; i < 4000; i++) {
    put(space, {
      key: `k${i}`,
      value: filled(4000, i % 256),
      lease: "0",
      prevKv: false,
      ignoreValue: false,
      ignoreLease: false,
    });
    file.flush();
  }
  assert.ok(file.slots >= 10, `${file.slots} slabs are in the file`);
  assert.equal(space.store.get("k17")!.value, Buffer.alloc(4000, 17).toString("latin1"));
  space.store.discard();
  assert.equal(file.slots, 0);
});

test("memory stays bounded while no asynchronous write completes, as during a restart", () => {
  const values = new Values({ file: new MemorySlabFile(() => false), maxResidentBytes: 2 << 20 });
  const kept = Array.from({ length: 400 }, (_, i) => {
    const slab = values.append(filled(100_000, i % 256));
    return { slab, at: slab.usedBytes - 100_000 };
  });
  const inMemory = new Set(kept.map(({ slab }) => slab).filter(({ bytes }) => bytes !== undefined));
  assert.equal(inMemory.size, 5, "twice the limit, and the open slab");
  for (const [i, { slab, at }] of kept.entries()) {
    assert.deepEqual(values.read(slab, at, 100_000), filled(100_000, i % 256));
  }
});

test("a discarded store keeps its values until the snapshot that is being read from it is complete", () => {
  const file = new MemorySlabFile(() => false);

  const fill = (byte: number) => {
    const space = { store: new Store({ file, maxResidentBytes: 2 << 20 }), lessor: new Lessor() };
    for (let i = 0; i < 2000; i++) {
      put(space, {
        key: `k${i}`,
        value: filled(4000, byte),
        lease: "0",
        prevKv: false,
        ignoreValue: false,
        ignoreLease: false,
      });
      file.flush();
    }
    return space.store;
  };

  const old = fill(1);
  const release = old.hold();
  old.discard();
  const next = fill(2);
  for (const v of old.export(undefined, old.revision, Infinity)) {
    assert.deepEqual(v.bytes(), filled(4000, 1));
  }

  release();
  next.discard();
  assert.equal(file.slots, 0);
});

test("after a compaction the live values are defragmented, and the freed memory is released", () => {
  const file = new MemorySlabFile(() => false);
  const space = { store: new Store({ file, maxResidentBytes: 2 << 20 }), lessor: new Lessor() };
  const write = (key: string, byte: number) =>
    put(space, {
      key,
      value: filled(10_000, byte),
      lease: "0",
      prevKv: false,
      ignoreValue: false,
      ignoreLease: false,
    });
  // Every hundredth write creates a key that stays, and all others replace each other.
  for (let i = 0; i < 10_000; i++) {
    write(i % 100 === 0 ? `kept${i}` : "busy", i % 256);
    file.flush();
  }
  space.store.compact(space.store.revision);
  while (space.store.sweep(1000));
  file.flush();
  assert.ok(file.slots < 10, `${file.slots} slabs for one megabyte of values`);
  for (let i = 0; i < 10_000; i += 100) {
    assert.equal(space.store.get(`kept${i}`)!.bytes()[9999], i % 256);
  }
});

test("slabs that fail to spill to a full disk are released with their values, and are spilled once there is space", () => {
  let isFull = true;
  const file = new MemorySlabFile(() => isFull);
  const values = new Values({ file, maxResidentBytes: 4 << 20 });
  const write = (count: number) =>
    Array.from({ length: count }, () => {
      const slab = values.append(filled(100_000, 1));
      file.flush();
      return slab;
    });
  for (const slab of write(500)) values.release(slab, 100_000);
  assert.equal(values.isWasteful, false, "nothing is in use, so no memory is held");
  write(500);
  assert.equal(file.slots, 0);
  isFull = false;
  write(20);
  assert.ok(file.slots >= 45, `${file.slots} of 52 slabs are in the file`);
});

test("less unused memory is tolerated without a file", () => {
  const isWasteful = (values: Values) => {
    // Each slab keeps one of its values.
    for (let i = 0; i < 1000; i++) {
      const slab = values.append(filled(10_000, 1));
      if (i % 100 > 0) values.release(slab, 10_000);
    }
    return values.isWasteful;
  };
  assert.equal(isWasteful(new Values()), true);
  assert.equal(isWasteful(new Values({ file: new MemorySlabFile(() => false) })), false);
});
