import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { apiError, DeviceClasses, Pods, ResourceClaims, ResourceSlices } from "@flotilla/api";
import { requesting, setUp } from "../testing/harness.ts";

const TEN_MINUTES_MS = 600_000;
const driver = "fabric.example.com";

/** A pod that waits for a device, which its driver attaches to one of the nodes w1 and w2. */
async function waiting(t: TestContext) {
  const s = setUp(t);
  s.node("w1");
  s.node("w2");

  s.api.seed(DeviceClasses, { metadata: { name: "gpu" }, spec: {} });
  const conditions = {
    bindingConditions: ["Attached"],
    bindingFailureConditions: ["AttachFailed"],
  };
  const pool = { name: "chassis", generation: 1, resourceSliceCount: 1 };
  const devices = [{ name: "gpu-0", bindsToNode: true, ...conditions }];
  s.api.seed(ResourceSlices, {
    metadata: { name: "chassis" },
    spec: { driver, allNodes: true, pool, devices },
  });

  const requests = [
    { name: "one", exactly: { deviceClassName: "gpu", allocationMode: "ExactCount", count: 1 } },
  ];
  s.api.seed(ResourceClaims, {
    metadata: { namespace: "default", name: "gpu" },
    spec: { devices: { requests } },
  });

  await s.start();
  await s.pod("train", {
    resourceClaims: [{ name: "gpu", resourceClaimName: "gpu" }],
    ...requesting("1"),
  });
  await s.pass();

  const claim = () => s.api.all(ResourceClaims)[0]!;
  const report = async (type: string, reason: string, message: string) => {
    const condition = {
      type,
      status: "True",
      reason,
      message,
      lastTransitionTime: "2026-01-01T00:00:00Z",
    };
    const status = {
      ...claim().status,
      devices: [{ driver, pool: "chassis", device: "gpu-0", conditions: [condition] }],
    };
    await s.api.updateStatus(ResourceClaims, { ...claim(), status });
    await s.pass(1_000);
  };

  return { ...s, claim, report };
}

test("a pod is bound after its device was attached to the node, and the claim can't be used on other nodes", async (t) => {
  const s = await waiting(t);
  await s.pass(60_000);
  assert.deepEqual(s.where(), { train: "" });
  const { allocation } = s.claim().status!;
  const node = allocation!.nodeSelector!.nodeSelectorTerms[0]!.matchFields![0]!.values![0]!;
  assert.deepEqual(s.events(), [
    `Normal BindingConditionsPending waiting for binding conditions for device on node ${node}`,
  ]);
  assert.deepEqual(allocation!.devices!.results![0]!.bindingConditions, ["Attached"]);
  await s.report("Attached", "Done", "");
  assert.deepEqual(s.where(), { train: node });
});

test("the claim of a device that can't be attached is deallocated, and the pod is retried", async (t) => {
  const s = await waiting(t);
  const allocated = s.claim().status!.allocation!.allocationTimestamp;
  await s.report("AttachFailed", "LinkDown", "port 3 is dark");
  const why =
    'running PreBind plugin "DynamicResources": device binding failed: claim=gpu, reason=LinkDown, message="port 3 is dark"';
  assert.ok(s.events().includes(`Warning FailedScheduling ${why}`), s.events().join("\n"));
  await s.pass(11_000);
  assert.notEqual(s.claim().status!.allocation!.allocationTimestamp, allocated);
  assert.equal(
    s.claim().status!.devices,
    undefined,
    "the failure belonged to the first allocation",
  );
  await s.report("Attached", "Done", "");
  assert.notEqual(s.where()["train"], "");
});

test("a device that is being attached isn't released because of a transient API error", async (t) => {
  const s = await waiting(t);
  const allocated = s.claim().status!.allocation!.allocationTimestamp;
  const get = s.api.get;
  s.api.get = async () => {
    s.api.get = get; // the next call works again
    throw apiError("ServiceUnavailable", "no API server is available");
  };
  await s.pass(12_000);
  assert.equal(s.claim().status!.allocation!.allocationTimestamp, allocated);
  await s.report("Attached", "Done", "");
  assert.notEqual(s.where()["train"], "");
});

test("the scheduler releases a device that isn't ready after ten minutes", async (t) => {
  const s = await waiting(t);
  await s.pass(TEN_MINUTES_MS + 1_000);
  assert.match(s.events().join("\n"), /FailedScheduling .* device binding timeout: claim=gpu/);
});

test("the wait for a device is canceled when its pod is deleted", async (t) => {
  const s = await waiting(t);
  await s.api.delete(Pods, "train", { namespace: "default" });
  await s.api.updateStatus(ResourceClaims, { ...s.claim(), status: {} });
  await s.pass(2_000);
  assert.deepEqual(s.claim().status, {});
});

test("a pod that is preempted while it waits for its device releases the device, and is not deleted", async (t) => {
  const s = await waiting(t);
  const node = s.api.all(Pods)[0]!.status!.nominatedNodeName!;
  await s.pod("boss", {
    priority: 9,
    nodeSelector: { "kubernetes.io/hostname": node },
    ...requesting("4"),
  });
  await s.pass();
  assert.deepEqual(s.claim().status, {});
  await s.pass(2_000);
  assert.deepEqual(s.where(), { train: "", boss: node });
});
