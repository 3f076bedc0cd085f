import assert from "node:assert/strict";
import { test } from "node:test";
import {
  APIServices,
  ConfigMaps,
  CustomResourceDefinitions,
  Deployments,
  type KubeObject,
  Pods,
  ReplicaSets,
  type ResourceType,
} from "@flotilla/api";
import type { Informer } from "@flotilla/client";
import { controllerRef } from "@flotilla/controller";
import { startControllers } from "../testing/controllers.ts";
import { startGarbageCollector } from "./controller.ts";

async function tree(start = startGarbageCollector) {
  const c = startControllers([start]);
  const labels = { app: "d" };
  const podSpec = { containers: [{ name: "c", image: "i" }] };
  const workload = {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: podSpec },
  };
  const specs = new Map<ResourceType<any>, object>([
    [Deployments, workload],
    [ReplicaSets, workload],
    [Pods, podSpec],
  ]);

  const seed = (type: ResourceType<any>, name: string, ownerReferences: object[] = []) => {
    const spec = specs.get(type);
    return c.api.seed<any>(type, {
      metadata: { name, namespace: "default", ownerReferences },
      ...(spec ? { spec } : {}),
    })[0]!;
  };

  const deployment = seed(Deployments, "d");
  const set = seed(ReplicaSets, "rs", [controllerRef(Deployments, deployment)]);
  const pod = seed(Pods, "p", [controllerRef(ReplicaSets, set)]);
  const shared = seed(ConfigMaps, "shared", [
    controllerRef(ReplicaSets, set),
    { ...controllerRef(Deployments, deployment), controller: false },
  ]);
  await c.run();

  const left = () =>
    [Deployments, ReplicaSets, Pods, ConfigMaps]
      .flatMap((t) => c.api.all<any>(t).map((o: KubeObject) => o.metadata.name))
      .join(" ");

  const remove = async (
    type: ResourceType<any>,
    name: string,
    propagationPolicy: "Foreground" | "Background" | "Orphan",
  ) => {
    await c.api.delete(type, name, { namespace: "default", propagationPolicy });
    await c.run();
  };

  return { ...c, left, remove, set, pod, shared };
}

test("background: the owner is deleted immediately, then all its dependents", async () => {
  const c = await tree();
  assert.equal(c.left(), "d rs p shared");
  await c.remove(Deployments, "d", "Background");
  assert.equal(c.left(), "");
  c.stop.abort();
});

test("foreground: the owner is deleted last", async () => {
  const c = await tree();
  const order: string[] = [];
  for (const type of [Deployments, ReplicaSets, Pods]) {
    c.context.informers
      .informer<any>(type)
      .subscribe({ delete: (o: KubeObject) => order.push(o.metadata.name!) });
  }
  await c.remove(Deployments, "d", "Foreground");
  assert.equal(c.left(), "");
  assert.deepEqual(order, ["p", "rs", "d"]);
  c.stop.abort();
});

test("orphan: dependents stay and lose the reference to their owner", async () => {
  const c = await tree();
  await c.remove(Deployments, "d", "Orphan");
  assert.equal(c.left(), "rs p shared");
  assert.deepEqual(c.api.all(ReplicaSets)[0]!.metadata.ownerReferences, undefined);
  c.stop.abort();
});

test("orphan: dependents stay even if the owner's deletion is seen before their release", async () => {
  const c = await tree((context) => {
    const { informers } = context;
    const withoutUpdates = (type: ResourceType<any>): Informer<any> => {
      const informer = informers.informer<any>(type);
      const synced = () => informer.synced();
      return {
        ...informer,
        synced,
        subscribe: ({ add, delete: remove }) => informer.subscribe({ add, delete: remove }),
      };
    };
    const late = {
      ...informers,
      informer: (type: ResourceType<any>) =>
        type === ReplicaSets ? withoutUpdates(type) : informers.informer(type),
    };
    startGarbageCollector({ ...context, informers: late });
  });
  await c.remove(Deployments, "d", "Orphan");
  assert.equal(c.left(), "rs p shared");
  c.stop.abort();
});

test("an object with another existing owner only loses the reference", async () => {
  const c = await tree();
  await c.remove(ReplicaSets, "rs", "Background");
  assert.equal(c.left(), "d shared");
  assert.deepEqual(
    c.api.all(ConfigMaps)[0]!.metadata.ownerReferences!.map((o) => o.kind),
    ["Deployment"],
  );
  c.stop.abort();
});

test("an object created after its owner's deletion is collected, but not if the server still has the owner", async () => {
  const c = await tree();
  const ghost = { apiVersion: "apps/v1", kind: "ReplicaSet", name: "rs", uid: "other-life" };
  const stranger = { apiVersion: "example.com/v1", kind: "Thing", name: "t", uid: "unknown" };
  c.api.seed<any>(ConfigMaps, {
    metadata: { name: "late", namespace: "default", ownerReferences: [ghost] },
  });
  c.api.seed<any>(ConfigMaps, {
    metadata: { name: "kept", namespace: "default", ownerReferences: [stranger] },
  });
  await c.run();
  assert.equal(c.left(), "d rs p shared kept");
  c.stop.abort();
});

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

