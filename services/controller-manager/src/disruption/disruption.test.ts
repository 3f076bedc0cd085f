import assert from "node:assert/strict";
import { test } from "node:test";
import {
  Deployments,
  Events,
  type KubeObject,
  type Pod,
  type PodDisruptionBudget,
  PodDisruptionBudgets,
  Pods,
  ReplicaSets,
  StatefulSets,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { startDisruptionController } from "./controller.ts";

const labels = { app: "web" };
const meta = (name: string, owner?: object | null) => ({
  name,
  namespace: "default",
  uid: `uid-${name}`,
  labels,
  ...(owner ? { ownerReferences: [owner] } : {}),
});
const ref = (apiVersion: string, kind: string, name: string) => ({
  apiVersion,
  kind,
  name,
  uid: `uid-${name}`,
  controller: true,
});

/**
 * Creates a Deployment of size `replicas` during a rollout, with as many pods, `ready` of which are
 * ready.
 */
async function setUp(
  spec: object,
  {
    replicas,
    ready,
    owner = ref("apps/v1", "ReplicaSet", "new") as object | null,
  }: { replicas: number; ready: number; owner?: object | null },
) {
  const c = startControllers([startDisruptionController]);
  c.api.seed(Deployments, {
    metadata: meta("web"),
    spec: { replicas, selector: { matchLabels: labels } },
  } as any);
  for (const name of ["old", "new"]) {
    c.api.seed(ReplicaSets, {
      metadata: meta(name, ref("apps/v1", "Deployment", "web")),
      spec: { replicas },
    } as any);
  }
  c.api.seed(StatefulSets, {
    metadata: meta("db"),
    spec: { replicas, selector: { matchLabels: labels } },
  } as any);

  for (let i = 0; i < replicas; i++) {
    const status = {
      phase: "Running",
      conditions: [{ type: "Ready", status: i < ready ? "True" : "False" }],
    };
    c.api.seed(Pods, { metadata: meta(`pod-${i}`, owner), status } as any);
  }
  c.api.seed(PodDisruptionBudgets, {
    metadata: meta("pdb"),
    spec: { selector: { matchLabels: labels }, ...spec },
  } as any);
  await c.run(500);

  const budget = () => c.api.all(PodDisruptionBudgets)[0]!;
  const counts = () => {
    const { expectedPods, desiredHealthy, currentHealthy, disruptionsAllowed } = budget().status!;
    return [expectedPods, desiredHealthy, currentHealthy, disruptionsAllowed];
  };
  const reason = () => budget().status!.conditions![0]!.reason;
  return { ...c, budget, counts, reason };
}

const COUNTS: [spec: object, replicas: number, ready: number, counts: number[]][] = [
  [{ minAvailable: 1 }, 2, 2, [2, 1, 2, 1]],
  [{ minAvailable: "50%" }, 5, 5, [5, 3, 5, 2]],
  [{ maxUnavailable: 1 }, 3, 3, [3, 2, 3, 1]],
  [{ maxUnavailable: "30%" }, 5, 4, [5, 3, 4, 1]],
  [{ minAvailable: 3 }, 3, 2, [3, 3, 2, 0]],
  [{ minAvailable: 0 }, 0, 0, [0, 0, 0, 0]],
];
for (const [spec, replicas, ready, counts] of COUNTS) {
  test(`${JSON.stringify(spec)} of ${replicas}, ${ready} ready`, async () => {
    const w = await setUp(spec, { replicas, ready });
    assert.deepEqual(w.counts(), counts);
    assert.equal(w.reason(), counts[3]! > 0 ? "SufficientPods" : "InsufficientPods");
    assert.equal(w.budget().status!.observedGeneration, 1);
    w.stop.abort();
  });
}

test("the scale subresource of any owner is read, and an owner without one blocks evictions", async () => {
  const sized = await setUp(
    { maxUnavailable: 1 },
    { replicas: 3, ready: 3, owner: ref("apps/v1", "StatefulSet", "db") },
  );
  assert.deepEqual(sized.counts(), [3, 2, 3, 1]);
  sized.stop.abort();
  const other = await setUp(
    { maxUnavailable: 1 },
    { replicas: 3, ready: 3, owner: ref("example.com/v1", "Thing", "x") },
  );
  assert.deepEqual([other.counts()[3], other.reason()], [0, "SyncFailed"]);
  assert.equal(
    other.budget().status!.conditions![0]!.message,
    'no matches for kind "Thing" in version "example.com/v1"',
  );
  other.stop.abort();
});

test("pods without an owner don't count towards a percentage, and an event reports them", async () => {
  const w = await setUp({ maxUnavailable: 1 }, { replicas: 2, ready: 2, owner: null });
  assert.deepEqual(w.counts(), [0, 0, 2, 0]);
  const event = w.api.all(Events).find(({ reason }) => reason === "UnmanagedPods");
  assert.match(
    event!.message!,
    /\(selector: &LabelSelector\{MatchLabels:map\[string\]string\{app: web,\},MatchExpressions:\[\]LabelSelectorRequirement\{\},\}\)/,
  );
  w.stop.abort();
});

test("an allowed eviction counts at once, but no longer if the pod still exists after two minutes", async () => {
  const w = await setUp({ minAvailable: 1 }, { replicas: 3, ready: 3 });
  const budget = w.budget();
  const status = {
    ...budget.status!,
    disruptionsAllowed: 1,
    disruptedPods: { "pod-0": rfc3339(w.clock.now()) },
  };
  await w.api.updateStatus(PodDisruptionBudgets, { ...budget, status } as PodDisruptionBudget);
  await w.run(500);
  assert.deepEqual(w.counts(), [3, 1, 2, 1]);
  await w.run(121_000);
  assert.deepEqual(w.counts(), [3, 1, 3, 2]);
  assert.equal(w.budget().status!.disruptedPods, undefined);
  assert.ok(w.api.all(Events).some(({ reason }) => reason === "NotDeleted"));
  w.stop.abort();
});

test("a pod whose eviction did not happen loses its DisruptionTarget condition after two minutes", async () => {
  const w = await setUp({ minAvailable: 1 }, { replicas: 1, ready: 1 });
  const [pod] = w.api.all(Pods);
  const conditions = [
    {
      type: "DisruptionTarget",
      status: "True",
      reason: "EvictionByEvictionAPI",
      lastTransitionTime: rfc3339(w.clock.now()),
    },
  ];
  await w.api.updateStatus(Pods, { ...pod!, status: { ...pod!.status!, conditions } } as Pod);
  const target = () => (w.api.all(Pods)[0] as KubeObject & Pod).status!.conditions![0]!.status;
  await w.run(100_000);
  assert.equal(target(), "True");
  await w.run(30_000);
  assert.equal(target(), "False");
  assert.equal(w.api.all(Pods)[0]!.status!.conditions![0]!.observedGeneration, 1);
  w.stop.abort();
});
