import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { readStat } from "@flotilla/process/proc.ts";
import { claimWatch, isWatched, releaseWatch } from "./watcher.ts";

const folder = mkdtempSync(join(tmpdir(), "flotilla-watcher-"));
after(() => rmSync(folder, { recursive: true }));
const announce = (who: object) => writeFileSync(join(folder, "watcher.json"), JSON.stringify(who));

test("only one process watches a lab, and another takes over after it exits", () => {
  const other = readStat(process.ppid)!;
  announce(other);
  assert.deepEqual([isWatched(folder), claimWatch(folder)], [true, false]);
  releaseWatch(folder);
  assert.equal(claimWatch(folder), false, "nobody takes the place of a process that runs");
  announce({ ...other, start_ticks: "1" });
  assert.deepEqual([isWatched(folder), claimWatch(folder), claimWatch(folder)], [false, true, true]);
  assert.equal(isWatched(folder), false, "nobody else watches");
  releaseWatch(folder);
  writeFileSync(join(folder, "watcher.json"), "");
  assert.equal(claimWatch(folder), true, "the file was being written");
});
