import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject, Stored } from "@flotilla/api";
import { asStored } from "@flotilla/client/fake/index.ts";
import type {
  Cluster,
  PropagationPolicy,
  ReplicaScheduling,
  ResourceBinding,
  TargetCluster,
} from "@flotilla/federation-api";
import { availableReplicas } from "./capacity.ts";
import { divideByWeight } from "./divide.ts";
import { evictionTime } from "./evict.ts";
import { type Decision, schedule } from "./schedule.ts";
import { choosePolicy, matchesCluster } from "./select.ts";

const show = (targets: readonly TargetCluster[]) =>
  targets.map(({ name, replicas }) => `${name}:${replicas}`).join(" ");

test("replicas are divided by weight", () => {
  const cases: [number, Record<string, number>, string][] = [
    [9, { a: 1, b: 2 }, "a:3 b:6"],
    [5, { a: 2, b: 1 }, "a:3 b:2"],
    [5, { a: 1, b: 1 }, "a:3 b:2"],
    [1, { b: 1, a: 1 }, "b:0 a:1"],
    [10, { a: 1, b: 1, c: 1 }, "a:4 b:3 c:3"],
    [3, { a: 0, b: 5 }, "b:3"],
    [0, { a: 1 }, "a:0"],
  ];
  for (const [replicas, weights, expected] of cases) {
    const list = Object.entries(weights).map(([name, weight]) => ({ name, weight }));
    assert.equal(
      show(divideByWeight(replicas, list)),
      expected,
      `${replicas} by ${JSON.stringify(weights)}`,
    );
  }
});

const APIS = [
  { groupVersion: "apps/v1", resources: [{ name: "deployments", kind: "Deployment" }] },
];

const cluster = (
  name: string,
  cpu: number,
  spec: Partial<Cluster["spec"]> = {},
  labels = {},
): Stored<Cluster> =>
  asStored<Cluster>({
    metadata: { name, labels },
    spec: { syncMode: "Push", ...spec },
    status: {
      apiEnablements: APIS,
      resourceSummary: {
        allocatable: { cpu: `${cpu}`, pods: "100" },
        allocating: {},
        allocated: { pods: "10" },
      },
    },
  });

const NOT_READY = [{ key: "not-ready", effect: "NoSchedule" }];

test("a cluster's available replicas are limited by its scarcest resource", () => {
  assert.equal(availableReplicas(cluster("a", 8), { cpu: "1500m" }), 5);
  assert.equal(availableReplicas(cluster("a", 8), {}), 90);
  assert.equal(availableReplicas(cluster("a", 8), { "example.com/gpu": "1" }), 0);
});

function placed(
  replicas: number,
  replicaScheduling: ReplicaScheduling | undefined,
  clusters: readonly Stored<Cluster>[],
  before: Partial<ResourceBinding["spec"]> = {},
): string {
  const resource = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const spec = {
    resource,
    replicas,
    replicaRequirements: { resourceRequest: { cpu: "1" } },
    placement: { replicaScheduling },
    ...before,
  };
  const decision: Decision = schedule(spec as ResourceBinding["spec"], clusters);
  return decision.kind === "scheduled" ? show(decision.clusters) : decision.message;
}

test("a Deployment is scheduled according to its strategy", () => {
  const two = [cluster("a", 4), cluster("b", 8)];
  const aggregated: ReplicaScheduling = {
    replicaSchedulingType: "Divided",
    replicaDivisionPreference: "Aggregated",
  };
  const divideByCapacity: ReplicaScheduling = {
    replicaSchedulingType: "Divided",
    weightPreference: { dynamicWeight: "AvailableReplicas" },
  };
  const weights: ReplicaScheduling = {
    replicaSchedulingType: "Divided",
    weightPreference: {
      staticWeightList: [
        { targetCluster: { clusterNames: ["a"] }, weight: 3 },
        { targetCluster: {}, weight: 1 },
      ],
    },
  };

  assert.equal(placed(3, undefined, two), "a:3 b:3", "duplicated");
  assert.equal(placed(3, { replicaSchedulingType: "Divided" }, two), "a:2 b:1", "equal weights");
  assert.equal(placed(4, weights, two), "a:3 b:1");
  assert.equal(placed(6, divideByCapacity, two), "a:2 b:4");
  assert.equal(placed(6, aggregated, two), "b:6", "one cluster has enough room");
  assert.equal(placed(10, aggregated, two), "a:3 b:7");
  assert.equal(
    placed(13, divideByCapacity, two),
    "Clusters available replicas 12 are not enough to schedule.",
  );

  const clusters = [{ name: "a", replicas: 2 }];
  assert.equal(
    placed(4, aggregated, two, { clusters }),
    "a:4",
    "further replicas go where there are some already",
  );
  assert.equal(placed(1, aggregated, two, { clusters }), "a:1");
});

