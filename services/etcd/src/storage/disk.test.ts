import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { nodeDisk } from "./node-disk.ts";

// Found by the simulation: a connection broke while a follower was receiving a snapshot. The rest
// of the snapshot was then written to the file that reused the descriptor, such as a WAL segment.
test("a file that was closed during a write corrupts no other file", async () => {
  const dir = mkdtempSync(join(tmpdir(), "disk-test-"));
  try {
    const disk = nodeDisk();
    const cut = await disk.open(join(dir, "cut"), 0);
    const first = cut.append(Buffer.alloc(1 << 20, "x"));
    const closed = cut.close();
    await assert.rejects(cut.append(Buffer.from("late")), /EBADF/);
    await Promise.all([first, closed, cut.close()]);
    const next = await disk.open(join(dir, "next"), 0);
    await assert.rejects(cut.append(Buffer.from("later")), /EBADF/);
    await assert.rejects(cut.sync(), /EBADF/);
    await next.append(Buffer.from("own"));
    await next.close();
    assert.equal(readFileSync(join(dir, "next"), "utf8"), "own");
    assert.equal(readFileSync(join(dir, "cut")).length, 1 << 20);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});

test("with --unsafe-no-fsync, data reaches the file, but nothing waits for the disk", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "disk-test-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const file = await nodeDisk({ syncs: false }).open(join(dir, "wal"), 0);
  assert.equal(file.appendSynced, undefined);
  await file.append(Buffer.from("entry"));
  // A real fsync runs in another thread, and can't finish before the next microtasks.
  assert.equal(await Promise.race([file.sync(), Promise.resolve("waiting")]), undefined);
  assert.equal(readFileSync(join(dir, "wal"), "utf8"), "entry");
  await file.close();
});