test("custom resources can own objects and be owned as long as their definition exists", async () => {
  const c = await tree();
  const Widgets: ResourceType<KubeObject> = {
    group: "example.com",
    version: "v1",
    resource: "widgets",
    kind: "Widget",
    namespaced: true,
  };
  c.api.seed<any>(CustomResourceDefinitions, widgetDefinition);
  await c.run();

  const owner = c.api.seed<any>(Widgets, { metadata: { name: "owner", namespace: "default" } })[0]!;
  const refs = [controllerRef(Widgets, owner)];
  c.api.seed<any>(Widgets, {
    metadata: { name: "owned", namespace: "default", ownerReferences: refs },
  });
  c.api.seed<any>(ConfigMaps, {
    metadata: { name: "below", namespace: "default", ownerReferences: refs },
  });
  await c.run();
  assert.equal(c.left(), "d rs p shared below");

  await c.remove(Widgets, "owner", "Background");
  assert.equal(c.left(), "d rs p shared");
  assert.deepEqual(c.api.all<any>(Widgets), []);
  c.stop.abort();
});

test("an object is collected if its custom owner was deleted before the collector knew that kind", async () => {
  const c = await tree();
  const owner = { apiVersion: "example.com/v1", kind: "Widget", name: "gone", uid: "gone" };
  c.api.seed<any>(ConfigMaps, {
    metadata: { name: "left-over", namespace: "default", ownerReferences: [owner] },
  });
  await c.run();
  assert.equal(c.left(), "d rs p shared left-over");
  c.api.seed<any>(CustomResourceDefinitions, widgetDefinition);
  await c.run();
  assert.equal(c.left(), "d rs p shared");
  c.stop.abort();
});

test("objects of extension servers can own objects and be owned, even while their server is down", async () => {
  const c = await tree();
  const Flunders: ResourceType<KubeObject> = {
    group: "wardle.example.com",
    version: "v1",
    resource: "flunders",
    kind: "Flunder",
    namespaced: true,
    extension: true,
  };
  const verbs = ["create", "delete", "get", "list", "patch", "watch"];
  c.extensionServer.read = async () => ({
    resources: [{ name: "flunders", kind: "Flunder", namespaced: true, verbs }],
  });
  const available = (status: string) => ({ conditions: [{ type: "Available", status }] });
  const [service] = c.api.seed<any>(APIServices, {
    metadata: { name: "v1.wardle.example.com" },
    spec: {
      group: "wardle.example.com",
      version: "v1",
      versionPriority: 1,
      service: { name: "wardle", namespace: "default" },
    },
    status: available("True"),
  });

  const seed = (type: ResourceType<any>, name: string, ...owners: KubeObject[]) => {
    const ownerReferences = owners.map((owner) => controllerRef(Flunders, owner));
    return c.api.seed<any>(type, { metadata: { name, namespace: "default", ownerReferences } })[0]!;
  };
  const owner = seed(Flunders, "owner");
  const kept = seed(Flunders, "kept");
  seed(Flunders, "owned", owner);
  seed(ConfigMaps, "below", owner);
  seed(ConfigMaps, "beside", kept);
  await c.run();

  await c.remove(Flunders, "owner", "Background");
  assert.equal(c.left(), "d rs p shared beside");
  assert.deepEqual(
    c.api.all(Flunders).map(({ metadata }) => metadata.name),
    ["kept"],
  );

  await c.api.updateStatus<any>(APIServices, { ...service, status: available("False") });
  await c.run(60_000);
  assert.equal(c.left(), "d rs p shared beside");

  await c.api.updateStatus<any>(APIServices, {
    ...service,
    metadata: { name: service.metadata.name },
    status: available("True"),
  });
  await c.remove(Flunders, "kept", "Orphan");
  assert.equal(c.left(), "d rs p shared beside");
  assert.deepEqual(c.api.all(ConfigMaps).at(-1)!.metadata.ownerReferences, undefined);
  c.stop.abort();
});

for (const [size, policy] of [
  [1, "Foreground"],
  [2, "Foreground"],
  [3, "Foreground"],
  [3, "Background"],
] as const) {
  test(`${size} objects in an ownership cycle are all deleted (${policy}), and so are their dependents`, async () => {
    const c = await tree();
    const names = Array.from({ length: size }, (_, i) => `circle${i}`);
    const ring = c.api.seed<KubeObject>(
      ConfigMaps,
      ...names.map((name) => ({ metadata: { name, namespace: "default" } })),
    );
    for (const [i, object] of ring.entries()) {
      const ownerReferences = [controllerRef(ConfigMaps, ring[(i + 1) % size]!)];
      await c.api.patch(
        ConfigMaps,
        object.metadata.name!,
        { type: "merge", body: { metadata: { ownerReferences } } },
        { namespace: "default" },
      );
    }
    c.api.seed<any>(ConfigMaps, {
      metadata: {
        name: "leaf",
        namespace: "default",
        ownerReferences: [controllerRef(ConfigMaps, ring[0]!)],
      },
    });
    await c.run();

    await c.remove(ConfigMaps, "circle0", policy);
    await c.run(2_000);
    assert.equal(c.left(), "d rs p shared");
    c.stop.abort();
  });
}
