import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  ConfigMaps,
  type Deployment,
  Deployments,
  type EndpointSlice,
  EndpointSlices,
  Namespaces,
  type Service,
  Services,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import {
  Clusters,
  PropagationPolicies,
  ResourceBindings,
  ServiceExports,
  ServiceImports,
  Works,
} from "@flotilla/federation-api";
import { configMap, deployment, policy, startFederation } from "./testing/world.ts";

const DIVIDED = {
  replicaScheduling: { replicaSchedulingType: "Divided", replicaDivisionPreference: "Weighted" },
} as const;

const conditions = (list: readonly { type: string; status: string }[] | undefined) =>
  (list ?? []).map(({ type, status }) => `${type}=${status}`).sort();

test("a Deployment is divided between two clusters, and its status is aggregated", async () => {
  const f = startFederation({ madrid: 8, berlin: 8 });
  await f.run(5);
  assert.equal(f.cluster("madrid")?.status?.conditions?.[0]?.reason, "ClusterReady");

  await f.api.create(Deployments, deployment(5));
  await f.apply(policy(DIVIDED));
  await f.run(5);
  assert.deepEqual(f.replicas(), { madrid: 2, berlin: 3 });

  const web = () => f.api.all(Deployments)[0]!;
  const counts = (n: number) => ({
    replicas: n,
    updatedReplicas: n,
    readyReplicas: n,
    availableReplicas: n,
  });
  assert.deepEqual(web().status, { observedGeneration: 1, ...counts(5) });
  assert.deepEqual(conditions(f.binding()?.status?.conditions), [
    "FullyApplied=True",
    "Scheduled=True",
  ]);

  await f.api.update(Deployments, {
    ...web(),
    spec: { ...web().spec!, replicas: 8 },
  } as Deployment);
  await f.run(5);
  assert.deepEqual(f.replicas(), { madrid: 4, berlin: 4 });
  assert.deepEqual(web().status, { observedGeneration: 2, ...counts(8) });

  const writes = f.api.writes().length;
  await f.run(60);
  assert.equal(f.api.writes().length, writes, "nothing is written while nothing changes");

  await f.api.delete(Deployments, "web", { namespace: "default" });
  await f.run(5);
  assert.deepEqual(
    [f.replicas(), f.binding(), f.api.all(Works)],
    [{ madrid: undefined, berlin: undefined }, undefined, []],
  );
  await f.end();
});

test("replicas fail over from a failed cluster, and don't move back when it recovers", async () => {
  const f = startFederation({ madrid: 8, berlin: 8 });
  await f.api.create(Deployments, deployment(4));
  await f.api.create(ConfigMaps, configMap("settings"));
  await f.apply(policy(DIVIDED));
  await f.run(10);
  assert.deepEqual(f.replicas(), { madrid: 2, berlin: 2 });

  f.members.get("madrid")!.power(false);
  await f.run(20);
  assert.deepEqual(f.replicas(), { madrid: 2, berlin: 2 }, "a short outage moves nothing");

  await f.run(40);
  assert.equal(f.cluster("madrid")?.status?.conditions?.[0]?.reason, "ClusterNotReachable");
  assert.deepEqual(
    f
      .cluster("madrid")
      ?.spec.taints?.map(({ effect }) => effect)
      .sort(),
    ["NoExecute", "NoSchedule"],
  );
  assert.equal(f.replicas()["berlin"], 4);
  assert.equal(f.api.all(Deployments)[0]!.status?.readyReplicas, 4);

  f.members.get("madrid")!.power(true);
  await f.run(60);
  assert.equal(f.cluster("madrid")?.spec.taints?.length ?? 0, 0);
  assert.deepEqual(f.replicas(), { madrid: undefined, berlin: 4 });
  const settings = f.members.get("madrid")!.client.all(ConfigMaps);
  assert.deepEqual(
    settings.map(({ metadata }) => metadata.name),
    ["settings"],
    "objects without replicas belong in every cluster",
  );

  const body = { spec: { rescheduleTriggeredAt: rfc3339(f.clock.now()) } };
  await f.api.patch(
    ResourceBindings,
    "web-deployment",
    { type: "merge", body },
    { namespace: "default" },
  );
  await f.run(5);
  assert.deepEqual(f.replicas(), { madrid: 2, berlin: 2 }, "rescheduling was triggered");
  await f.end();
});

test("an existing object is only adopted if the policy allows it", async () => {
  const f = startFederation({ madrid: 8 });
  const madrid = f.members.get("madrid")!.client;
  madrid.seed(ConfigMaps, { ...configMap("settings"), data: { theirs: "1" } });
  await f.api.create(ConfigMaps, configMap("settings"));
  await f.apply(policy(undefined));
  await f.run(20);
  assert.deepEqual(madrid.all(ConfigMaps)[0]!.data, { theirs: "1" });
  const [item] = f.binding("settings-configmap")!.status!.aggregatedStatus!;
  assert.match(item!.appliedMessage!, /exists in the cluster already/);
  const [all] = f.api.all(PropagationPolicies);
  await f.api.update(PropagationPolicies, {
    ...all!,
    spec: { ...all!.spec, conflictResolution: "Overwrite" },
  });
  await f.run(20);
  assert.equal(madrid.all(ConfigMaps)[0]!.data!["a"], "b");
  await f.end();
});

