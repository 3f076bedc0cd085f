import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "@flotilla/api";
import { findCopyProblem, findHazard } from "./hazards.ts";

const create = (kind: string, fields: object = {}) =>
  ({ kind, metadata: { name: "x" }, ...fields }) as KubeObject;
const withPods = (spec: object) =>
  create("Deployment", {
    metadata: { name: "x", namespace: "shop" },
    spec: { template: { spec } },
  });
const mount = (readOnly: boolean) =>
  withPods({
    volumes: [{ name: "data", hostPath: { path: "/data" } }],
    containers: [{ volumeMounts: [{ name: "data", readOnly }] }],
  });
const grant = (...verbs: string[]) => [
  create("ClusterRole", { rules: [{ verbs }] }),
  create("ClusterRoleBinding", { roleRef: { name: "x" } }),
];

test("whatever reaches beyond a namespace is a hazard", () => {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const hazards: [KubeObject[], RegExp][] = [
    [[mount(true)], /overwrite data/],
    [[create("PersistentVolume")], /overwrite data/],
    [[withPods({ containers: [{ securityContext: { privileged: true } }] })], /the nodes/],
    [[create("MutatingWebhookConfiguration")], /intercept/],
    [[create("StorageClass", { metadata: { annotations } })], /default/],
    [grant("get", "delete"), /other namespaces/],
    [[create("ClusterRoleBinding", { roleRef: { name: "cluster-admin" } })], /other namespaces/],
  ];
  for (const [objects, harm] of hazards) assert.match(findHazard(objects, undefined) ?? "", harm);

  const harmless = [...grant("get", "watch"), withPods({ containers: [{}] })];
  assert.equal(findHazard(harmless, "spare"), undefined);
});

test("a claim is a hazard if it could bind a volume that exists", () => {
  const claim = [create("PersistentVolumeClaim")];
  assert.equal(findHazard(claim, undefined), undefined);
  assert.match(findHazard(claim, "spare") ?? "", /take the PersistentVolume spare/);
});

test("shared storage, cluster-scoped objects and host ports rule out parallel copies", () => {
  const find = (...objects: KubeObject[]) => findCopyProblem(objects) ?? "";
  assert.equal(find(mount(true), create("Namespace")), "");
  assert.match(find(mount(false)), /share the storage/);
  assert.match(find(create("ClusterRole")), /cluster-scoped/);
  assert.match(
    find(withPods({ containers: [{ ports: [{ hostPort: 80 }] }] })),
    /ports of the nodes/,
  );
});
