import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Nodes, PersistentVolumeClaims, Pods, StorageClasses } from "@flotilla/api";
import { requesting, setUp } from "./testing/harness.ts";

const namespace = "default";
const getPod = (s: ReturnType<typeof setUp>, name: string) =>
  s.api.all(Pods).find(({ metadata }) => metadata.name === name)!;

/**
 * Creates a node on which the pod "boss" waits for its victim to terminate. The victim had half of
 * the node.
 */
async function preempting(t: TestContext) {
  const s = setUp(t);
  s.node("w1", { cpu: "2" });
  await s.pod("victim", { nodeName: "w1", ...requesting("1") });
  await s.start();
  await s.pod("boss", { priority: 9, ...requesting("2") }, { app: "boss" });
  await s.pass();
  assert.equal(getPod(s, "boss").status?.nominatedNodeName, "w1");
  return s;
}

test("a pod goes to its nominated node, even if another one scores higher", async (t) => {
  const s = await preempting(t);
  await s.api.delete(Pods, "victim", { namespace, gracePeriodSeconds: 0 });
  s.node("w2", { cpu: "64" });
  await s.pass(2_000);
  assert.deepEqual(s.where(), { boss: "w1" });
});

test("a pod loses its nomination when the node can no longer fit it, and others get the capacity", async (t) => {
  const s = await preempting(t);
  await s.pod("small", { tolerations: [{ operator: "Exists" }], ...requesting("1") });
  await s.pass();
  await s.api.patch(Nodes, "w1", {
    type: "merge",
    body: { spec: { taints: [{ key: "no", effect: "NoSchedule" }] } },
  });
  await s.pass(5_000);
  assert.equal(getPod(s, "boss").status?.nominatedNodeName, undefined);
  assert.equal(s.where()["small"], "w1");
});

test("the capacity reserved for a nominated pod is freed as soon as the pod is deleted", async (t) => {
  const s = await preempting(t);
  await s.pod("small", requesting("1"));
  await s.pass(2_000);
  assert.equal(s.where()["small"], "");
  await s.api.delete(Pods, "boss", { namespace });
  await s.pass(2_000);
  assert.equal(s.where()["small"], "w1");
});

test("a pod that is only nominated doesn't satisfy the affinity of another", async (t) => {
  const s = await preempting(t);
  const term = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector: { matchLabels: { app: "boss" } },
  };
  await s.pod("friend", {
    affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
  });
  await s.pass();
  assert.equal(s.where()["friend"], "");
});

test("a pod that terminates for another reason is not marked as preempted, and doesn't block the preemption of others", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "2" });
  for (const name of ["leaving", "victim"]) {
    await s.pod(name, { nodeName: "w1", ...requesting("1") });
  }
  await s.api.delete(Pods, "leaving", { namespace });
  await s.pod("boss", { priority: 9, ...requesting("2") });
  await s.api.patch(
    Pods,
    "boss",
    { type: "merge", body: { status: { nominatedNodeName: "w1" } } },
    { namespace, subresource: "status" },
  );
  await s.start();
  const isMarked = (name: string) =>
    getPod(s, name).status?.conditions?.some(({ type }) => type === "DisruptionTarget") ?? false;
  assert.deepEqual([isMarked("leaving"), isMarked("victim")], [false, true]);
});

test("the event names all reasons why a preemption would not be enough", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "1", memory: "1Gi" });
  const containers = [
    { name: "c", image: "i", resources: { requests: { cpu: "1", memory: "1Gi" } } },
  ];
  await s.pod("low", { nodeName: "w1" });
  await s.pod("high", { nodeName: "w1", priority: 9, containers });
  await s.pod("middle", { priority: 5, containers });
  await s.start();
  assert.match(
    s.events().at(-1)!,
    /preemption: 0\/1 nodes are available: 1 Insufficient cpu, 1 Insufficient memory\.$/,
  );
});

test("a pod that is nominated while its volume is created counts once on its node", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "2" });
  s.api.seed(StorageClasses, {
    metadata: { name: "slow" },
    provisioner: "disks.example.com",
    volumeBindingMode: "WaitForFirstConsumer",
  });
  const spec = {
    storageClassName: "slow",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  s.api.seed(PersistentVolumeClaims, { metadata: { namespace, name: "data" }, spec });
  await s.start();
  await s.pod("waiting", {
    volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }],
    ...requesting("1"),
  });
  await s.pass();
  assert.equal(getPod(s, "waiting").status?.nominatedNodeName, "w1");
  for (const name of ["second", "third"]) await s.pod(name, requesting("1"));
  await s.pass();
  assert.deepEqual(s.where(), { waiting: "", second: "w1", third: "" });
});

test("the capacity reserved for a nominated pod is freed when the pod goes to another node", async (t) => {
  const s = await preempting(t);
  s.node("w2", { taints: [{ key: "no", effect: "NoSchedule" }] });
  await s.pod("small", requesting("1"));
  await s.pass(5_000);
  await s.api.patch(
    Pods,
    "boss",
    { type: "merge", body: { spec: { tolerations: [{ operator: "Exists" }] } } },
    { namespace },
  );
  await s.pass(5_000);
  assert.deepEqual(s.where(), { victim: "w1", boss: "w2", small: "w1" });
});

test("no capacity is reserved for a deleted pod that only waits for its finalizer", async (t) => {
  const s = await preempting(t);
  await s.api.patch(
    Pods,
    "boss",
    { type: "merge", body: { metadata: { finalizers: ["example.com/keep"] } } },
    { namespace },
  );
  await s.pod("small", requesting("1"));
  await s.pass(2_000);
  await s.api.delete(Pods, "boss", { namespace });
  await s.pass(2_000);
  assert.deepEqual(s.where(), { victim: "w1", boss: "", small: "w1" });
});

test("a pod that is only nominated doesn't change the scores", async (t) => {
  const s = await preempting(t);
  s.node("w2", { cpu: "1" });
  const podAffinityTerm = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector: { matchLabels: { app: "boss" } },
  };
  const podAffinity = {
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }],
  };
  await s.pod("friend", { affinity: { podAffinity } });
  await s.pass();
  assert.equal(s.where()["friend"], "w2");
});

test("a pod that is only nominated doesn't make up for an uneven spread", async (t) => {
  const s = await preempting(t);
  s.node("w2", { cpu: "1" });
  await s.pod("first", { nodeName: "w2" }, { app: "boss" });
  const labelSelector = { matchLabels: { app: "boss" } };
  const spread = {
    maxSkew: 1,
    topologyKey: "kubernetes.io/hostname",
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector,
  };
  await s.pod(
    "second",
    { topologySpreadConstraints: [spread], ...requesting("1") },
    { app: "boss" },
  );
  await s.pass();
  assert.equal(s.where()["second"], "");
});
