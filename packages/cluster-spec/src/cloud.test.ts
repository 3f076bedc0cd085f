import assert from "node:assert/strict";
import { test } from "node:test";
import { planChange } from "./change.ts";
import { applyCloudDefaults } from "./cloud.ts";
import { DEFAULT_NETWORK } from "./network.ts";
import { type ClusterSpec, defaultNodes, withNode } from "./spec.ts";
import { createSpec, parseUp } from "./testing/up.ts";

test("applies cloud defaults", () => {
  assert.deepEqual(applyCloudDefaults({}), {
    region: "eu-1",
    zones: ["eu-1a", "eu-1b", "eu-1c"],
    nodeGroups: ["pool=0:5:small"],
  });
  const { cloud } = createSpec(
    {},
    "cloud: {zones: [berlin, madrid], nodeGroups: [{name: big, max: 2, type: large}]}",
  );
  assert.deepEqual(cloud, {
    region: "region-1",
    zones: ["berlin", "madrid"],
    nodeGroups: ["big=0:2:large"],
  });
});

test("zone names must be unique", () => {
  assert.throws(() => parseUp({ cloud: "a,a" }), /"a" is not a valid zone name/);
  assert.throws(() => parseUp({ cloud: "A" }), /"A" is not a valid zone name/);
});

test("a cluster's cloud is immutable, and cloud-created nodes don't count as workers", () => {
  const spec: ClusterSpec = {
    name: "a",
    runtime: "process",
    failover: "default",
    apiPort: 6443,
    loadBalancer: "172.30.0.1",
    dockerEndpoint: "",
    network: DEFAULT_NETWORK,
    flags: {},
    cloud: applyCloudDefaults({}),
    nodes: withNode(defaultNodes(1, 2), "worker", { name: "pool-x", cloudManaged: true }),
  };
  assert.deepEqual(planChange({ spec, status: {} }, parseUp({ cloud: "b" })).refused, [
    "--cloud is eu-1a,eu-1b,eu-1c and cannot become b",
  ]);
  assert.deepEqual(planChange({ spec, status: {} }, parseUp({ cloud: true })).refused, []);
  const grown = planChange({ spec, status: {} }, parseUp({ workers: 3 }));
  assert.deepEqual(
    [grown.spec.nodes.map(({ name }) => name), grown.toRemove],
    [["cp1", "worker1", "worker2", "pool-x", "worker3"], []],
  );
  assert.deepEqual(planChange({ spec, status: {} }, parseUp({ workers: 1 })).toRemove, ["worker2"]);
});
