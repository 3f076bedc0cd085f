import assert from "node:assert/strict";
import { test } from "node:test";
import { DeviceClasses, Pods, ResourceClaims, ResourceSlices } from "@flotilla/api";
import { buildProfile } from "../configuration/profile.ts";
import { extendedClaim } from "../devices/extended-resources.ts";
import { setUp } from "../testing/harness.ts";
import { awaitsClaims } from "./dynamic-resources.ts";
import { DEFAULT_PLUGINS } from "./index.ts";

const uses = (resourceClaimName: string) => ({
  resourceClaims: [{ name: "gpu", resourceClaimName }],
});

/** A scheduler with two nodes, of which w2 has a device. */
async function withDevice(t: Parameters<typeof setUp>[0], config?: Parameters<typeof setUp>[1]) {
  const s = setUp(t, config);
  s.node("w1");
  s.node("w2");
  s.api.seed(DeviceClasses, { metadata: { name: "gpu" }, spec: {} });
  const pool = { name: "w2", generation: 1, resourceSliceCount: 1 };
  s.api.seed(ResourceSlices, {
    metadata: { name: "w2-gpus" },
    spec: { driver: "toy.example.com", nodeName: "w2", pool, devices: [{ name: "gpu-0" }] },
  });

  const claim = (name: string) => {
    const requests = [
      { name: "one", exactly: { deviceClassName: "gpu", allocationMode: "ExactCount", count: 1 } },
    ];
    s.api.seed(ResourceClaims, {
      metadata: { namespace: "default", name },
      spec: { devices: { requests } },
    });
  };

  const getState = (name: string) => {
    const { status, metadata } = s.api
      .all(ResourceClaims)
      .find((one) => one.metadata.name === name)!;
    const devices = status?.allocation?.devices?.results?.map(({ device }) => device);
    return {
      devices,
      users: status?.reservedFor?.map((user) => user.name),
      finalizers: metadata.finalizers,
    };
  };

  await s.start();
  return { ...s, claim, getState };
}

