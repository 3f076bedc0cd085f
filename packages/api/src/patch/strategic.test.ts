import assert from "node:assert/strict";
import { test } from "node:test";
import { getStruct } from "../schema/schema.ts";
import { applyStrategicPatch } from "./strategic.ts";

test("$retainKeys allows nulls for the members that it drops, as kubectl sends them", () => {
  const live = { type: "RollingUpdate", rollingUpdate: { maxSurge: 1 } };
  const patch = { $retainKeys: ["type"], rollingUpdate: null, type: "Recreate" };
  assert.deepEqual(applyStrategicPatch(getStruct("apps/v1.DeploymentStrategy"), live, patch), {
    type: "Recreate",
  });
});

test("very long lists are merged in less than quadratic time", { timeout: 20_000 }, () => {
  const names = Array.from({ length: 100_000 }, (_, index) => `n${index}`);
  const live = { finalizers: ["a"], ownerReferences: [{ uid: "a" }] };
  const patch = { finalizers: names, ownerReferences: names.map((uid) => ({ uid })) };
  const merged = applyStrategicPatch(getStruct("meta/v1.ObjectMeta"), live, patch);
  assert.deepEqual(merged, {
    finalizers: [...names, "a"],
    ownerReferences: [...patch.ownerReferences, { uid: "a" }],
  });
});
