import assert from "node:assert/strict";
import { test } from "node:test";
import { glob } from "../lib/repository.ts";
import { listRequirements } from "./requirements.ts";

const requiredAt = (directory: string) => [
  ...listRequirements(glob(`${directory}/**/*.test.ts`)).keys(),
];

test("pure workspaces need nothing on the host", () => {
  for (const directory of [
    "packages/raft",
    "packages/mvcc",
    "services/scheduler",
    "tests/architecture",
  ]) {
    assert.deepEqual(requiredAt(directory), [], directory);
  }
});

test("other tests only get what they use", () => {
  assert.deepEqual(requiredAt("services/kube-proxy"), ["network"]);
  assert.deepEqual(requiredAt("services/etcd"), ["kubectl", "etcd"]);
  assert.deepEqual(
    listRequirements(["tests/packaging/image/smoke.test.ts"]).has("baseImages"),
    false,
  );
  assert.ok(requiredAt("tests/e2e").includes("docker"));
});
