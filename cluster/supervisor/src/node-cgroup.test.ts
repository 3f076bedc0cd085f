// Requires: linux
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { limitNodeCgroup } from "./node-cgroup.ts";

test("with cgroup v2, a node's limits are set and removed, and its parents enable the controllers", (t) => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-cgroups-"));
  t.after(() => rmSync(root, { recursive: true }));
  const files = ["cpu.max", "memory.max", "memory.swap.max"].map((file) =>
    join(root, "cluster/node-a", file),
  );
  mkdirSync(join(root, "cluster/node-a"), { recursive: true });
  for (const file of [join(root, "cgroup.controllers"), ...files]) writeFileSync(file, "");
  const values = () => files.map((file) => readFileSync(file, "utf8"));

  limitNodeCgroup("cluster/node-a", { cpuMillicores: 1500, memoryBytes: 2 ** 30 }, root);
  assert.deepEqual(values(), ["150000 100000", "1073741824", "0"]);
  assert.equal(readFileSync(join(root, "cluster/cgroup.subtree_control"), "utf8"), "+cpu +memory");
  limitNodeCgroup("cluster/node-a", { cpuMillicores: undefined, memoryBytes: undefined }, root);
  assert.deepEqual(values(), ["max 100000", "max", "max"]);
});

test("without cgroups, a limit is an error, and no limit isn't", () => {
  limitNodeCgroup(
    "cluster/node-a",
    { cpuMillicores: undefined, memoryBytes: undefined },
    "/nonexistent",
  );
  assert.throws(
    () =>
      limitNodeCgroup(
        "cluster/node-a",
        { cpuMillicores: 1000, memoryBytes: undefined },
        "/nonexistent",
      ),
    /can't be limited/,
  );
});