test("a pod goes to a node with a free device, and its claim names the device and the pod", async (t) => {
  const s = await withDevice(t);
  s.claim("shared");
  await s.pod("a", uses("shared"));
  await s.pass();
  await s.pod("b", uses("shared"));
  await s.pass();
  assert.deepEqual(s.where(), { a: "w2", b: "w2" }, "both pods use the same claim");
  assert.deepEqual(s.getState("shared"), {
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

test("the events of a pod whose devices can't be allocated give the reason", async (t) => {
  const s = setUp(t);
  s.node("w1");
  await s.start();

  const listRejections = () =>
    s
      .events()
      .flatMap(
        (event) =>
          /^Warning FailedScheduling 0\/1 nodes are available: (.*?)\. /.exec(event)?.[1] ?? [],
      );
  await s.pod("own", uses("shared"));
  await s.pass();
  assert.deepEqual(listRejections(), ['resourceclaim.resource.k8s.io "shared" not found']);

  const requests = [{ name: "one", exactly: { deviceClassName: "gpu" } }];
  s.api.seed(ResourceClaims, {
    metadata: { namespace: "default", name: "shared" },
    spec: { devices: { requests } },
  });
  await s.pass(2_000);
  assert.equal(listRejections().at(-1), "request one: device class gpu does not exist");

  s.api.seed(DeviceClasses, { metadata: { name: "gpu" }, spec: {} });
  await s.pass(4_000);
  assert.equal(listRejections().at(-1), "1 cannot allocate all claims");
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
  const expression =
    '!("size" in device.attributes["toy.example.com"]) || device.attributes["toy.example.com"].size > 3';
  const requests = [
    { name: "one", exactly: { deviceClassName: "gpu", selectors: [{ cel: { expression } }] } },
  ];
  s.api.seed(ResourceClaims, {
    metadata: { namespace: "default", name: "picky" },
    spec: { devices: { requests } },
  });

  const pod = await s.pod("a", uses("picky"));
  await s.pass();
  assert.deepEqual(s.where(), { a: "" });

  const condition = s.api.all(Pods).find(({ metadata }) => metadata.name === pod.metadata.name)
    ?.status?.conditions?.[0];
  assert.equal(condition?.reason, "SchedulerError");
  assert.match(
    condition?.message ?? "",
    /^running "DynamicResources" filter plugin: claim default\/picky: selector #0: CEL runtime error: /,
  );
});

test("no event is written for a pod while its claim has not been created from the template", async (t) => {
  const s = setUp(t);
  s.node("w1");
  await s.start();
  const created = await s.pod("train", {
    resourceClaims: [{ name: "gpu", resourceClaimTemplateName: "one-gpu" }],
  });
  await s.pass(5_000);
  assert.deepEqual(s.events(), []);
  const resourceClaimStatuses = [{ name: "gpu", resourceClaimName: "train-gpu-x" }];
  await s.api.updateStatus(Pods, {
    ...created,
    status: { ...created.status, resourceClaimStatuses },
  });
  await s.pass();
  assert.match(s.events()[0]!, /"train-gpu-x" not found/);
});

test("a pod waits for the claims of its templates, except for those that its status lists without a name", () => {
  const spec = {
    containers: [],
    resourceClaims: [{ name: "gpu", resourceClaimTemplateName: "one-gpu" }],
  };
  assert.equal(awaitsClaims({ metadata: {}, spec }), true);
  assert.equal(
    awaitsClaims({ metadata: {}, spec, status: { resourceClaimStatuses: [{ name: "gpu" }] } }),
    false,
  );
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

  const firstAvailable = ["big", "gpu"].map((name) => ({
    name,
    deviceClassName: name,
    allocationMode: "ExactCount",
    count: 1,
  }));
  const requests = [{ name: "one", firstAvailable }];
  s.api.seed(ResourceClaims, {
    metadata: { namespace: "default", name: "best" },
    spec: { devices: { requests } },
  });

  await s.pod("other", { nodeName: "w1" });
  await s.pass();
  await s.pod("a", uses("best"));
  await s.pass();
  assert.equal(s.where()["a"], "w1");
});

/** Gives the claim "old" a device of a node that doesn't exist any more. */
async function stranded(s: Awaited<ReturnType<typeof withDevice>>, users: string[] = []) {
  s.claim("old");
  const nodeSelector = {
    nodeSelectorTerms: [
      { matchFields: [{ key: "metadata.name", operator: "In", values: ["gone"] }] },
    ],
  };
  const results = [{ request: "one", driver: "toy.example.com", pool: "gone", device: "lost" }];
  const reservedFor = users.map((name) => ({ resource: "pods", name, uid: name }));
  const status = { allocation: { nodeSelector, devices: { results } }, reservedFor };
  await s.api.updateStatus(ResourceClaims, { ...s.api.all(ResourceClaims)[0]!, status });
  await s.pass();
  await s.pod("a", uses("old"));
  await s.pass(3_000);
}

test("an unused claim whose devices fit no node gets other devices", async (t) => {
  const s = await withDevice(t);
  await stranded(s);
  assert.match(
    s.events()[0]!,
    /2 resourceclaim not available on the node\. deallocation of ResourceClaim completed, preemption: /,
  );
  assert.deepEqual([s.where(), s.getState("old").devices], [{ a: "w2" }, ["gpu-0"]]);
});

test("a claim that another pod uses keeps its devices", async (t) => {
  const s = await withDevice(t);
  await stranded(s, ["other"]);
  assert.match(s.events()[0]!, /still not schedulable/);
  assert.deepEqual([s.where(), s.getState("old").devices], [{ a: "" }, ["lost"]]);
});

test("a claim keeps its devices if the profile turns postFilter off", async (t) => {
  const document = {
    schedulerName: "default-scheduler",
    plugins: { postFilter: { disabled: [{ name: "DynamicResources" }] } },
  };
  const s = await withDevice(t, {
    profiles: [buildProfile(document, "profiles[0]", DEFAULT_PLUGINS, 0)],
  });
  await stranded(s);
  assert.deepEqual(s.getState("old").devices, ["lost"]);
});

test("a pod isn't bound with devices that its claim has lost since the decision", async (t) => {
  const s = await withDevice(t);
  s.claim("shared");
  await s.pod("a", uses("shared"));
  await s.pass();
  const updateStatus = s.api.updateStatus;
  s.api.updateStatus = async (type, object) => {
    s.api.updateStatus = updateStatus;
    await s.api.updateStatus(ResourceClaims, { ...s.api.all(ResourceClaims)[0]!, status: {} });
    return s.api.updateStatus(type, object);
  };
  await s.pod("b", uses("shared"));
  await s.pass();
  assert.match(s.events().at(-1)!, /resourceclaim "shared" was deallocated/);
});

test("a claim from an earlier attempt for extended resources is deleted if no node fits", async (t) => {
  const s = await withDevice(t);
  const resources = { requests: { "deviceclass.resource.kubernetes.io/gpu": "2" } };
  const pod = await s.pod("a", { containers: [{ name: "c", image: "i", resources }] });
  await s.api.create(ResourceClaims, extendedClaim(pod, []));
  await s.pass(3_000);
  assert.deepEqual(s.api.all(ResourceClaims), []);
  assert.match(s.events().join("\n"), /deletion of ResourceClaim completed/);
});

test("a pod can only use a claim from its template if it owns the claim", async (t) => {
  const s = await withDevice(t);
  s.claim("made");

  const pod = await s.pod("a", {
    resourceClaims: [{ name: "gpu", resourceClaimTemplateName: "one-gpu" }],
  });
  await s.api.updateStatus(Pods, {
    ...pod,
    status: { resourceClaimStatuses: [{ name: "gpu", resourceClaimName: "made" }] },
  });
  await s.pass();
  assert.match(
    s.events()[0]!,
    /ResourceClaim default\/made was not created for Pod default\/a \(Pod is not owner\)/,
  );

  const ownerReferences = [
    { apiVersion: "v1", kind: "Pod", name: "a", uid: pod.metadata.uid, controller: true },
  ];
  await s.api.patch(
    ResourceClaims,
    "made",
    { type: "merge", body: { metadata: { ownerReferences } } },
    { namespace: "default" },
  );
  await s.pass(3_000);
  assert.deepEqual(s.where(), { a: "w2" });
});
