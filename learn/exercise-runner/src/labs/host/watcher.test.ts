// Requires: linux
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { readStat } from "@flotilla/process/proc.ts";
import { claimWatch, isWatched, releaseWatch } from "./watcher.ts";

const dir = mkdtempSync(join(tmpdir(), "flotilla-watcher-"));
after(() => rmSync(dir, { recursive: true }));
const announce = (who: object) => writeFileSync(join(dir, "watcher.json"), JSON.stringify(who));

test("only one process watches a lab, and another takes over after it exits", () => {
  const other = readStat(process.ppid)!;
  announce(other);
  assert.deepEqual([isWatched(dir), claimWatch(dir)], [true, false]);
  releaseWatch(dir);
  assert.equal(claimWatch(dir), false, "a running watcher is not replaced");
  announce({ ...other, startTicks: "1" });
  assert.deepEqual([isWatched(dir), claimWatch(dir), claimWatch(dir)], [false, true, true]);
  assert.equal(isWatched(dir), false, "nobody else watches");
  releaseWatch(dir);
  writeFileSync(join(dir, "watcher.json"), "");
  assert.equal(claimWatch(dir), true, "the file was being written");
});
