import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ConfigMaps,
  type EndpointSlice,
  EndpointSlices,
  Namespaces,
  type Service,
  Services,
} from "@flotilla/api";
import {
  Clusters,
  ResourceBindings,
  ServiceExports,
  type ServiceImport,
  ServiceImports,
  Works,
} from "@flotilla/federation-api";
import { configMap, policy, startFederation } from "./testing/world.ts";

const AT = { namespace: "default" };

function withMember() {
  const f = startFederation({ madrid: 8 });
  const madrid = f.members.get("madrid")!.client;
  const namespace = (name: string) =>
    madrid.all(Namespaces).find(({ metadata }) => metadata.name === name);
  const deleteNamespace = async (name: string) => {
    await f.api.delete(Namespaces, name);
    const terminating = f.api.all(Namespaces).find(({ metadata }) => metadata.name === name);
    if (terminating) {
      await f.api.update(
        Namespaces,
        { ...terminating, spec: { finalizers: [] } },
        { subresource: "finalize" },
      );
    }
  };
  return { ...f, madrid, namespace, deleteNamespace };
}

test("a namespace that the member had before is neither changed nor deleted", async () => {
  const f = withMember();
  f.madrid.seed(Namespaces, { metadata: { name: "shop", labels: { team: "theirs" } } });
  const before = f.namespace("shop");
  await f.api.create(Namespaces, { metadata: { name: "shop", labels: { team: "ours" } } });
  await f.api.create(Namespaces, { metadata: { name: "new" } });
  await f.run(10);
  assert.deepEqual(
    f.api.all(Works).map(({ status }) => status?.conditions?.[0]?.status),
    ["True", "True"],
  );
  await f.deleteNamespace("shop");
  await f.deleteNamespace("new");
  await f.run(10);
  assert.deepEqual(f.namespace("shop"), before);
  assert.ok(
    !f.namespace("new") || f.namespace("new")?.metadata.deletionTimestamp,
    "the namespace that the federation created is deleted",
  );
  await f.end();
});

test("a member that leaves keeps its namespaces and the objects that were adopted", async () => {
  const f = withMember();
  f.madrid.seed(ConfigMaps, configMap("adopted"));
  await f.api.create(Namespaces, { metadata: { name: "shop" } });
  await f.api.create(ConfigMaps, configMap("adopted"));
  await f.api.create(ConfigMaps, configMap("created"));
  const all = policy(undefined);
  await f.apply({ ...all, spec: { ...all.spec, conflictResolution: "Overwrite" } });
  await f.run(20);
  assert.equal(
    f.madrid.all(ConfigMaps).filter(({ metadata }) => metadata.labels?.["karmada.io/managed"])
      .length,
    2,
  );

  await f.api.delete(Clusters, "madrid");
  await f.run(20);
  assert.equal(f.cluster("madrid"), undefined);
  const kept = [f.namespace("shop"), ...f.madrid.all(ConfigMaps)];
  assert.deepEqual(
    kept.map((object) => [
      object?.metadata.name,
      object?.metadata.deletionTimestamp,
      object?.metadata.labels?.["karmada.io/managed"],
    ]),
    [
      ["shop", undefined, undefined],
      ["adopted", undefined, undefined],
    ],
  );
  await f.end();
});

test("Services and ServiceImports of a member are neither overwritten nor deleted", async () => {
  const f = startFederation({ madrid: 8, berlin: 8 });
  const madrid = f.members.get("madrid")!.client;
  const berlin = f.members.get("berlin")!.client;

  const service = (name: string, port: number) =>
    ({ metadata: { name, ...AT }, spec: { ports: [{ port }] } }) as Service;
  madrid.seed(Services, service("web", 80));
  berlin.seed(Services, service("derived-web", 81));
  const slice = {
    metadata: { name: "own", ...AT, labels: { "kubernetes.io/service-name": "derived-web" } },
    addressType: "IPv4",
  };
  berlin.seed(EndpointSlices, slice as EndpointSlice);
  const labels = { "multicluster.kubernetes.io/service-name": "db" };
  berlin.seed(ServiceImports, {
    metadata: { name: "db", ...AT, labels },
    spec: { type: "ClusterSetIP", ports: [] },
  } as ServiceImport);

  const memberObjects = () => [
    berlin.all(Services),
    berlin.all(EndpointSlices),
    berlin.all(ServiceImports),
  ];
  const before = memberObjects();
  await f.run(5);

  await madrid.create(ServiceExports, { metadata: { name: "web", ...AT } });
  await f.run(10);
  assert.deepEqual(memberObjects(), before);

  await madrid.delete(ServiceExports, "web", AT);
  await f.run(10);
  await f.api.delete(Clusters, "berlin");
  await f.run(20);
  assert.deepEqual(memberObjects(), before);
  await f.end();
});

test("a ResourceBinding can't propagate an object of another namespace", async () => {
  const f = withMember();
  await f.api.create(ConfigMaps, configMap("private"));
  await f.run(5);
  await f.api.create(ResourceBindings, {
    metadata: { name: "private-configmap", namespace: "team" },
    spec: {
      resource: { apiVersion: "v1", kind: "ConfigMap", name: "private", ...AT },
      clusters: [{ name: "madrid" }],
    },
  });
  await f.run(10);
  assert.deepEqual(f.madrid.all(ConfigMaps), []);
  await f.end();
});
