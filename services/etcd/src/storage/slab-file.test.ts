import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { openSlabFile } from "./slab-file.ts";

const quiet = { debug() {}, info() {}, warn() {}, error() {}, with: () => quiet } as never;

test("slabs are read back, their slots are reused, and no file remains", async () => {
  const dir = mkdtempSync(join(tmpdir(), "slabs-"));
  try {
    const file = openSlabFile(dir, quiet);
    const put = (byte: number, length: number) =>
      new Promise<number>((resolve) =>
        file.write(new Uint8Array(length).fill(byte), (offset) => resolve(offset!)),
      );

    const a = await put(1, 1000);
    const b = await put(2, 3 << 20);
    const c = await put(3, 1 << 20);
    assert.deepEqual([...file.read(a + 999, 1)], [1]);
    assert.ok(file.read(b, 3 << 20).every((byte) => byte === 2));
    assert.deepEqual([...file.read(c + 5, 2)], [3, 3]);

    file.free(b);
    const again = await put(4, 10);
    assert.ok(again > a && again < c, "a freed slot in between is reused");
    assert.deepEqual([...file.read(c, 1), ...file.read(again, 1)], [3, 4]);

    file.free(again);
    assert.equal(await put(5, 3 << 20), b, "and so are contiguous slots for a large value");

    assert.deepEqual([...file.read(file.writeNow(Uint8Array.of(6, 7))!, 2)], [6, 7]);
    assert.throws(() => file.read(c + (5 << 20), 1), /missing/);
    assert.deepEqual(readdirSync(dir), [], "the file is unlinked");
    file.close();
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
