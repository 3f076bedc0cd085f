import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, DeviceClasses, Nodes, Pods } from "@flotilla/api";
import { requesting, setUp } from "./testing/harness.ts";

test("a pod is retried when the kubelet has shrunk another one", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "2" });

  const setAllocated = (cpu: string) => {
    const body = {
      status: {
        containerStatuses: [
          { name: "c", allocatedResources: { cpu }, resources: { requests: { cpu } } },
        ],
      },
    };
    return s.api.patch(
      Pods,
      "shrinks",
      { type: "merge", body },
      { namespace: "default", subresource: "status" },
    );
  };

  await s.pod("shrinks", { ...requesting("1"), nodeName: "w1" });
  await setAllocated("2");
  await s.pod("next", requesting("1"));
  await s.start();
  assert.equal(s.where()["next"], "");

  await setAllocated("1");
  await s.pass(2_000);
  assert.equal(s.where()["next"], "w1");
});

test("a pod is retried when a node declares the feature that it needs", async (t) => {
  const s = setUp(t);
  s.node("w1");
  const rule = { action: "RestartAllContainers", exitCodes: { operator: "In", values: [1] } };
  await s.pod("a", {
    containers: [{ name: "c", image: "i", restartPolicy: "Never", restartPolicyRules: [rule] }],
  });
  await s.start();
  const body = { status: { declaredFeatures: ["RestartAllContainersOnContainerExits"] } };
  await s.api.patch(Nodes, "w1", { type: "merge", body }, { subresource: "status" });
  await s.pass(2_000);
  assert.deepEqual(s.where(), { a: "w1" });
});

test("a pod is retried when the bind of the pod that took its capacity has failed", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "1" });
  await s.pod("refused", requesting("1"));
  await s.pod("next", requesting("1"));
  s.api.react("create", "pods", ({ subresource, name }) => {
    if (subresource === "binding" && name === "refused") throw apiError("Forbidden", "no");
    return undefined;
  });
  await s.start();
  await s.pass(30_000);
  assert.deepEqual(s.where(), { refused: "", next: "w1" });
  assert.ok(
    s.events().includes('Warning FailedScheduling running Bind plugin "DefaultBinder": no'),
  );
});

test("a pod is retried when the node of an empty topology domain is deleted", async (t) => {
  const s = setUp(t);
  s.node("w1");
  s.node("w2", { unschedulable: true });
  const labelSelector = { matchLabels: { app: "a" } };
  const constraint = {
    maxSkew: 1,
    topologyKey: "kubernetes.io/hostname",
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector,
  };
  await s.pod("there", { nodeName: "w1" }, { app: "a" });
  await s.pod("next", { topologySpreadConstraints: [constraint] }, { app: "a" });
  await s.start();
  assert.equal(s.where()["next"], "");
  await s.api.delete(Nodes, "w2");
  await s.pass(2_000);
  assert.equal(s.where()["next"], "w1");
});

test("a pod is retried when a device class offers its extended resource", async (t) => {
  const s = setUp(t);
  s.node("w1");
  const gpu = { "example.com/gpu": "1" };
  await s.pod("a", {
    containers: [{ name: "c", image: "i", resources: { requests: gpu, limits: gpu } }],
  });
  await s.start();
  assert.match(s.events().at(-1)!, /1 Insufficient example.com\/gpu/);
  await s.api.create(DeviceClasses, {
    metadata: { name: "gpu" },
    spec: { extendedResourceName: "example.com/gpu" },
  });
  await s.pass(2_000);
  assert.match(s.events().at(-1)!, /1 cannot allocate all claims. still not schedulable, /);
});

test("a deleted pod that waits for a finalizer gets an event when it is skipped", async (t) => {
  const s = setUp(t);
  s.node("w1", { cpu: "1" });
  await s.pod("large", requesting("2"));
  await s.api.patch(
    Pods,
    "large",
    { type: "merge", body: { metadata: { finalizers: ["example.com/keep"] } } },
    { namespace: "default" },
  );
  await s.start();
  await s.api.delete(Pods, "large", { namespace: "default" });
  await s.pass(2_000);
  assert.equal(s.events().length, 1);
  s.node("w2");
  await s.pass(2_000);
  assert.deepEqual(s.events().slice(1), [
    "Warning FailedScheduling skip schedule deleting pod: default/large",
  ]);
  assert.deepEqual(s.where(), { large: "" });
});
