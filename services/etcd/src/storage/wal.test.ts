import assert from "node:assert/strict";
import {
  appendFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { systemClock } from "@flotilla/process/system-clock.ts";
import type { Entry } from "@flotilla/raft";
import { until } from "@flotilla/testing";
import { faultyDisk } from "../faults/disk.ts";
import { type DiskFaults, Faults, HEALTHY } from "../faults/state.ts";
import { memoryDisk } from "../testing/memory-disk.ts";
import { nodeDisk } from "./node-disk.ts";
import { createWal, parseFirstIndex, type Wal, type WalBatch } from "./wal.ts";
import { CorruptLogError, openWal } from "./wal-reader.ts";

const root = mkdtempSync(join(tmpdir(), "wal-test-"));
after(() => rmSync(root, { recursive: true, force: true }));
let count = 0;

const fresh = (maxSegmentBytes?: number) => ({
  disk: nodeDisk(),
  dir: join(root, String(count++)),
  maxSegmentBytes,
  onFailure: (error: Error) => {
    throw error;
  },
});
const meta = { memberId: "1", clusterId: "2" };
const entry = (index: number, term = 1, data = `data ${index}`): Entry => ({
  index,
  term,
  kind: "normal",
  data: Buffer.from(data),
});
const write = (wal: Wal, batch: Partial<WalBatch>) =>
  new Promise<void>((resolve) =>
    wal.append(
      { hardState: undefined, entries: [], restored: undefined, sync: true, ...batch },
      resolve,
    ),
  );
const lastFile = (dir: string) => join(dir, readdirSync(dir).sort().at(-1)!);

async function filled(
  options: ReturnType<typeof fresh>,
  entries: number,
  commitLag = 1,
  data?: string,
): Promise<void> {
  const wal = await createWal({ ...options, meta }, 1, undefined);
  for (let i = 1; i <= entries; i++) {
    await write(wal, {
      entries: [entry(i, 1, data)],
      hardState: { term: 1, vote: 1, commit: Math.max(0, i - commitLag) },
    });
  }
  await wal.close();
}

test("a log with several segments is read as it was written", async () => {
  const options = fresh(300);
  await filled(options, 20);
  assert.ok(readdirSync(options.dir).length > 3);
  const { contents, wal } = (await openWal(options, 0))!;
  assert.deepEqual(contents.meta, meta);
  assert.deepEqual(contents.hardState, { term: 1, vote: 1, commit: 19 });
  assert.deepEqual(
    contents.entries.map((e) => e.index),
    Array.from({ length: 20 }, (_, i) => i + 1),
  );
  await write(wal, { entries: [entry(21)] });
  wal.purge(12);
  await wal.close();
  const again = (await openWal(options, 12))!;
  assert.deepEqual(
    again.contents.entries.map((e) => e.index),
    [13, 14, 15, 16, 17, 18, 19, 20, 21],
  );
  await again.wal.close();
});

test("a log can be read after each of its writes, even if the next entries are already waiting", async () => {
  const disk = memoryDisk();
  const snapshots: Map<string, Buffer>[] = [];
  const open: typeof disk.open = async (path, keepBytes) => {
    const file = await disk.open(path, keepBytes);
    const append = async (data: Buffer) => {
      await file.append(data);
      snapshots.push(new Map(disk.files));
    };
    return { ...file, append };
  };
  const options = { ...fresh(200), disk: { ...disk, open }, dir: "/wal" };
  const wal = await createWal({ ...options, meta }, 1, undefined);
  const written = [];
  for (let i = 1; i <= 20; i++) {
    written.push(write(wal, { entries: [entry(i)], hardState: { term: 1, vote: 1, commit: i } }));
    if (i % 3 === 0) await written.at(-3);
  }
  await Promise.all(written);
  await wal.close();
  assert.ok(disk.files.size > 3, `${disk.files.size} segments`);
  for (const files of snapshots) {
    await (await openWal({ ...options, disk: memoryDisk(files) }, 0))?.wal.close();
  }
});

test("a write only syncs itself if everything before it is synced already", async () => {
  const disk = memoryDisk();
  const steps: string[] = [];

  const open: typeof disk.open = async (path, keepBytes) => {
    const file = await disk.open(path, keepBytes);
    const recording = (step: string) => async (data: Buffer) => {
      steps.push(step);
      await file.append(data);
    };
    return {
      ...file,
      append: recording("append"),
      appendSynced: recording("appendSynced"),
      sync: async () => void steps.push("sync"),
    };
  };

  const wal = await createWal(
    { ...fresh(), disk: { ...disk, open }, dir: "/wal", meta },
    1,
    undefined,
  );
  steps.length = 0;

  for (const [i, sync] of [true, false, true, true].entries()) {
    await write(wal, { entries: [entry(i + 1)], sync });
  }
  assert.deepEqual(steps, ["appendSynced", "append", "append", "sync", "appendSynced"]);
});

test("a later entry replaces an earlier one with the same index, and all that follow it", async () => {
  const options = fresh();
  await filled(options, 5, 3);
  const { wal } = (await openWal(options, 0))!;
  await write(wal, { entries: [entry(3, 2, "new")] });
  await wal.close();
  const { contents, wal: again } = (await openWal(options, 0))!;
  assert.deepEqual(
    contents.entries.map((e) => [e.index, e.term]),
    [
      [1, 1],
      [2, 1],
      [3, 2],
    ],
  );
  await again.close();
});

test("a torn tail of any length is truncated, and nothing before it is lost", async () => {
  const options = fresh();
  await filled(options, 3);
  const complete = readFileSync(lastFile(options.dir));
  const { contents } = await reopen(options);
  assert.equal(contents.entries.length, 3);
  const lastRecordAt = complete.length - 16 - 24 - 16 - 17 - "data 3".length;
  for (let length = lastRecordAt; length < complete.length; length++) {
    writeFileSync(lastFile(options.dir), complete.subarray(0, length));
    const read = await reopen(options);
    assert.ok(read.contents.entries.length >= 2, `cut to ${length} bytes`);
  }
});

test("new entries can be appended after a torn tail was truncated", async () => {
  const options = fresh();
  await filled(options, 3);
  truncateSync(lastFile(options.dir), readFileSync(lastFile(options.dir)).length - 45);
  const { wal, contents } = (await openWal(options, 0))!;
  assert.equal(contents.entries.length, 2);
  await write(wal, { entries: [entry(3, 2)] });
  await wal.close();
  assert.deepEqual(
    (await reopen(options)).contents.entries.map((e) => e.term),
    [1, 1, 2],
  );
});

test("sectors that never reached the disk count as a torn tail", async () => {
  const options = fresh();
  await filled(options, 2);
  appendFileSync(lastFile(options.dir), Buffer.alloc(4096));
  assert.equal((await reopen(options)).contents.entries.length, 2);
});

/**
 * Writes three entries, and returns the segment as a killed process would leave it, and the length
 * of its records.
 */
async function leftOpen(
  options: ReturnType<typeof fresh>,
): Promise<{ left: Buffer; length: number }> {
  const wal = await createWal({ ...options, meta }, 1, undefined);
  await write(wal, { entries: [entry(1)] });
  const first = readFileSync(lastFile(options.dir));
  for (const index of [2, 3]) await write(wal, { entries: [entry(index)] });
  const left = readFileSync(lastFile(options.dir));
  assert.equal(left.length, first.length, "small writes don't make the file grow");
  await wal.close();
  return { left, length: readFileSync(lastFile(options.dir)).length };
}

test("a write that has only partly overwritten the zero padding is truncated", async () => {
  const options = fresh();
  const { left, length } = await leftOpen(options);
  for (let written = length - 16 - 17 - "data 3".length; written <= length; written++) {
    writeFileSync(lastFile(options.dir), Buffer.from(left).fill(0, written));
    assert.equal(
      (await reopen(options)).contents.entries.length,
      written === length ? 3 : 2,
      `${written} bytes`,
    );
  }
});

test("a bit flip is also rejected if zero padding follows the records", async () => {
  const options = fresh();
  const { left, length } = await leftOpen(options);
  for (let at = 0; at < length; at += 3) {
    const corrupted = Buffer.from(left);
    corrupted[at]! ^= 0x10;
    writeFileSync(lastFile(options.dir), corrupted);
    await assert.rejects(openWal(options, 0), CorruptLogError, `byte ${at}`);
  }
});

test("a bit flip anywhere is rejected with the file and the offset", async () => {
  const options = fresh();
  await filled(options, 3);
  const file = lastFile(options.dir);
  const complete = readFileSync(file);
  for (let at = 0; at < complete.length; at += 7) {
    const corrupted = Buffer.from(complete);
    corrupted[at]! ^= 0x10;
    writeFileSync(file, corrupted);
    await assert.rejects(
      openWal(options, 0),
      (e) =>
        e instanceof CorruptLogError && e.message.includes(file) && /offset \d+/.test(e.message),
      `byte ${at}`,
    );
  }
});

test("a torn record is rejected if something was written after it and a sync", async () => {
  const zeros = "\0".repeat(1000) + "x".repeat(1000);
  const damages: [string, (log: Buffer) => void][] = [
    ["a sector is zeroed", (log) => void log.fill(0, 1536, 2048)],
    ["a bit is flipped in a record that holds an empty sector", (log) => void (log[80]! ^= 1)],
    ["the beginning is zeroed", (log) => void log.fill(0, 0, 512)],
    ["a length is wrong", (log) => void log.writeUInt32LE(1 << 20, log.indexOf(zeros) - 17 - 16)],
  ];
  for (const [what, damage] of damages) {
    const options = fresh();
    await filled(options, 4, 1, zeros);
    const file = lastFile(options.dir);
    const log = readFileSync(file);
    damage(log);
    writeFileSync(file, log);
    await assert.rejects(
      openWal(options, 0),
      (e) => e instanceof CorruptLogError && e.message.includes(file),
      what,
    );
  }
});

test("a segment that is torn at its very start is recreated", async () => {
  const options = fresh(300);
  await filled(options, 20);
  const last = lastFile(options.dir);
  const complete = readFileSync(last);
  for (let length = 0; length < 100; length += 9) {
    writeFileSync(last, complete.subarray(0, length));
    const { wal, contents } = (await openWal(options, 0))!;
    const next = contents.entries.length + 1;
    await write(wal, { entries: [entry(next)] });
    await wal.close();
    // Reading may start at this segment after the earlier ones have been removed.
    const again = (await openWal(options, next - 1))!;
    assert.deepEqual(
      [again.contents.meta, again.contents.entries.map((e) => e.index)],
      [meta, [next]],
      `${length} bytes`,
    );
    assert.ok(again.contents.hardState!.commit >= next - 2);
    await again.wal.close();
  }
});

test("a member recovers its vote if a snapshot covers everything before a segment that is torn at its start", async () => {
  const options = fresh(300);
  await filled(options, 20);
  const names = readdirSync(options.dir).sort();
  const last = lastFile(options.dir);
  const bytes = readFileSync(last);
  const snapshot = parseFirstIndex(names.at(-1)!) - 1;
  for (const length of [0, 10, 60, 100]) {
    writeFileSync(last, bytes.subarray(0, length));
    const { wal, contents } = (await openWal(options, snapshot))!;
    assert.deepEqual(
      [contents.meta, contents.hardState?.vote, contents.entries],
      [meta, 1, []],
      `${length} bytes are left`,
    );
    await wal.close();
    const again = (await openWal(options, snapshot))!;
    assert.equal(again.contents.hardState?.vote, 1);
    await again.wal.close();
  }
});

test("a WAL that ends before its own commit index is rejected", async () => {
  const options = fresh();
  await filled(options, 3);
  const { wal } = (await openWal(options, 0))!;
  await write(wal, { hardState: { term: 1, vote: 1, commit: 7 } });
  await wal.close();
  await assert.rejects(openWal(options, 0), /the log ends at entry 3, before the commit 7/);
});

test("after a failed write or sync nothing more is acknowledged or written, and everything acknowledged before is still there", async () => {
  const failures: [Partial<DiskFaults>, string][] = [
    [{ syncFailurePermille: 1000 }, "EIO"],
    [{ full: true, fullAfterBytes: 10 }, "ENOSPC"],
    [{ full: true, fullAfterBytes: 0 }, "ENOSPC"],
  ];

  for (const [disk, code] of failures) {
    const faults = new Faults();
    const errors: unknown[] = [];
    const plain = fresh();
    const deps = { clock: systemClock, random: seededRandom(1) };
    const options = {
      ...plain,
      disk: faultyDisk(plain.disk, faults, deps),
      onFailure: (e: Error) => void errors.push((e as NodeJS.ErrnoException).code),
    };

    const wal = await createWal({ ...options, meta }, 1, undefined);
    await write(wal, { entries: [entry(1)] });

    faults.set({ disk: { ...HEALTHY.disk, ...disk } });
    let acknowledged = 0;
    for (let i = 2; i < 5; i++) void write(wal, { entries: [entry(i)] }).then(() => acknowledged++);
    await until(() => errors.length > 0);

    faults.clear();
    void write(wal, { entries: [entry(5)] }).then(() => acknowledged++);
    await new Promise((resolve) => setTimeout(resolve, 30));
    assert.deepEqual([acknowledged, errors], [0, [code]]);

    await wal.close();
    const { contents } = await reopen(plain);
    assert.equal(contents.entries[0]!.index, 1);
    assert.ok(contents.entries.length < 5);
  }
});

test("many batches share one sync", async () => {
  const options = fresh();
  const wal = await createWal({ ...options, meta }, 1, undefined);
  let syncs = 0;
  wal.onSync = () => {
    syncs++;
    return () => {};
  };
  const order: number[] = [];
  await Promise.all(
    Array.from({ length: 50 }, (_, i) =>
      write(wal, { entries: [entry(i + 1)] }).then(() => order.push(i)),
    ),
  );
  assert.ok(syncs <= 3, `${syncs} syncs for 50 batches`);
  assert.deepEqual(
    order,
    order.toSorted((a, b) => a - b),
  );
  await wal.close();
});

async function reopen(options: ReturnType<typeof fresh>) {
  const opened = (await openWal(options, 0))!;
  await opened.wal.close();
  return opened;
}
