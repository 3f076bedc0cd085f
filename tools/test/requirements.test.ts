import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { createRequire } from "node:module";
import { test } from "node:test";
import { ROOT } from "./run.ts";

const { needsOf } = createRequire(import.meta.url)("../../tools/test-needs.mjs");
const needsAt = (directory: string): string[] => needsOf(globSync(`${directory}/**/*.test.ts`, { cwd: ROOT }));

test("pure workspaces need nothing on the host", () => {
  for (const directory of ["packages/raft", "packages/mvcc", "services/scheduler", "tests/architecture"]) {
    assert.deepEqual(needsAt(directory), [], directory);
  }
});

test("other tests only get what they use", () => {
  assert.deepEqual(needsAt("services/kube-proxy"), ["network"]);
  assert.deepEqual(needsAt("services/etcd"), ["kubectl", "etcd"]);
  assert.deepEqual(needsOf(["tests/packaging/image/smoke.test.ts"]).includes("baseImages"), false);
  assert.ok(needsAt("tests/e2e").includes("docker"));
});
