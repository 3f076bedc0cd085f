import assert from "node:assert/strict";
import { test } from "node:test";
import { DeviceClasses, Pods, ResourceClaims, ResourceSlices } from "@flotilla/api";
import { setUp } from "../testing/rig.ts";
import { awaitsClaims } from "./dynamic-resources.ts";

const uses = (resourceClaimName: string) => ({ resourceClaims: [{ name: "gpu", resourceClaimName }] });

/** A scheduler with two nodes, of which w2 has a device. */
async function withDevice(t: Parameters<typeof setUp>[0]) {
  const s = setUp(t);
  s.node("w1");
  s.node("w2");
  s.api.seed(DeviceClasses, { metadata: { name: "gpu" }, spec: {} });
  const pool = { name: "w2", generation: 1, resourceSliceCount: 1 };
  s.api.seed(ResourceSlices, {
    metadata: { name: "w2-gpus" },
    spec: { driver: "toy.example.com", nodeName: "w2", pool, devices: [{ name: "gpu-0" }] },
  });
  const claim = (name: string) => {
    const requests = [{ name: "one", exactly: { deviceClassName: "gpu", allocationMode: "ExactCount", count: 1 } }];
    s.api.seed(ResourceClaims, { metadata: { namespace: "default", name }, spec: { devices: { requests } } });
  };
  const stateOf = (name: string) => {
    const { status, metadata } = s.api.all(ResourceClaims).find((one) => one.metadata.name === name)!;
    const devices = status?.allocation?.devices?.results?.map(({ device }) => device);
    return { devices, users: status?.reservedFor?.map((user) => user.name), finalizers: metadata.finalizers };
  };
  await s.start();
  return { ...s, claim, stateOf };
}

test("a pod goes to a node with a free device, and its claim names the device and the pod", async (t) => {
  const s = await withDevice(t);
  s.claim("shared");
  await s.pod("a", uses("shared"));
  await s.pass();
  await s.pod("b", uses("shared"));
  await s.pass();
  assert.deepEqual(s.where(), { a: "w2", b: "w2" }, "both pods use the same claim");
  assert.deepEqual(s.stateOf("shared"), {
    devices: ["gpu-0"],
    users: ["a", "b"],
    finalizers: ["resource.kubernetes.io/delete-protection"],
  });
});

test("a second claim waits until the device is released", async (t) => {
  const s = await withDevice(t);
  s.claim("first");
  s.claim("second");
  // Both are decided before the first allocation is in the cache.
  await Promise.all([s.pod("a", uses("first")), s.pod("b", uses("second"))]);
  await s.pass(500);
  assert.deepEqual(s.where(), { a: "w2", b: "" });
  assert.match(s.events().join("\n"), /0\/2 nodes are available: 2 cannot allocate all claims/);
  await s.api.delete(Pods, "a", { namespace: "default" });
  const claim = s.api.all(ResourceClaims).find((one) => one.metadata.name === "first")!;
  await s.api.updateStatus(ResourceClaims, { ...claim, status: {} });
  await s.pass(11_000);
  assert.equal(s.where()["b"], "w2");
});

test("the events of a pod that can't have devices tell why", async (t) => {
  const s = setUp(t);
  s.node("w1");
  await s.start();
  const refusals = () =>
    s.events().flatMap((event) => /^Warning FailedScheduling 0\/1 nodes are available: (.*?)\. /.exec(event)?.[1] ?? []);
  await s.pod("own", uses("shared"));
  await s.pass();
  assert.deepEqual(refusals(), ['resourceclaim.resource.k8s.io "shared" not found']);
  const requests = [{ name: "one", exactly: { deviceClassName: "gpu" } }];
  s.api.seed(ResourceClaims, { metadata: { namespace: "default", name: "shared" }, spec: { devices: { requests } } });
  await s.pass(2_000);
  assert.equal(refusals().at(-1), "request one: device class gpu does not exist");
  s.api.seed(DeviceClasses, { metadata: { name: "gpu" }, spec: {} });
  await s.pass(4_000);
  assert.equal(refusals().at(-1), "1 cannot allocate all claims");
  assert.deepEqual(s.where(), { own: "" });
});

test("a selector that fails for a device keeps the pod from all nodes, also from those that would fit", async (t) => {
  const s = await withDevice(t);
  const broken = { name: "w1", generation: 1, resourceSliceCount: 1 };
  s.api.seed(ResourceSlices, {
    metadata: { name: "w1-gpus" },
    spec: {
      driver: "toy.example.com",
      nodeName: "w1",
      pool: broken,
      devices: [{ name: "gpu-0", attributes: { size: { string: "big" } } }],
    },
  });
  const expression = '!("size" in device.attributes["toy.example.com"]) || device.attributes["toy.example.com"].size > 3';
  const requests = [{ name: "one", exactly: { deviceClassName: "gpu", selectors: [{ cel: { expression } }] } }];
  s.api.seed(ResourceClaims, { metadata: { namespace: "default", name: "picky" }, spec: { devices: { requests } } });
  const pod = await s.pod("a", uses("picky"));
  await s.pass();
  assert.deepEqual(s.where(), { a: "" });
  const condition = s.api.all(Pods).find(({ metadata }) => metadata.name === pod.metadata.name)?.status?.conditions?.[0];
  assert.equal(condition?.reason, "SchedulerError");
  assert.match(condition?.message ?? "", /^running "DynamicResources" filter plugin: claim: selector #0: CEL runtime error: /);
});

test("no event is written for a pod while its claim has not been created from the template", async (t) => {
  const s = setUp(t);
  s.node("w1");
  await s.start();
  const made = await s.pod("train", { resourceClaims: [{ name: "gpu", resourceClaimTemplateName: "one-gpu" }] });
  await s.pass(5_000);
  assert.deepEqual(s.events(), []);
  const resourceClaimStatuses = [{ name: "gpu", resourceClaimName: "train-gpu-x" }];
  await s.api.updateStatus(Pods, { ...made, status: { ...made.status, resourceClaimStatuses } });
  await s.pass();
  assert.match(s.events()[0]!, /"train-gpu-x" not found/);
});

test("a pod waits for the claims of its templates, except for those that its status lists without a name", () => {
  const spec = { containers: [], resourceClaims: [{ name: "gpu", resourceClaimTemplateName: "one-gpu" }] };
  assert.equal(awaitsClaims({ metadata: {}, spec }), true);
  assert.equal(awaitsClaims({ metadata: {}, spec, status: { resourceClaimStatuses: [{ name: "gpu" }] } }), false);
});

test("a pod goes to the node that has the first of its alternatives, even if another one is emptier", async (t) => {
  const s = await withDevice(t);
  const selectors = [{ cel: { expression: 'device.driver == "big.example.com"' } }];
  s.api.seed(DeviceClasses, { metadata: { name: "big" }, spec: { selectors } });
  const pool = { name: "w1", generation: 1, resourceSliceCount: 1 };
  s.api.seed(ResourceSlices, {
    metadata: { name: "w1-gpus" },
    spec: { driver: "big.example.com", nodeName: "w1", pool, devices: [{ name: "gpu-0" }] },
  });
  const firstAvailable = ["big", "gpu"].map((name) => ({ name, deviceClassName: name, allocationMode: "ExactCount", count: 1 }));
  const requests = [{ name: "one", firstAvailable }];
  s.api.seed(ResourceClaims, { metadata: { namespace: "default", name: "best" }, spec: { devices: { requests } } });
  await s.pod("other", { nodeName: "w1" });
  await s.pass();
  await s.pod("a", uses("best"));
  await s.pass();
  assert.equal(s.where()["a"], "w1");
});
