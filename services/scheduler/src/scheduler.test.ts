import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, Nodes, PodDisruptionBudgets, Pods, ReplicaSets, Services } from "@flotilla/api";
import { requesting, setUp } from "./testing/harness.ts";

test("a pod is bound, and an event says so", async (t) => {
  const s = setUp(t);
  s.node("w1");
  await s.start();
  await s.pod("a");
  await s.pass();
  assert.deepEqual(s.where(), { a: "w1" });
  assert.deepEqual(s.events(), ["Normal Scheduled Successfully assigned default/a to w1"]);
});

test("the event has upstream's text, and the pod is scheduled once there is capacity", async (t) => {
  const s = setUp(t);
  for (const name of ["cp1", "cp2", "cp3"]) {
    s.node(name, {
      taints: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }],
    });
  }
  for (const name of ["w1", "w2", "w3"]) s.node(name, { cpu: "2" });
  await s.start();

  for (const name of ["x", "y", "z"]) await s.pod(name, requesting("1500m"));
  await s.pass();

  await s.pod("big", requesting("1"));
  await s.pass();
  const message =
    "0/6 nodes are available: 3 Insufficient cpu, 3 node(s) had untolerated taint(s). " +
    "no new claims to deallocate, preemption: 0/6 nodes are available: 3 No preemption victims found for incoming pod, 3 Preemption is not helpful for scheduling.";
  assert.equal(s.events().at(-1), `Warning FailedScheduling ${message}`);

  const condition = (await s.api.get(Pods, "big", { namespace: "default" })).status!
    .conditions![0]!;
  assert.deepEqual(
    [condition.type, condition.status, condition.reason, condition.message],
    ["PodScheduled", "False", "Unschedulable", message],
  );

  await s.api.delete(Pods, "y", { namespace: "default", gracePeriodSeconds: 0 });
  await s.pass(2_000);
  assert.notEqual(s.where()["big"], "");
});

test("the event reports that there are no nodes", async (t) => {
  const s = setUp(t);
  await s.start();
  await s.pod("a");
  await s.pass();
  assert.deepEqual(s.events(), ["Warning FailedScheduling no nodes available to schedule pods"]);
  s.node("w1");
  await s.pass(2_000);
  assert.deepEqual(s.where(), { a: "w1" });
});

test("replicas are spread over the nodes, with and without a service", async (t) => {
  const s = setUp(t);
  for (const name of ["w1", "w2", "w3"]) s.node(name);
  s.api.seed(ReplicaSets, {
    metadata: { namespace: "default", name: "rs" },
    spec: { selector: { matchLabels: { app: "a" } } },
  });
  s.api.seed(Services, {
    metadata: { namespace: "default", name: "a" },
    spec: { selector: { app: "a" } },
  });
  await s.start();

  const owner = {
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    name: "rs",
    uid: "u",
    controller: true,
  };
  for (let i = 0; i < 9; i++) {
    await s.api.create(Pods, {
      metadata: {
        namespace: "default",
        name: `a${i}`,
        labels: { app: "a" },
        ownerReferences: [owner],
      },
      spec: { containers: [{ name: "c", image: "i" }] },
    });
  }
  await s.pass();

  const counts = Map.groupBy(Object.values(s.where()), (n) => n);
  assert.deepEqual(
    [...counts.values()].map((l) => l.length),
    [3, 3, 3],
  );
});

test("each filter rejects the nodes that it must", async (t) => {
  const s = setUp(t);
  s.node("w1", { labels: { disk: "ssd" } });
  s.node("w2", { unschedulable: true });
  s.node("w3", { taints: [{ key: "only", value: "gpu", effect: "NoExecute" }] });
  await s.start();

  const port = {
    containers: [{ name: "c", image: "i", ports: [{ containerPort: 1, hostPort: 80 }] }],
  };
  await s.pod("port1", port);
  await s.pass();

  await s.pod("port2", port);
  await s.pod("ssd", { nodeSelector: { disk: "ssd" } });
  await s.pod("hdd", { nodeSelector: { disk: "hdd" } });
  await s.pod("gpu", {
    tolerations: [{ key: "only", operator: "Equal", value: "gpu" }],
    nodeSelector: { "kubernetes.io/hostname": "w3" },
  });
  await s.pass();
  assert.deepEqual(s.where(), { port1: "w1", port2: "", ssd: "w1", hdd: "", gpu: "w3" });

  const why = (pod: string) =>
    s.api
      .all(Pods)
      .find((p) => p.metadata.name === pod)!
      .status!.conditions![0]!.message!.split(" no new claims")[0];
  assert.equal(
    why("port2"),
    "0/3 nodes are available: 1 node(s) didn't have free ports for the requested pod ports, 1 node(s) had untolerated taint(s), 1 node(s) were unschedulable.",
  );
  assert.equal(
    why("hdd"),
    "0/3 nodes are available: 1 node(s) didn't match Pod's node affinity/selector, 1 node(s) had untolerated taint(s), 1 node(s) were unschedulable.",
  );
});

