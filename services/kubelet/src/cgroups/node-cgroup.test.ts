import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { readNodeLimits } from "./node-cgroup.ts";

function limitsIn(files: Record<string, string>) {
  const root = mkdtempSync(join(tmpdir(), "kubelet-cgroup-"));
  try {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), `${text}\n`);
    }
    return readNodeLimits("/node", root);
  } finally {
    rmSync(root, { recursive: true });
  }
}

test("a node's limits are read from cgroup v1 and v2", () => {
  const limited = { cpus: 0.5, memoryBytes: 4096 };
  assert.deepEqual(
    limitsIn({ "node/cpu.max": "50000 100000", "node/memory.max": "4096" }),
    limited,
  );
  const period = { "cpu/node/cpu.cfs_period_us": "100000" };
  assert.deepEqual(
    limitsIn({
      ...period,
      "cpu/node/cpu.cfs_quota_us": "50000",
      "memory/node/memory.limit_in_bytes": "4096",
    }),
    limited,
  );

  const unlimited = { cpus: undefined, memoryBytes: undefined };
  assert.deepEqual(limitsIn({ "node/cpu.max": "max 100000", "node/memory.max": "max" }), unlimited);
  assert.deepEqual(limitsIn({ ...period, "cpu/node/cpu.cfs_quota_us": "-1" }), unlimited);
});
