import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject, Stored } from "@flotilla/api";
import { asStored } from "@flotilla/client/fake/index.ts";
import type { Cluster, OverridePolicy, Overriders } from "@flotilla/federation-api";
import { overrideImage } from "./image.ts";
import { withoutServerFields } from "./manifest.ts";
import { withOverrides } from "./overrides.ts";

test("one component of an image reference is overridden", () => {
  const cases: [string, Parameters<typeof overrideImage>[1], string][] = [
    [
      "nginx",
      { component: "Registry", operator: "add", value: "example.com" },
      "example.com/nginx",
    ],
    [
      "example.com/a/nginx:1",
      { component: "Registry", operator: "replace", value: "localhost:5000" },
      "localhost:5000/a/nginx:1",
    ],
    ["example.com/a/nginx:1", { component: "Registry", operator: "remove" }, "a/nginx:1"],
    [
      "localhost:5000/nginx:1",
      { component: "Repository", operator: "replace", value: "b/web" },
      "localhost:5000/b/web:1",
    ],
    ["nginx", { component: "Tag", operator: "replace", value: "2" }, "nginx:2"],
    ["nginx:1", { component: "Tag", operator: "add", value: "-alpine" }, "nginx:1-alpine"],
    ["nginx:1", { component: "Tag", operator: "remove" }, "nginx"],
    [
      "localhost:5000/nginx",
      { component: "Tag", operator: "add", value: "1" },
      "localhost:5000/nginx:1",
    ],
    ["nginx:1", { component: "Tag", operator: "replace", value: "sha256:ab" }, "nginx@sha256:ab"],
    ["nginx@sha256:ab", { component: "Tag", operator: "replace", value: "2" }, "nginx:2"],
  ];

  for (const [image, change, expected] of cases) {
    assert.equal(overrideImage(image, change), expected, `${image} ${JSON.stringify(change)}`);
  }
});

const madrid: Stored<Cluster> = asStored<Cluster>({
  metadata: { name: "madrid" },
  spec: { syncMode: "Push" },
});
const web = (): KubeObject => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", namespace: "d", labels: { app: "web" } },
  spec: {
    replicas: 2,
    template: { spec: { containers: [{ name: "c", image: "web:1", args: ["--a"] }] } },
  },
});
const override = (
  name: string,
  overriders: Overriders,
  clusterNames = ["madrid"],
  namespace: string | undefined = "d",
): Stored<OverridePolicy> =>
  asStored<OverridePolicy>({
    metadata: { name, ...(namespace ? { namespace } : {}) },
    spec: { overrideRules: [{ targetCluster: { clusterNames }, overriders }] },
  });

test("override policies customize an object per cluster", () => {
  const changed: any = withOverrides(
    web(),
    [
      override("b", { plaintext: [{ path: "/spec/replicas", operator: "replace", value: 5 }] }),
      override("c", {
        imageOverrider: [{ component: "Registry", operator: "add", value: "example.com" }],
        argsOverrider: [{ containerName: "c", operator: "add", value: ["--b"] }],
        labelsOverrider: [{ operator: "add", value: { city: "madrid" } }],
      }),
      override(
        "global",
        { plaintext: [{ path: "/spec/replicas", operator: "replace", value: 9 }] },
        ["madrid"],
        "",
      ),
      override(
        "elsewhere",
        { plaintext: [{ path: "/spec/replicas", operator: "replace", value: 7 }] },
        ["berlin"],
      ),
      override(
        "other",
        { plaintext: [{ path: "/spec/replicas", operator: "replace", value: 7 }] },
        ["madrid"],
        "e",
      ),
    ],
    madrid,
  );

  assert.equal(changed.spec.replicas, 5, "the policy of the namespace has the last word");
  assert.deepEqual(changed.spec.template.spec.containers, [
    { name: "c", image: "example.com/web:1", args: ["--a", "--b"] },
  ]);
  assert.deepEqual(changed.metadata.labels, { app: "web", city: "madrid" });

  assert.throws(() =>
    withOverrides(
      web(),
      [override("x", { plaintext: [{ path: "/no/such", operator: "remove" }] })],
      madrid,
    ),
  );
});

test("server-populated fields are not propagated", () => {
  const service: KubeObject = {
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      name: "web",
      namespace: "d",
      uid: "1",
      resourceVersion: "3",
      annotations: { "kubectl.kubernetes.io/last-applied-configuration": "{}", a: "b" },
    },
    spec: { clusterIP: "10.96.0.7", clusterIPs: ["10.96.0.7"], ports: [{ port: 80 }] },
    status: { loadBalancer: {} },
  };
  assert.deepEqual(withoutServerFields(service), {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "web", namespace: "d", annotations: { a: "b" } },
    spec: { ports: [{ port: 80 }] },
  });
});

test("an override can't change which object is written", () => {
  for (const path of [
    "/apiVersion",
    "/kind",
    "/metadata/name",
    "/metadata/namespace",
    "/metadata",
  ]) {
    for (const operator of ["replace", "remove"] as const) {
      const policy = override("x", { plaintext: [{ path, operator, value: "other" }] });
      assert.throws(
        () => withOverrides(web(), [policy], madrid),
        /must not change/,
        `${operator} ${path}`,
      );
    }
  }
  const predicate = { path: "/metadata/namespace" };
  const policy = override("x", {
    imageOverrider: [
      { predicate, component: "Repository", operator: "replace", value: "kube-system" },
    ],
  });
  assert.throws(() => withOverrides(web(), [policy], madrid), /must not change/);
});

test("an image override only follows the object's own fields", () => {
  const change = (path: string) =>
    withOverrides(
      web(),
      [
        override("x", {
          imageOverrider: [
            { predicate: { path }, component: "Tag", operator: "replace", value: "2" },
          ],
        }),
      ],
      madrid,
    );
  assert.match(JSON.stringify(change("/spec/template/spec/containers/0/image")), /"web:2"/);
  for (const path of ["/__proto__/polluted", "/constructor/name", "/spec/replicas"]) {
    assert.throws(() => change(path), /no image at/);
  }
});

test("overrides don't modify the cached policy", () => {
  const policy = override("x", {
    plaintext: [
      { path: "/spec/list", operator: "add", value: [] },
      { path: "/spec/list/-", operator: "add", value: 1 },
    ],
  });
  const before = structuredClone(policy);
  withOverrides(web(), [policy], madrid);
  assert.deepEqual(policy, before);
});

test("overrides whose cost grows quadratically are rejected", () => {
  const append = { component: "Repository", operator: "add", value: "x".repeat(100) } as const;
  const policy = override("x", { imageOverrider: Array.from({ length: 1000 }, () => append) });
  assert.throws(() => withOverrides(web(), [policy], madrid), /too expensive/);
});