test("required topology constraints and anti-affinity are respected", async (t) => {
  const s = setUp(t);
  for (const [name, zone] of [
    ["w1", "a"],
    ["w2", "a"],
    ["w3", "b"],
  ] as const) {
    s.node(name, { labels: { zone } });
  }
  await s.start();

  const labelSelector = { matchLabels: { app: "x" } };
  const spread = {
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey: "zone", whenUnsatisfiable: "DoNotSchedule", labelSelector },
    ],
  };
  for (let i = 0; i < 4; i++) await s.pod(`x${i}`, spread, { app: "x" });
  await s.pass();
  const inB = Object.values(s.where()).filter((n) => n === "w3").length;
  assert.equal(inB, 2);

  const term = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector: { matchLabels: { app: "y" } },
  };
  const apart = {
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
  };
  for (let i = 0; i < 4; i++) await s.pod(`y${i}`, apart, { app: "y" });
  await s.pass();
  const places = Object.entries(s.where()).flatMap(([pod, node]) =>
    pod.startsWith("y") ? [node] : [],
  );
  assert.deepEqual(places.toSorted(), ["", "w1", "w2", "w3"]);
});

test("a failed bind is retried, and its assumed resources are released", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "1" });
  await s.start();
  const restore = s.api.react("create", "pods", (action) => {
    if (action.subresource === "binding") throw apiError("InternalError", "store is down");
    return undefined;
  });
  await s.pod("a", requesting("1"));
  await s.pass();
  assert.deepEqual(s.where(), { a: "" });
  restore();
  await s.pass(1_500);
  assert.deepEqual(s.where(), { a: "w1" });
});

test("pods with higher priority come first; pods of other schedulers, gated and deleted pods are ignored", async (t) => {
  const s = setUp(t);
  await s.start();
  await s.pod("low", { priority: 1, ...requesting("1") });
  await s.pod("high", { priority: 10, ...requesting("1") });
  await s.pod("foreign", { schedulerName: "other" });
  await s.pod("gated", { schedulingGates: [{ name: "wait" }] });
  await s.pass(1_100);
  s.node("w1", { cpu: "1" });
  await s.pass(1_100);
  assert.deepEqual(s.where(), { low: "", high: "w1", foreign: "", gated: "" });
});

test("a pod with higher priority evicts as few others as possible", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "2" });
  s.node("w2", { cpu: "2", taints: [{ key: "no", effect: "NoSchedule" }] });
  await s.start();

  await s.pod("a", { priority: 5, ...requesting("1") });
  await s.pod("b", { priority: 1, ...requesting("500m") });
  await s.pod("c", { priority: 2, ...requesting("500m") });
  await s.pass();

  await s.pod("never", { priority: 100, preemptionPolicy: "Never", ...requesting("500m") });
  await s.pass();
  assert.match(s.events().at(-1)!, /preemption: not eligible due to preemptionPolicy=Never\.$/);
  await s.api.delete(Pods, "never", { namespace: "default" });

  await s.pod("boss", { priority: 100, ...requesting("500m") });
  await s.pass();
  const [boss, b] = await Promise.all(
    ["boss", "b"].map((name) => s.api.get(Pods, name, { namespace: "default" })),
  );
  assert.equal(boss!.status!.nominatedNodeName, "w1");
  assert.ok(b!.metadata.deletionTimestamp);
  assert.equal(
    b!.status!.conditions!.find((c) => c.type === "DisruptionTarget")!.reason,
    "PreemptionByScheduler",
  );

  const why = s.events().find((e) => e.includes("FailedScheduling") && e.endsWith("taint(s)."));
  assert.equal(
    why,
    "Warning FailedScheduling 0/2 nodes are available: 1 Insufficient cpu, 1 node(s) had untolerated taint(s).",
  );
  assert.ok(
    s
      .events()
      .some((e) => e === `Normal Preempted Preempted by pod ${boss!.metadata.uid} on node w1`),
  );

  await s.pod("thief", { priority: 50, ...requesting("500m") });
  await s.api.delete(Pods, "b", { namespace: "default", gracePeriodSeconds: 0 });
  await s.pass(3_000);
  assert.deepEqual([s.where()["boss"], s.where()["a"]], ["w1", "w1"]);
  assert.equal(s.where()["thief"], "", "the capacity stayed reserved");
});

test("a pod that gets a node cancels the nominations of pods with lower priority there", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "1" });
  await s.start();
  await s.pod("a", { priority: 1, ...requesting("1") });
  await s.pass();
  const nominated = async (name: string) =>
    (await s.api.get(Pods, name, { namespace: "default" })).status?.nominatedNodeName;
  await s.pod("middle", { priority: 5, ...requesting("1") });
  await s.pass();
  assert.equal(await nominated("middle"), "w1");
  await s.pod("boss", { priority: 9, ...requesting("1") });
  await s.pass();
  assert.deepEqual([await nominated("boss"), await nominated("middle")], ["w1", undefined]);
});

