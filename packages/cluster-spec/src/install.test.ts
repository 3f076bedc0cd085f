import assert from "node:assert/strict";
import { test } from "node:test";
import { componentEnv, largeClusterEnv, nodeCommand } from "./install.ts";

test("the heap limits of the control plane grow with the cluster, and no flag overrides them", () => {
  const install = { node: "node", dist: "/dist", path: "" };
  const limitWith = (nodes: number) =>
    ({ ...componentEnv(install, "kube-scheduler"), ...largeClusterEnv("kube-scheduler", nodes) })
      .NODE_OPTIONS;
  assert.deepEqual(
    [6, 101, 5000].map(limitWith),
    [
      [4, 256],
      [16, 512],
      [64, 2048],
    ].map(([young, old]) => `--max-semi-space-size=${young} --max-old-space-size=${old}`),
  );
  assert.ok(!nodeCommand(install, "kube-scheduler").some((arg) => arg.startsWith("--max-")));
  assert.equal(largeClusterEnv("cloud-controller-manager", 5000), undefined);
});
