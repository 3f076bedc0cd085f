import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Checkpoint } from "./checkpoint.ts";

test("a corrupt checkpoint is an error for a caller that needs it, and a missing one isn't", (t) => {
  const directory = mkdtempSync(join(tmpdir(), "kubelet-checkpoint-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const checkpoint = new Checkpoint(join(directory, "state"));
  assert.equal(checkpoint.load("fail"), undefined);

  writeFileSync(join(directory, "state"), '{"cut":');
  assert.equal(checkpoint.load("ignore"), undefined);
  assert.throws(() => checkpoint.load("fail"), /checkpoint is corrupted/);
});