test("a cluster that leaves loses the propagated objects, and keeps the rest", async () => {
  const f = startFederation({ madrid: 8, berlin: 8 });
  const madrid = f.members.get("madrid")!.client;
  madrid.seed(ConfigMaps, configMap("own"));
  await f.api.create(Namespaces, { metadata: { name: "shop", labels: { team: "a" } } });
  await f.api.create(Deployments, deployment(4));
  await f.apply(policy(DIVIDED));
  await f.run(10);
  assert.deepEqual(
    madrid.all(Namespaces).map(({ metadata }) => metadata.name),
    ["default", "shop"],
  );
  await f.api.delete(Clusters, "madrid");
  await f.run(20);
  assert.equal(f.cluster("madrid"), undefined);
  assert.deepEqual(f.replicas(), { madrid: undefined, berlin: 4 });
  assert.deepEqual(
    madrid.all(ConfigMaps).map(({ metadata }) => metadata.name),
    ["own"],
  );
  await f.end();
});

test("an exported Service can be reached from every cluster, and has the endpoints of those that are ready", async () => {
  const f = startFederation({ madrid: 8, berlin: 8 });
  const [madrid, berlin] = ["madrid", "berlin"].map((name) => f.members.get(name)!.client) as [
    any,
    any,
  ];
  const slice: EndpointSlice = {
    metadata: {
      name: "web-1",
      namespace: "default",
      labels: { "kubernetes.io/service-name": "web" },
    },
    addressType: "IPv4",
    ports: [{ name: "http", port: 8080 }],
    endpoints: [{ addresses: ["10.1.0.5"], nodeName: "worker1", conditions: { ready: true } }],
  };

  const service = {
    metadata: { name: "web", namespace: "default" },
    spec: { clusterIP: "10.0.0.1", ports: [{ name: "http", port: 80 }] },
  } as Service;
  madrid.seed(Services, service);
  madrid.seed(EndpointSlices, slice);
  await f.run(5);

  await madrid.create(ServiceExports, { metadata: { name: "web", namespace: "default" } });
  await berlin.create(ServiceExports, { metadata: { name: "web", namespace: "default" } });
  await f.run(10);
  assert.deepEqual(conditions(madrid.all(ServiceExports)[0].status.conditions), [
    "Conflict=False",
    "Ready=True",
    "Valid=True",
  ]);
  assert.deepEqual(conditions(berlin.all(ServiceExports)[0].status.conditions), [
    "Conflict=False",
    "Ready=False",
    "Valid=False",
  ]);

  const [imported] = berlin.all(ServiceImports);
  assert.deepEqual(imported.status, { clusters: [{ cluster: "madrid" }] });
  assert.deepEqual(imported.spec.ports, [{ name: "http", protocol: "TCP", port: 80 }]);

  const endpoints = () =>
    berlin
      .all(EndpointSlices)
      .map(
        ({ metadata, endpoints }: any) =>
          `${metadata.name} ${endpoints[0].addresses} ${endpoints[0].nodeName}`,
      );
  assert.deepEqual(endpoints(), ["imported-madrid-web-1 10.1.0.5 undefined"]);

  f.members.get("madrid")!.power(false);
  await f.run(60);
  assert.deepEqual(endpoints(), []);

  f.members.get("madrid")!.power(true);
  await f.run(60);
  assert.equal(endpoints().length, 1);

  await madrid.delete(ServiceExports, "web", { namespace: "default" });
  await f.run(10);
  assert.deepEqual(
    [berlin.all(ServiceImports), berlin.all(Services), berlin.all(EndpointSlices)],
    [[], [], []],
  );
  await f.end();
});

test("a namespace that is deleted and recreated while a cluster is down exists there afterward", async () => {
  const f = startFederation({ madrid: 8 });
  const madrid = f.members.get("madrid")!;
  await f.api.create(Namespaces, { metadata: { name: "shop" } });
  await f.run(5);

  madrid.power(false);
  await f.api.delete(Namespaces, "shop");
  const [terminating] = f.api.all(Namespaces).filter(({ metadata }) => metadata.name === "shop");
  if (terminating) {
    await f.api.update(
      Namespaces,
      { ...terminating, spec: { finalizers: [] } },
      { subresource: "finalize" },
    );
  }
  await f.run(5);
  await f.api.create(Namespaces, { metadata: { name: "shop", labels: { round: "2" } } });
  await f.run(5);

  madrid.power(true);
  await f.run(120);
  assert.equal(
    madrid.client.all(Namespaces).find(({ metadata }) => metadata.name === "shop")?.metadata
      .labels?.["round"],
    "2",
  );
  await f.end();
});

test("a cluster whose pods can't be listed is still health checked", async () => {
  const f = startFederation({ madrid: 8 });
  const madrid = f.members.get("madrid")!;
  madrid.client.react("*", "pods", () => {
    throw apiError("Forbidden", "pods is forbidden");
  });
  await f.run(20);
  madrid.power(false);
  await f.run(90);
  assert.deepEqual(conditions(f.cluster("madrid")?.status?.conditions), ["Ready=False"]);
  await f.end();
});
