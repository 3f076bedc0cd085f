import assert from "node:assert/strict";
import { test } from "node:test";
import { beforeDelete } from "../../../lifecycle.ts";
import { context, getDefinition, make, type Tree } from "../../testing/causes.ts";

const nowMs = Date.parse("2026-01-01T00:01:00Z");

/** Deletes a pod with this metadata and returns the outcome. */
function deleted(metadata: Tree, gracePeriodSeconds?: number, spec: Tree = { nodeName: "n" }) {
  const pod = make("Pod", { metadata, spec: { containers: [{ name: "c", image: "i" }], ...spec } });
  const { action, object } = beforeDelete(
    getDefinition("Pod"),
    pod,
    gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds },
    {
      ...context,
      nowMs,
    },
  );
  return [action, object.metadata.deletionTimestamp, object.metadata.deletionGracePeriodSeconds];
}

test("a pod's final state has a deletionTimestamp, even if it is deleted immediately", () => {
  assert.deepEqual(deleted({}, undefined, {}), ["remove", "2026-01-01T00:01:00Z", 0]);
  assert.deepEqual(deleted({}, 0), ["remove", "2026-01-01T00:01:00Z", 0]);
  const before = { deletionTimestamp: "2026-01-01T00:01:20Z", deletionGracePeriodSeconds: 30 };
  assert.deepEqual(deleted(before, 0), ["remove", "2026-01-01T00:01:00Z", 0]);
});

test("a shorter grace period counts from the first deletion, but never ends in the past", () => {
  assert.deepEqual(deleted({}), ["mark", "2026-01-01T00:01:30Z", 30]);
  const before = { deletionTimestamp: "2026-01-01T00:01:20Z", deletionGracePeriodSeconds: 30 };
  assert.deepEqual(deleted(before, 15), ["mark", "2026-01-01T00:01:05Z", 15]);
  assert.deepEqual(deleted(before, 5), ["mark", "2026-01-01T00:01:00Z", 1]);
  assert.deepEqual(deleted(before, 60), ["none", "2026-01-01T00:01:20Z", 30]);
});