test("preemption avoids pods whose disruption budget is used up, if it can", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "1" });
  s.node("w2", { cpu: "1" });
  s.api.seed(PodDisruptionBudgets, {
    metadata: { namespace: "default", name: "guarded" },
    spec: { minAvailable: 1, selector: { matchLabels: { app: "guarded" } } },
    status: { disruptionsAllowed: 0, currentHealthy: 1, desiredHealthy: 1, expectedPods: 1 },
  });
  await s.start();
  await s.pod("guarded", { priority: 1, ...requesting("1") }, { app: "guarded" });
  await s.pod("free", { priority: 5, ...requesting("1") });
  await s.pass();
  await s.pod("boss", { priority: 100, ...requesting("1") });
  await s.pass();
  const terminating = () =>
    s.api.all(Pods).flatMap((pod) => (pod.metadata.deletionTimestamp ? [pod.metadata.name] : []));
  assert.deepEqual(terminating(), ["free"], "although its priority is higher");
  await s.pod("second", { priority: 100, ...requesting("1") });
  await s.pass();
  assert.deepEqual(terminating(), ["guarded", "free"], "a PDB is violated if no other node fits");
});

test("no pods are placed between two terms of leadership", async (t) => {
  const s = setUp(t);
  s.node("w1");
  const term = new AbortController();
  await s.start(term.signal);
  await s.pod("a");
  await s.pass();
  term.abort();
  await s.pod("b");
  await s.pass(60_000);
  assert.deepEqual(s.where(), { a: "w1", b: "" });
  s.lead(new AbortController().signal);
  await s.pass();
  assert.deepEqual(s.where(), { a: "w1", b: "w1" });
});

test("a node without a required feature is skipped, and resources held during a resize remain reserved", async (t) => {
  const s = setUp(t);
  s.node("old", { cpu: "2" });
  const rule = { action: "RestartAllContainers", exitCodes: { operator: "In", values: [1] } };
  await s.pod("restarts", {
    containers: [{ name: "c", image: "i", restartPolicy: "Never", restartPolicyRules: [rule] }],
  });
  await s.pod("shrinks", { ...requesting("500m"), nodeName: "old" });
  const reported = [
    { name: "c", allocatedResources: { cpu: "500m" }, resources: { requests: { cpu: "1500m" } } },
  ];
  const body = { status: { containerStatuses: reported } };
  await s.api.patch(
    Pods,
    "shrinks",
    { type: "merge", body },
    { namespace: "default", subresource: "status" },
  );
  await s.pod("next", requesting("1"));
  await s.start();
  assert.deepEqual(s.where(), { restarts: "", shrinks: "old", next: "" });
  assert.ok(
    s.events().some((event) => event.includes("1 node(s) didn't match Pod's required features")),
  );
});

test("an idle scheduler doesn't wait for a pod's backoff, but for the condition of the last attempt to be written", async (t) => {
  const s = setUp(t);
  s.node("small", { cpu: "1" });
  await s.start();
  const patch = s.api.patch.bind(s.api);
  const slow = Promise.withResolvers<void>();
  s.api.patch = (...args) => slow.promise.then(() => patch(...args));
  await s.pod("a", requesting("2"));
  await s.pass();
  s.node("big");
  await s.pass();
  assert.deepEqual(s.where(), { a: "" });
  slow.resolve();
  await s.pass();
  assert.deepEqual(s.where(), { a: "big" });
});

test("a pod that has just chosen victims waits out its backoff, so that it doesn't choose again", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "1" });
  await s.pod("low", { nodeName: "w1", ...requesting("1") });
  await s.start();
  let deletions = 0;
  s.api.delete = () => new Promise(() => deletions++);
  await s.pod("boss", { priority: 9, ...requesting("1") });
  await s.pass();
  s.node("tiny", { cpu: "100m" });
  await s.pass(500);
  assert.equal(deletions, 1);
});

test("many early attempts with the same result don't hide the event of a later one", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "1" });
  await s.start();
  await s.pod("a", requesting("2"));
  for (let i = 0; i < 30; i++) {
    await s.api.patch(Nodes, "w1", {
      type: "merge",
      body: { metadata: { labels: { round: `${i}` } } },
    });
    await s.pass(200);
  }
  s.node("w2", { cpu: "1" });
  await s.pass(200);
  assert.match(s.events().at(-1)!, /2 Insufficient cpu/);
});

test("the scheduling latency of a pod covers all its attempts", async (t) => {
  const s = setUp(t);
  await s.start();
  await s.pod("a");
  await s.pass(30_000);
  s.node("w1");
  await s.pass(2_000);
  const lines = (await s.metrics()).split("\n");
  for (const line of [
    'scheduler_pod_scheduling_sli_duration_seconds_bucket{le="20.48",attempts="2"} 0',
    'scheduler_pod_scheduling_sli_duration_seconds_bucket{le="40.96",attempts="2"} 1',
    'scheduler_scheduling_attempt_duration_seconds_count{profile="default-scheduler",result="unschedulable"} 1',
    'scheduler_scheduling_attempt_duration_seconds_count{profile="default-scheduler",result="scheduled"} 1',
  ]) {
    assert.ok(lines.includes(line), line);
  }
});
