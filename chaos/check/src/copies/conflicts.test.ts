import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "@flotilla/api";
import { findCopyProblem } from "./conflicts.ts";

const create = (kind: string, fields: object = {}) =>
  ({ kind, metadata: { name: "x" }, ...fields }) as KubeObject;
const withPods = (spec: object) =>
  create("Deployment", {
    metadata: { name: "x", namespace: "shop" },
    spec: { template: { spec } },
  });
const mount = ({ readOnly }: { readOnly: boolean }) =>
  withPods({
    volumes: [{ name: "data", hostPath: { path: "/data" } }],
    containers: [{ volumeMounts: [{ name: "data", readOnly }] }],
  });

test("shared storage, cluster-scoped objects and host ports rule out parallel copies", () => {
  const find = (...objects: KubeObject[]) => findCopyProblem(objects) ?? "";
  assert.equal(find(mount({ readOnly: true }), create("Namespace")), "");
  assert.match(find(mount({ readOnly: false })), /share the storage/);
  assert.match(find(create("ClusterRole")), /cluster-scoped/);
  assert.match(
    find(withPods({ containers: [{ ports: [{ hostPort: 80 }] }] })),
    /ports of the nodes/,
  );
});
