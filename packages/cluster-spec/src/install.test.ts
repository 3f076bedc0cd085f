import assert from "node:assert/strict";
import { test } from "node:test";
import { componentEnv, largeClusterEnv, nodeCommand } from "./install.ts";

test("the heap limits of the control plane grow with the cluster, and no flag overrides them", () => {
  const install = { node: "node", dist: "/dist", path: "" };
  const limitWith = (nodes: number) =>
    ({ ...componentEnv(install, "kube-scheduler"), ...largeClusterEnv("kube-scheduler", nodes) }).NODE_OPTIONS;
  assert.deepEqual(
    [6, 101, 5000].map(limitWith),
    [256, 512, 2048].map((mb) => `--max-old-space-size=${mb}`),
  );
  assert.ok(!nodeCommand(install, "kube-scheduler").some((arg) => arg.startsWith("--max-old-space-size")));
  assert.equal(largeClusterEnv("cloud-controller-manager", 5000), undefined);
});
