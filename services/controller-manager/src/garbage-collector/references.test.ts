import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  ConfigMaps,
  CustomResourceDefinitions,
  Events,
  HorizontalPodAutoscalers,
  type KubeObject,
  type OwnerReference,
  PersistentVolumes,
  type ResourceType,
  Secrets,
} from "@flotilla/api";
import type { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { controllerRef } from "@flotilla/controller";
import { startControllers } from "../testing/controllers.ts";
import { startGarbageCollector } from "./controller.ts";

const Widgets: ResourceType<KubeObject> = {
  group: "example.com",
  version: "v1",
  resource: "widgets",
  kind: "Widget",
  namespaced: true,
};
const widgetDefinition = {
  metadata: { name: "widgets.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { plural: "widgets", kind: "Widget" },
    versions: [{ name: "v1", served: true, storage: true }],
  },
  status: { conditions: [{ type: "Established", status: "True" }] },
};

/** @param prepare called before the collector lists the first objects */
function setup(prepare: (api: FakeApiClient) => void = () => {}) {
  const c = startControllers([
    (context) => prepare(context.client as FakeApiClient),
    startGarbageCollector,
  ]);

  // The real server has no path to a namespaced object without its namespace.
  c.api.react("get", "*", ({ resource, namespace }) => {
    if (namespace === undefined && !["persistentvolumes", "nodes"].includes(resource)) {
      throw apiError("NotFound", "no such path");
    }
  });

  const seed = (
    type: ResourceType<any>,
    name: string,
    namespace: string | undefined,
    ...ownerReferences: OwnerReference[]
  ): KubeObject => c.api.seed<any>(type, { metadata: { name, namespace, ownerReferences } })[0]!;
  const left = (type: ResourceType<any> = ConfigMaps) =>
    c.api
      .all<KubeObject>(type)
      .map(({ metadata }) => metadata.name)
      .join(" ");
  const warnings = () =>
    c.api
      .all(Events)
      .map(({ reason, message, involvedObject: { name } }) => `${name}: ${reason}: ${message}`);

  return { ...c, seed, left, warnings };
}

for (const when of ["before", "after"] as const) {
  test(`an owner in another namespace or under another name counts as absent, also if it appears ${when} its dependents`, async () => {
    const c = setup();
    if (when === "after") await c.run();
    const far = c.seed(Secrets, "owner", "b");
    const near = c.seed(Secrets, "owner", "a");
    if (when === "before") await c.run();
    c.seed(ConfigMaps, "kept", "a", controllerRef(Secrets, near));
    c.seed(ConfigMaps, "far", "a", controllerRef(Secrets, far));
    c.seed(ConfigMaps, "misnamed", "a", { ...controllerRef(Secrets, near), name: "other" });
    c.seed(ConfigMaps, "both", "a", controllerRef(Secrets, far), {
      ...controllerRef(Secrets, near),
      controller: false,
    });
    await c.run();
    assert.equal(c.left(), "kept both");
    assert.deepEqual(
      c.api.all(ConfigMaps)[1]!.metadata.ownerReferences?.map(({ uid }) => uid),
      [near.metadata.uid],
    );
    const warning = `OwnerRefInvalidNamespace: ownerRef [v1/Secret, namespace: a, name: owner, uid: ${far.metadata.uid}] does not exist in namespace "a"`;
    assert.deepEqual(c.warnings().sort(), [`both: ${warning}`, `far: ${warning}`]);
    c.stop.abort();
  });
}

test("a cluster-scoped object with a namespaced owner is never collected, whatever happens to the owner", async () => {
  const c = setup();
  const owner = c.seed(ConfigMaps, "owner", "a");
  c.seed(PersistentVolumes, "volume", undefined, controllerRef(ConfigMaps, owner));
  await c.run();
  assert.equal(c.left(PersistentVolumes), "volume");
  assert.match(
    c.warnings()[0]!,
    /^volume: OwnerRefInvalidNamespace: .* does not exist in namespace ""$/,
  );
  await c.api.delete(ConfigMaps, "owner", { namespace: "a", propagationPolicy: "Foreground" });
  await c.run(5_000);
  assert.equal(c.left(), "", "the volume doesn't block its deletion");
  assert.equal(c.left(PersistentVolumes), "volume");
  c.stop.abort();
});

test("an owner that is deleted with the policy Orphan waits until all kinds have been listed", async () => {
  let isReady = false;
  const c = setup((api) => {
    api.react("list", "configmaps", () => {
      if (!isReady) throw apiError("ServiceUnavailable", "not now");
    });
  });
  const owner = c.seed(Secrets, "owner", "a");
  c.seed(ConfigMaps, "dependent", "a", controllerRef(Secrets, owner));
  await c.api.delete(Secrets, "owner", { namespace: "a", propagationPolicy: "Orphan" });
  await c.run(5_000);
  isReady = true;
  await c.run(5_000);
  assert.equal(c.left(Secrets), "");
  assert.equal(c.left(), "dependent");
  c.stop.abort();
});

test("a kind that can't be listed doesn't block the collector forever", async () => {
  const c = setup((api) => {
    api.react("list", "configmaps", () => {
      throw apiError("InternalError", "a value can't be decrypted");
    });
  });
  c.seed(PersistentVolumes, "late", undefined, {
    apiVersion: "v1",
    kind: "Node",
    name: "gone",
    uid: "gone",
  });
  await c.run(20_000);
  assert.equal(c.left(PersistentVolumes), "late");
  await c.run(20_000);
  assert.equal(c.left(PersistentVolumes), "");
  c.stop.abort();
});

test("an orphaned custom resource stays, even if it changes while it is released", async () => {
  const c = setup();
  c.api.seed<any>(CustomResourceDefinitions, widgetDefinition);
  const owner = c.seed(Secrets, "owner", "a");
  c.seed(Widgets, "widget", "a", controllerRef(Secrets, owner));
  await c.run();
  const restore = c.api.react("patch", "widgets", () => {
    restore();
    throw apiError("Conflict", "the object has been modified");
  });
  await c.api.delete(Secrets, "owner", { namespace: "a", propagationPolicy: "Orphan" });
  await c.run(5_000);
  assert.equal(c.left(Secrets), "");
  assert.equal(c.left(Widgets), "widget");
  c.stop.abort();
});

test("nothing is deleted because a server doesn't serve the owner's kind yet", async () => {
  const c = setup();
  c.api.seed<any>(CustomResourceDefinitions, widgetDefinition);
  await c.run();
  const restore = c.api.react("get", "widgets", () => {
    throw apiError("NotFound", "the server could not find the requested resource", {});
  });
  c.seed(ConfigMaps, "dependent", "a", {
    apiVersion: "example.com/v1",
    kind: "Widget",
    name: "w",
    uid: "unseen",
  });
  await c.run(5_000);
  assert.equal(c.left(), "dependent");
  restore();
  await c.run(5_000);
  assert.equal(c.left(), "", "now the server says that there is no such owner");
  c.stop.abort();
});

test("dependents are collected when their custom owners are deleted together with the CRD", async () => {
  const c = setup();
  c.api.seed<any>(CustomResourceDefinitions, widgetDefinition);
  const owner = c.seed(Widgets, "w", "a");
  c.seed(ConfigMaps, "dependent", "a", controllerRef(Widgets, owner));
  await c.run();
  // The collector's requests fail until the CRD has been deleted.
  const restore = c.api.react("get", "*", () => {
    throw apiError("ServiceUnavailable", "not now");
  });
  await c.api.delete(Widgets, "w", { namespace: "a" });
  await c.run();
  await c.api.delete(CustomResourceDefinitions, "widgets.example.com");
  await c.run();
  restore();
  await c.run(5_000);
  assert.equal(c.left(), "");
  c.stop.abort();
});

test("an owner can be named by any version of its kind", async () => {
  const c = setup();
  const owner = c.seed(HorizontalPodAutoscalers, "h", "a");
  const ref = { ...controllerRef(HorizontalPodAutoscalers, owner), apiVersion: "autoscaling/v1" };
  c.seed(ConfigMaps, "kept", "a", ref);
  c.seed(ConfigMaps, "garbage", "a", { ...ref, uid: "earlier" });
  await c.run();
  assert.equal(c.left(), "kept");
  c.stop.abort();
});
