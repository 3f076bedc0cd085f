import assert from "node:assert/strict";
import { test } from "node:test";
import { filledPod } from "../testing/fixture.ts";
import { extendedResourceToleration } from "./extended-resource-toleration.ts";

test("a pod that requests an extended resource tolerates its taint", async () => {
  const containers = [{ name: "c", resources: { requests: { cpu: "1", "gpu.io/x": "1" } } }];
  const { tolerations } = await filledPod(extendedResourceToleration(), { containers });
  assert.deepEqual(tolerations, [{ key: "gpu.io/x", operator: "Exists" }]);
});
