import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { sharedSlots } from "./slots.ts";

test("kubelets with the same directory share its slots, and without a usable directory they use local slots", (t) => {
  const root = mkdtempSync(join(tmpdir(), "slots-"));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  const slotCount = (dir: string) => sharedSlots(silentLogger, dir, 2);
  const one = slotCount(join(root, "starts"));
  const other = slotCount(join(root, "starts"));
  const release = one.tryAcquire()!;
  assert.ok(other.tryAcquire());
  assert.equal(other.tryAcquire(), undefined);
  release();
  assert.ok(other.tryAcquire());
  assert.equal(one.tryAcquire(), undefined);

  writeFileSync(join(root, "file"), "");
  const local = slotCount(join(root, "file"));
  assert.ok(local.tryAcquire() && local.tryAcquire());
  assert.equal(local.tryAcquire(), undefined);
});

test("spareOne leaves the last slot free, unless there is only one", (t) => {
  const root = mkdtempSync(join(tmpdir(), "slots-"));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  for (const dir of ["", root]) {
    const two = sharedSlots(silentLogger, dir, 2);
    const release = two.tryAcquire(true)!;
    assert.equal(two.tryAcquire(true), undefined);
    assert.ok(two.tryAcquire());
    release();
  }
  const single = sharedSlots(silentLogger, "", 1);
  assert.ok(single.tryAcquire(true));
});