test("infeasible clusters are filtered out, and the message gives the reasons", () => {
  assert.equal(
    placed(2, undefined, [cluster("a", 4, { taints: NOT_READY }), cluster("b", 4)]),
    "b:2",
  );
  assert.equal(
    placed(2, undefined, [cluster("a", 4, { taints: NOT_READY })], {
      clusters: [{ name: "a", replicas: 2 }],
    }),
    "a:2",
    "it stays",
  );
  const old = { ...cluster("b", 4), status: {} };
  assert.equal(
    placed(2, undefined, [cluster("a", 4, { taints: NOT_READY }), old]),
    "0/2 clusters are available: 1 cluster(s) did not have the API resource, 1 cluster(s) had untolerated taint {not-ready: }.",
  );
  assert.equal(placed(2, undefined, []), "0/0 clusters are available: no clusters exist.");
});

test("clusters are selected by name, label, region and zone", () => {
  const madrid = cluster("madrid", 1, { region: "south", zones: ["s1", "s2"] }, { env: "prod" });
  const field = (key: string, operator: string, ...values: string[]) => ({
    fieldSelector: { matchExpressions: [{ key, operator, values }] },
  });
  assert.ok(matchesCluster(madrid, undefined));
  assert.ok(
    matchesCluster(madrid, {
      clusterNames: ["madrid"],
      labelSelector: { matchLabels: { env: "prod" } },
    }),
  );
  assert.ok(!matchesCluster(madrid, { exclude: ["madrid"] }));
  assert.ok(!matchesCluster(madrid, { clusterNames: ["berlin"] }));
  assert.ok(matchesCluster(madrid, field("region", "In", "south", "north")));
  assert.ok(!matchesCluster(madrid, field("zone", "In", "s1")), "it also has the zone s2");
  assert.ok(matchesCluster(madrid, field("provider", "NotIn", "other")));
});

test("tolerations determine how long an object stays in a failed cluster", () => {
  const timeAdded = "2025-01-01T00:00:00Z";
  const failed = cluster("a", 1, {
    taints: [{ key: "not-ready", effect: "NoExecute", timeAdded }],
  });
  const toleration = { key: "not-ready", operator: "Exists", effect: "NoExecute" };
  assert.equal(evictionTime(cluster("a", 1), {}), Infinity);
  assert.equal(evictionTime(failed, {}), 0);
  assert.equal(evictionTime(failed, { clusterTolerations: [toleration] }), Infinity);
  assert.equal(
    evictionTime(failed, { clusterTolerations: [{ ...toleration, tolerationSeconds: 60 }] }),
    Date.parse(timeAdded) + 60_000,
  );
});

test("the policy with the highest priority and the most specific selector claims an object, and keeps it", () => {
  const object: KubeObject = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "a", namespace: "d", labels: { app: "x" } },
  };
  const selector = { apiVersion: "v1", kind: "ConfigMap" };

  const policy = (
    name: string,
    more: object,
    priority = 0,
    namespace: string | undefined = "d",
  ): Stored<PropagationPolicy> =>
    asStored<PropagationPolicy>({
      metadata: { name, ...(namespace ? { namespace } : {}) },
      spec: { resourceSelectors: [{ ...selector, ...more }], priority },
    });
  const all = policy("all", {});
  const labelled = policy("labelled", { labelSelector: { matchLabels: { app: "x" } } });
  const named = policy("named", { name: "a" });
  const global = policy("global", { name: "a" }, 9, "");

  const chosen = (list: Stored<PropagationPolicy>[], current?: string) =>
    choosePolicy(list, object, current ? { name: current, namespace: "d" } : undefined)?.metadata
      .name;
  assert.equal(chosen([all, named, labelled, global]), "named");
  assert.equal(chosen([all, labelled]), "labelled");
  assert.equal(chosen([all, named, policy("first", {}, 1)]), "first");
  assert.equal(chosen([all, named], "all"), "all");
  assert.equal(chosen([global]), "global");
  assert.equal(
    chosen([policy("other", { name: "b" }), policy("elsewhere", {}, 0, "e")]),
    undefined,
  );
});
