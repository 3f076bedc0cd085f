import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { sharedSlots } from "./slots.ts";

test("kubelets with the same directory share its slots, and without a usable directory each has its own", (t) => {
  const root = mkdtempSync(join(tmpdir(), "slots-"));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  const slotCount = (dir: string) => sharedSlots(silentLogger, dir, 2);
  const [one, other] = [slotCount(join(root, "starts")), slotCount(join(root, "starts"))];
  const release = one.tryTake()!;
  assert.ok(other.tryTake());
  assert.equal(other.tryTake(), undefined);
  release();
  assert.ok(other.tryTake());
  assert.equal(one.tryTake(), undefined);

  writeFileSync(join(root, "file"), "");
  const local = slotCount(join(root, "file"));
  assert.ok(local.tryTake() && local.tryTake());
  assert.equal(local.tryTake(), undefined);
});

test("spareOne leaves the last slot free, unless there is only one", (t) => {
  const root = mkdtempSync(join(tmpdir(), "slots-"));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  for (const dir of ["", root]) {
    const two = sharedSlots(silentLogger, dir, 2);
    const release = two.tryTake(true)!;
    assert.equal(two.tryTake(true), undefined);
    assert.ok(two.tryTake());
    release();
  }
  const single = sharedSlots(silentLogger, "", 1);
  assert.ok(single.tryTake(true));
});
