import assert from "node:assert/strict";
import { test } from "node:test";
import { Pods, ReplicationControllers, StatefulSets } from "@flotilla/api";
import { requesting, setUp } from "../testing/harness.ts";

const HOSTNAME = "kubernetes.io/hostname";

for (const kind of ["StatefulSet", "ReplicationController"]) {
  test(`the pods of a ${kind} are spread without a service`, async (t) => {
    const s = setUp(t);
    s.node("large", { cpu: "64", memory: "128Gi" });
    s.node("small");
    const metadata = { namespace: "default", name: "db" };
    const labels = { app: "db" };
    s.api.seed(StatefulSets, {
      metadata,
      spec: { selector: { matchLabels: labels }, template: {} },
    });
    s.api.seed(ReplicationControllers, { metadata, spec: { selector: labels } });
    await s.start();

    const ownerReferences = [
      {
        apiVersion: kind === "StatefulSet" ? "apps/v1" : "v1",
        kind,
        name: "db",
        uid: "u",
        controller: true,
      },
    ];
    for (const name of ["a", "b"]) {
      const spec = { containers: [{ name: "c", image: "i" }] };
      await s.api.create(Pods, {
        metadata: { namespace: "default", name, labels, ownerReferences },
        spec,
      });
    }

    await s.pass();
    assert.deepEqual(s.where(), { a: "large", b: "small" });
  });
}

test("a topology constraint with an empty selector counts no pods", async (t) => {
  const s = setUp(t);
  s.node("w1");
  s.node("w2", { unschedulable: true });
  await s.pod("there", { nodeName: "w1" });
  const constraint = {
    maxSkew: 1,
    topologyKey: HOSTNAME,
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector: {},
  };
  await s.pod("a", { topologySpreadConstraints: [constraint] });
  await s.start();
  assert.equal(s.where()["a"], "w1");
});

test("an anti-affinity with matchLabelKeys still holds after the label of its pod has changed", async (t) => {
  const s = setUp(t);
  s.node("w1");
  const labelSelector = { matchExpressions: [{ key: "team", operator: "In", values: ["old"] }] };
  const term = { topologyKey: HOSTNAME, labelSelector, matchLabelKeys: ["team"] };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  await s.pod("there", { nodeName: "w1", affinity });
  await s.api.patch(
    Pods,
    "there",
    { type: "merge", body: { metadata: { labels: { team: "new" } } } },
    { namespace: "default" },
  );
  await s.pod("a", {}, { team: "old" });
  await s.start();
  assert.equal(s.where()["a"], "");
});

test("the event of a pod that names its node only reports what is wrong with this node", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "1" });
  s.node("w2");
  s.node("w3", { unschedulable: true });
  const nodeSelectorTerms = [
    { matchFields: [{ key: "metadata.name", operator: "In", values: ["w1"] }] },
  ];
  await s.pod("a", {
    ...requesting("2"),
    affinity: {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    },
  });
  await s.start();
  assert.match(
    s.events()[0]!,
    /available: 1 Insufficient cpu, 2 node\(s\) didn't satisfy plugin\(s\) \[NodeAffinity\]\. /,
  );
});

test("the event reports a node affinity that requires two different node names", async (t) => {
  const s = setUp(t);
  s.node("w1");
  const nodeSelectorTerms = [
    {
      matchFields: ["w1", "w2"].map((name) => ({
        key: "metadata.name",
        operator: "In",
        values: [name],
      })),
    },
  ];
  await s.pod("a", {
    affinity: {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    },
  });
  await s.start();
  assert.match(s.events()[0]!, /available: pod affinity terms conflict\. /);
});

test("in a large cluster whose nodes were added zone by zone, a scheduling cycle evaluates nodes of every zone", async (t) => {
  const s = setUp(t);
  const zone = "topology.kubernetes.io/zone";
  for (const name of ["a", "b"]) {
    for (let i = 0; i < 110; i++) s.node(`${name}${i}`, { labels: { [zone]: name } });
  }
  const preferred = {
    weight: 100,
    preference: { matchExpressions: [{ key: zone, operator: "In", values: ["b"] }] },
  };
  await s.pod("p", {
    affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [preferred] } },
  });
  await s.start();
  assert.match(s.where()["p"]!, /^b/);
});
