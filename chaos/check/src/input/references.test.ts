import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ClusterRoles,
  CustomResourceDefinitions,
  type KubeObject,
  PriorityClasses,
  resourceType,
} from "@flotilla/api";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import type { ServedKind } from "@flotilla/client/rest/discovery.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { listImages, readPrerequisites } from "./references.ts";

const OBJECTS = [
  {
    kind: "Pod",
    metadata: { name: "web" },
    spec: {
      priorityClassName: "high",
      runtimeClassName: "missing",
      initContainers: [{ image: "localhost:5001/init:1" }],
      containers: [{ image: "web:1" }, { image: "web:1" }],
      volumes: [{ image: { reference: "data:1" } }],
    },
  },
  { apiVersion: "example.com/v1", kind: "Database", metadata: {}, spec: { image: "db:1" } },
  { kind: "ConfigMap", metadata: {}, data: { image: "<svg />" } },
  { kind: "RoleBinding", metadata: {}, roleRef: { kind: "ClusterRole", name: "theirs" } },
  { kind: "RoleBinding", metadata: {}, roleRef: { kind: "ClusterRole", name: "own" } },
  { kind: "ClusterRole", metadata: { name: "own" } },
] as object as KubeObject[];

test("images are found in containers, volumes and custom resources", () => {
  assert.deepEqual(listImages(OBJECTS), ["localhost:5001/init:1", "web:1", "db:1", "data:1"]);
});

test("only the cluster-scoped objects that the application refers to and lacks are read", async () => {
  const api = new FakeApiClient(new FakeClock());
  for (const name of ["high", "low"]) api.seed(PriorityClasses, { metadata: { name }, value: 1 });
  for (const name of ["own", "theirs"]) api.seed(ClusterRoles, { metadata: { name } });
  api.seed(CustomResourceDefinitions, { metadata: { name: "databases.example.com" } } as never);
  const kinds = [resourceType("example.com", "v1", "databases", "Database")] as ServedKind[];

  const found = await readPrerequisites(api, kinds, OBJECTS);
  assert.deepEqual(
    found.map(({ kind, metadata }) => `${kind} ${metadata.name} ${metadata.uid}`),
    [
      "CustomResourceDefinition databases.example.com undefined",
      "ClusterRole theirs undefined",
      "PriorityClass high undefined",
    ],
  );
});
