import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import {
  DeviceClasses,
  Nodes,
  type PodSpec,
  Pods,
  ResourceClaims,
  ResourceSlices,
} from "@flotilla/api";
import { asStored } from "@flotilla/client/fake/index.ts";
import { readConfiguration } from "../configuration/read.ts";
import { DEFAULT_PLUGINS } from "../plugins/index.ts";
import { setUp } from "../testing/harness.ts";
import { classOffering, deviceNeeds } from "./extended-resources.ts";

const GPU = "example.com/gpu";
const container = (name: string, count: number, more = {}) => ({
  name,
  image: "i",
  resources: { requests: { cpu: "1", [GPU]: String(count) }, limits: { [GPU]: String(count) } },
  ...more,
});
const gpuClass = (name: string, creationTimestamp = "2026-01-01T00:00:00Z") => ({
  metadata: { name, creationTimestamp },
  spec: { extendedResourceName: GPU },
});

test("the newest class that offers a resource counts; every class also offers one of its own name", () => {
  const classes = [gpuClass("a"), gpuClass("new", "2026-02-01T00:00:00Z"), gpuClass("b")];
  const found = (name: string) => classOffering(name, classes.map(asStored))?.metadata.name;
  assert.deepEqual(
    [found(GPU), found("deviceclass.resource.kubernetes.io/b"), found("example.com/other")],
    ["new", "b", undefined],
  );
});

test("init containers use the devices of later containers, and share one request for the rest", () => {
  const getNeeds = (spec: PodSpec) => {
    const { requests, mappings } = deviceNeeds(spec, new Map([[GPU, gpuClass("gpu")]]));
    return {
      requests: requests.map(
        ({ name, exactly }) => `${name}: ${exactly!.count} ${exactly!.deviceClassName}`,
      ),
      mappings: mappings.map(({ containerName, requestName }) => `${containerName} ${requestName}`),
    };
  };

  assert.deepEqual(
    getNeeds({ containers: [container("a", 1), container("b", 2), { name: "c", image: "i" }] }),
    {
      requests: ["container-0-request-1: 1 gpu", "container-1-request-1: 2 gpu"],
      mappings: ["a container-0-request-1", "b container-1-request-1"],
    },
  );

  const initContainers = [
    container("sidecar", 1, { restartPolicy: "Always" }),
    container("one", 1),
    container("three", 3),
    container("four", 4),
  ];
  assert.deepEqual(getNeeds({ initContainers, containers: [container("main", 2)] }), {
    requests: [
      "container-0-request-1: 1 gpu",
      "container-3-request-1: 2 gpu",
      "container-4-request-1: 2 gpu",
    ],
    mappings: [
      "sidecar container-0-request-1",
      "main container-4-request-1",
      "one container-4-request-1",
      "three container-4-request-1",
      "three container-3-request-1",
      "four container-4-request-1",
      "four container-3-request-1",
    ],
  });
});

test("a pod that requests an extended resource gets devices of the class that offers it", async (t) => {
  const s = setUp(t);
  s.node("w1");
  s.node("w2");
  s.api.seed(DeviceClasses, gpuClass("gpu"));
  const pool = { name: "w2", generation: 1, resourceSliceCount: 1 };
  const devices = [{ name: "gpu-0" }, { name: "gpu-1" }];
  s.api.seed(ResourceSlices, {
    metadata: { name: "w2-gpus" },
    spec: { driver: "toy.example.com", nodeName: "w2", pool, devices },
  });
  await s.start();

  await Promise.all([
    s.pod("a", { containers: [container("c", 2)] }),
    s.pod("b", { containers: [container("c", 1)] }),
  ]);
  await s.pass(500);
  assert.deepEqual(s.where(), { a: "w2", b: "" });
  assert.match(s.events().join("\n"), /0\/2 nodes are available: 2 cannot allocate all claims/);

  const [claim, ...others] = s.api.all(ResourceClaims);
  assert.deepEqual(
    [others.length, claim!.status?.reservedFor?.map(({ name }) => name)],
    [0, ["a"]],
  );
  assert.match(claim!.metadata.name!, /^a-extended-resources-/);

  const mapping = { containerName: "c", resourceName: GPU, requestName: "container-0-request-1" };
  const pod = s.api.all(Pods).find(({ metadata }) => metadata.name === "a")!;
  assert.deepEqual(pod.status?.extendedResourceClaimStatus, {
    requestMappings: [mapping],
    resourceClaimName: claim!.metadata.name,
  });
});

