// Requires: linux
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { systemClock } from "@flotilla/process";
import { listChildren, readStat, signal } from "@flotilla/process/proc.ts";
import { isPaused } from "@flotilla/supervisor";
import { until } from "@flotilla/testing";
import { Freezer } from "./freezer.ts";

test("parents stop first, and another agent resumes all but those that were stopped before", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-freezer-"));
  const { pid = 0 } = spawn("sh", ["-c", "sleep 999 & sleep 999 & wait"], { stdio: "ignore" });
  await until(() => listChildren(pid).length === 2);
  const all = [...listChildren(pid), pid]
    .map((each) => readStat(each))
    .filter((stat) => stat !== undefined);
  t.after(() => {
    for (const id of all) signal(id, "SIGKILL");
    rmSync(dir, { recursive: true });
  });
  signal(all[0], "SIGSTOP");
  await until(() => all.some(isPaused));
  const freezer = () => new Freezer(join(dir, "record"), { clock: systemClock, log: silentLogger });

  const stopped = await freezer().freeze(() => all);
  assert.deepEqual(stopped, [all[2], all[1]]);
  assert.deepEqual(all.map(isPaused), [true, true, true]);

  await freezer().thaw();
  assert.deepEqual(all.map(isPaused), [true, false, false]);
});
