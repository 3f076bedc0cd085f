// Requires: linux
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { CGROUP_PREFIX, removeLeakedCgroups } from "./leaked-cgroups.ts";

test("the next test removes the cgroups of one that was killed, and no others", (t) => {
  const root = mkdtempSync(join(tmpdir(), "left-cgroups-"));
  t.after(() => rmSync(root, { recursive: true }));
  const { pid: exitedPid } = spawnSync("true");
  const leaked = `cpu/${CGROUP_PREFIX}${exitedPid}`;
  const mine = `cpu/${CGROUP_PREFIX}${process.pid}`;
  const other = `cpu/flotilla-${exitedPid}`;
  for (const group of [leaked, `memory/${CGROUP_PREFIX}copy-${exitedPid}`, mine, other]) {
    mkdirSync(join(root, group, "pod/container"), { recursive: true });
  }
  removeLeakedCgroups(root);
  assert.deepEqual(
    [leaked, `memory/${CGROUP_PREFIX}copy-${exitedPid}`, mine, other].map((group) =>
      existsSync(join(root, group)),
    ),
    [false, false, true, true],
  );
});