/**
 * Creates a pod that has a claim for the only device, but whose binds fail until `restore` is
 * called.
 */
async function failingToBind(t: TestContext) {
  const s = setUp(t);
  s.node("w1");
  s.api.seed(DeviceClasses, gpuClass("gpu"));
  const pool = { name: "w1", generation: 1, resourceSliceCount: 1 };
  s.api.seed(ResourceSlices, {
    metadata: { name: "gpus" },
    spec: { driver: "toy.example.com", nodeName: "w1", pool, devices: [{ name: "gpu-0" }] },
  });
  const bind = s.api.createSubresource.bind(s.api);
  let broken = true;
  s.api.createSubresource = (async (...args: Parameters<typeof bind>) => {
    if (broken) throw new Error("no response");
    return bind(...args);
  }) as typeof bind;
  await s.start();
  await s.pod("a", { containers: [container("c", 1)] });
  await s.pass(500);
  const restore = () => {
    broken = false;
  };
  return { ...s, restore };
}

test("a claim that was left by a failed attempt is replaced", async (t) => {
  const s = await failingToBind(t);
  const names = () => s.api.all(ResourceClaims).map(({ metadata }) => metadata.name);
  const [first, ...none] = names();
  assert.deepEqual([s.where()["a"], none], ["", []]);
  s.restore();
  await s.pass(15_000);
  assert.equal(s.where()["a"], "w1");
  assert.equal(names().length, 1);
  assert.notEqual(names()[0], first);
});

test("a claim that was left by a failed attempt is deleted if the pod goes to a node that has the resource itself", async (t) => {
  const s = await failingToBind(t);
  await s.api.patch(Nodes, "w1", { type: "merge", body: { spec: { unschedulable: true } } });
  s.api.seed(Nodes, {
    metadata: { name: "w2" },
    spec: {},
    status: { allocatable: { cpu: "4", pods: "10", [GPU]: "1" } },
  });
  s.restore();
  await s.pass(15_000);
  assert.deepEqual([s.where(), s.api.all(ResourceClaims)], [{ a: "w2" }, []]);
  assert.equal(s.api.all(Pods)[0]!.status?.extendedResourceClaimStatus, undefined);
});

test("a scoring strategy counts the devices that provide an extended resource", async (t) => {
  const args = { scoringStrategy: { type: "MostAllocated", resources: [{ name: GPU }] } };
  const profiles = [{ pluginConfig: [{ name: "NodeResourcesFit", args }] }];
  const text = JSON.stringify({
    apiVersion: "kubescheduler.config.k8s.io/v1",
    kind: "KubeSchedulerConfiguration",
    profiles,
  });

  const s = setUp(t, readConfiguration(text, DEFAULT_PLUGINS));
  s.api.seed(DeviceClasses, gpuClass("gpu"));
  // Without a score for devices, the balance of CPU and memory would favor w1.
  for (const [name, cpu, count] of [
    ["w1", "64", 4],
    ["w2", "4", 3],
    ["w3", "4", 5],
  ] as const) {
    s.node(name, { cpu });
    const devices = Array.from({ length: count }, (_, index) => ({ name: `gpu-${index}` }));
    const pool = { name, generation: 1, resourceSliceCount: 1 };
    s.api.seed(ResourceSlices, {
      metadata: { name },
      spec: { driver: "toy.example.com", nodeName: name, pool, devices },
    });
  }
  await s.start();

  for (const [name, count] of [
    ["a", 3],
    ["b", 1],
    ["c", 1],
    ["d", 4],
    ["e", 1],
  ] as const) {
    await s.pod(name, { containers: [container("c", count)] });
    await s.pass(500);
  }
  assert.deepEqual(s.where(), { a: "w2", b: "w1", c: "w1", d: "w3", e: "w3" });
});
