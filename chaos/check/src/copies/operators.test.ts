import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "@flotilla/api";
import { findOperatorWork } from "./operators.ts";

const createResource = (kind: string, status: string) => ({
  kind,
  metadata: { name: "db", uid: kind },
  status: { conditions: [{ type: "Ready", status }] },
});
const createPod = (kind: string, phase = "Running"): Pod => ({
  metadata: {
    name: "db-1",
    ownerReferences: [{ apiVersion: "a/v1", kind, name: "db", uid: kind, controller: true }],
  },
  spec: { containers: [] },
  status: { phase },
});

test("an operator is at work until the resource that owns its pods is ready", () => {
  const pods = [createPod("Cluster")];
  assert.equal(
    findOperatorWork([createResource("Cluster", "False")], pods, []),
    "the Cluster db isn't ready",
  );
  const resources = [createResource("Cluster", "True"), createResource("Issuer", "False")];
  assert.equal(findOperatorWork(resources, pods, []), undefined);
});

test("and while one of its Jobs runs", () => {
  assert.equal(findOperatorWork([], [createPod("Job")], []), "db-1 is still running");
  assert.equal(findOperatorWork([], [createPod("Job", "Succeeded")], []), undefined);
});
