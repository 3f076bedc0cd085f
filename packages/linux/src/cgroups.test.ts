// Requires: linux
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { NO_LIMITS, openCgroups, settings } from "./cgroups.ts";

test("limits become values of cgroup files, and a limit of zero isn't set", () => {
  const r = (part: object) => ({ ...NO_LIMITS, ...part });
  for (const [v2, part, files] of [
    [false, {}, []],
    [false, { cpuShares: 1 }, [["cpu.shares", "2"]]],
    [false, { cpuQuota: 5000 }, [["cpu.cfs_period_us", "100000"], ["cpu.cfs_quota_us", "5000"]]], // biome-ignore format: a table
    [false, { memoryLimitInBytes: 9 }, [["memory.limit_in_bytes", "9"], ["memory.memsw.limit_in_bytes", "9"]]], // biome-ignore format: a table
    [true, { cpuShares: 1024 }, [["cpu.weight", "39"]]],
    [true, { cpuQuota: -1, cpuPeriod: 7 }, [["cpu.max", "max 7"]]],
    [true, { memoryLimitInBytes: 9 }, [["memory.max", "9"], ["memory.swap.max", "0"]]], // biome-ignore format: a table
  ] as const) {
    assert.deepEqual(settings(v2, r(part)), files);
  }
});

test("containers get limits in a v2 cgroup that another process created without enabling controllers", () => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-cgroups-"));
  writeFileSync(join(root, "cgroup.controllers"), "cpu memory");
  writeFileSync(join(root, "cgroup.subtree_control"), "cpu io memory");
  mkdirSync(join(root, "cluster"));
  const enabled = (dir: string) => readFileSync(join(root, dir, "cgroup.subtree_control"), "utf8");
  try {
    assert.equal(openCgroups("cluster", root).problem, undefined);
    assert.equal(enabled("cluster"), "+cpu +memory");
    assert.equal(enabled(""), "cpu io memory");
  } finally {
    rmSync(root, { recursive: true });
  }
});
