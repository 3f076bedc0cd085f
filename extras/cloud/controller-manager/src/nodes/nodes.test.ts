import assert from "node:assert/strict";
import { test } from "node:test";
import { type Node, Nodes } from "@flotilla/api";
import { instance } from "../testing/cloud.ts";
import { startControllers } from "../testing/controllers.ts";
import { startNodeController } from "./controller.ts";
import { startNodeLifecycleController } from "./lifecycle-controller.ts";
import { SHUTDOWN, UNINITIALIZED } from "./plan.ts";

const CONTROL_PLANE = { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" };
const node = (name: string, ready: "True" | "False" | "Unknown" = "True"): Node => ({
  metadata: { name },
  spec: { taints: [{ key: UNINITIALIZED, value: "true", effect: "NoSchedule" }, CONTROL_PLANE] },
  status: {
    conditions: [{ type: "Ready", status: ready }],
    addresses: [{ type: "Hostname", address: name }],
  },
});

function setUp() {
  const c = startControllers([startNodeController, startNodeLifecycleController]);
  const find = (name: string) => c.api.all(Nodes).find(({ metadata }) => metadata.name === name);
  const keys = (name: string) => (find(name)?.spec?.taints ?? []).map(({ key }) => key);
  const setReady = async (name: string, status: string) => {
    const found = find(name)!;
    await c.api.updateStatus(Nodes, {
      ...found,
      status: { ...found.status, conditions: [{ type: "Ready", status }] },
    } as Node);
  };
  return { ...c, find, keys, setReady };
}

test("a new node gets its providerID, zone, region and addresses, and loses the uninitialized taint", async () => {
  const c = setUp();
  c.cloud.objects.instances = [instance("a", { addresses: ["172.30.0.21"] })];
  c.api.seed(Nodes, node("a"));
  await c.run();
  const { metadata, spec, status } = c.find("a")!;
  assert.equal(spec!.providerID, "flotilla:///eu-1a/i-a");
  assert.deepEqual(spec!.taints, [CONTROL_PLANE]);
  assert.deepEqual(metadata.labels, {
    "node.kubernetes.io/instance-type": "small",
    "beta.kubernetes.io/instance-type": "small",
    "topology.kubernetes.io/zone": "eu-1a",
    "failure-domain.beta.kubernetes.io/zone": "eu-1a",
    "topology.kubernetes.io/region": "eu-1",
    "failure-domain.beta.kubernetes.io/region": "eu-1",
  });
  assert.deepEqual(status!.addresses, [
    { type: "InternalIP", address: "172.30.0.21" },
    { type: "Hostname", address: "a" },
  ]);
  assert.deepEqual(c.events(), ["Synced: Node synced successfully"]);
  c.stop.abort();
});

test("a node stays uninitialized until the cloud has its instance", async () => {
  const c = setUp();
  c.api.seed(Nodes, node("a"));
  await c.run(500);
  assert.ok(c.keys("a").includes(UNINITIALIZED));
  c.cloud.objects.instances = [instance("a")];
  await c.run(60_000);
  assert.deepEqual(c.keys("a"), [CONTROL_PLANE.key]);
  c.stop.abort();
});

test("a node is deleted with its instance, but not while it is Ready", async () => {
  const c = setUp();
  c.cloud.objects.instances = [instance("a")];
  c.api.seed(Nodes, node("a"));
  await c.run();
  // Another instance with the same name.
  c.cloud.objects.instances = [instance("a", { id: "i-new" })];
  await c.run(10_000);
  assert.ok(c.find("a"));
  await c.setReady("a", "Unknown");
  await c.run(6_000);
  assert.equal(c.find("a"), undefined);
  assert.ok(
    c
      .events()
      .includes("DeletingNode: Deleting node a because it does not exist in the cloud provider"),
  );
  c.stop.abort();
});

test("the node of a stopped instance has a taint until it is Ready again", async () => {
  const c = setUp();
  c.cloud.objects.instances = [instance("a")];
  c.api.seed(Nodes, node("a"));
  await c.run();
  c.cloud.objects.instances = [instance("a", { state: "stopped" })];
  await c.setReady("a", "Unknown");
  await c.run(6_000);
  assert.deepEqual(c.keys("a"), [CONTROL_PLANE.key, SHUTDOWN.key]);
  c.cloud.objects.instances = [instance("a")];
  await c.setReady("a", "True");
  await c.run(6_000);
  assert.deepEqual(c.keys("a"), [CONTROL_PLANE.key]);
  c.stop.abort();
});
