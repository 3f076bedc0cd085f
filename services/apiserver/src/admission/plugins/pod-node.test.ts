import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, MemoryStore } from "../testing/fixture.ts";
import { nodeDeclaredFeatureValidator, podResizeValidator } from "./pod-node.ts";

const store = new MemoryStore().seed("nodes", {
  metadata: { name: "n1", labels: { "kubernetes.io/os": "linux" } },
  status: {
    allocatable: { cpu: "2", memory: "1Gi" },
    declaredFeatures: ["InPlacePodVerticalScalingInitContainers"],
  },
});
const resources = (cpu: string) => ({ requests: { cpu } });
const pod = (spec: object) => ({
  metadata: { name: "p", namespace: "d" },
  spec: { nodeName: "n1", containers: [], ...spec },
});
const resize = { resource: "pods", operation: "UPDATE", subresource: "resize", name: "p" } as const;

test("a change is rejected if it needs a feature that the pod's node hasn't declared", async () => {
  const plugin = nodeDeclaredFeatureValidator({ store });
  const init = (cpu: string) => pod({ initContainers: [{ name: "i", resources: resources(cpu) }] });
  assert.equal(await admit(plugin, resize, init("2"), init("1")), "");
  assert.match(
    await admit(
      plugin,
      resize,
      pod({ resources: resources("2") }),
      pod({ resources: resources("1") }),
    ),
    /pod update requires features InPlacePodLevelResourcesVerticalScaling which are not available on node "n1"/,
  );
});

test("a change that needs no feature is allowed on a node that doesn't exist", async () => {
  const plugin = nodeDeclaredFeatureValidator({ store });
  const on = (image: string) => pod({ nodeName: "gone", containers: [{ name: "c", image }] });
  assert.equal(await admit(plugin, { ...resize, subresource: "" }, on("i:2"), on("i:1")), "");
});

test("a resize beyond the node's allocatable resources is rejected", async () => {
  const plugin = podResizeValidator({ store });
  const of = (cpu: string) => pod({ containers: [{ name: "c", resources: resources(cpu) }] });
  assert.equal(await admit(plugin, resize, of("2"), of("1")), "");
  assert.match(
    await admit(plugin, resize, of("3"), of("1")),
    /enough allocatable resources: cpu, requested: 3000, allocatable: 2000/,
  );
});

test("a resize is rejected on a non-Linux node, but not on one without an OS label", async () => {
  const of = (cpu: string) => pod({ containers: [{ name: "c", resources: resources(cpu) }] });
  const on = (labels: object) => {
    const node = {
      metadata: { name: "n1", labels: { ...labels } },
      status: { allocatable: { cpu: "2" } },
    };
    return admit(
      podResizeValidator({ store: new MemoryStore().seed("nodes", node) }),
      resize,
      of("2"),
      of("1"),
    );
  };
  assert.equal(await on({}), "");
  assert.match(await on({ "kubernetes.io/os": "windows" }), /only supported on linux nodes/);
});
