import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions } from "../definitions.ts";
import { scales } from "../kinds/core/workload/scale.ts";
import type { KubeObject } from "../types.ts";
import { trackManagedFields } from "./index.ts";
import { scaleWithManagers, writeScale } from "./scaled.ts";

const deployments = builtinDefinitions().find("apps", "v1", "deployments")!;

const created = (spec: object): KubeObject => {
  const object: KubeObject = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "d", uid: "u" },
    spec,
  };
  trackManagedFields(deployments, object, undefined, { manager: "creator", nowMs: 0 });
  return object;
};

/**
 * Scales the object through its subresource and returns the owners of replicas, each with its
 * timestamp if it has one.
 */
function scaled(object: KubeObject, replicas: number, manager = "scaler"): string[] {
  const before = scaleWithManagers(deployments, object);
  const expected = { ...structuredClone(before), spec: replicas === 0 ? {} : { replicas } };
  trackManagedFields(scales, expected, before, { manager, subresource: "scale", nowMs: 1000 });
  writeScale(deployments, object, expected);
  return (object.metadata.managedFields as any[])
    .filter(({ fieldsV1 }) => fieldsV1["f:spec"]?.["f:replicas"])
    .map((entry) =>
      [entry.manager, entry.apiVersion, entry.subresource, entry.time].filter(Boolean).join(" "),
    );
}

test("the manager that scales an object owns replicas, unless it scales to zero", () => {
  assert.deepEqual(scaled(created({ replicas: 1, paused: true }), 3), ["scaler apps/v1 scale"]);
  assert.deepEqual(scaled(created({ replicas: 1, paused: true }), 0), []);
});

test("unchanged replicas keep their owner, in a separate entry without a timestamp", () => {
  const object = created({ replicas: 3, paused: true });
  assert.deepEqual(scaled(object, 3), ["creator apps/v1"]);
  assert.equal((object.metadata.managedFields as any[]).length, 2);
});

test("unchanged replicas without an owner stay unowned", () => {
  const object = created({ paused: true });
  assert.deepEqual(scaled(object, 5), []);
  assert.equal((object as any).spec.replicas, 5);
});
