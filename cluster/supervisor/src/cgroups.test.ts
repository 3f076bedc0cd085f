// Requires: linux
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { cgroupProcesses, joinDaemons } from "./cgroups.ts";

test("a cgroup's processes are found in all hierarchies and descendants, omitting those that have exited", () => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-cgroups-"));
  const group = (path: string, pids: string) => {
    mkdirSync(join(root, path), { recursive: true });
    writeFileSync(join(root, path, "cgroup.procs"), pids);
  };
  group("cpu/ours", "");
  group("cpu/ours/pod/c", `${process.pid}\n999999999\n`);
  group("memory/ours", `${process.pid}\n`);
  group("memory/others", `${process.ppid}\n`);
  const found = cgroupProcesses("ours", root).map(({ pid }) => pid);
  rmSync(root, { recursive: true });
  assert.deepEqual(found, [process.pid]);
});

test("a node daemon joins its node's cgroup, with half the weight of the pods", () => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-cgroups-"));
  for (const controller of ["cpu", "memory"]) mkdirSync(join(root, controller));
  mkdirSync(join(root, "cpu/ours/daemons"), { recursive: true });
  writeFileSync(join(root, "cpu/ours/daemons/cpu.shares"), "1024");
  const read = (path: string) => readFileSync(join(root, path), "utf8");
  try {
    joinDaemons("ours", 999999999, root);
    assert.deepEqual(
      [read("cpu/ours/daemons/cgroup.procs"), read("memory/ours/daemons/cgroup.procs")],
      ["999999999", "999999999"],
    );
    assert.equal(read("cpu/ours/daemons/cpu.shares"), "512");
  } finally {
    rmSync(root, { recursive: true });
  }
});
