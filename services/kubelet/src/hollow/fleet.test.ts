import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { isConditionTrue, Leases, Nodes, type Pod, Pods } from "@flotilla/api";
import { hollowPool } from "@flotilla/api/hollow.ts";
import { silentLogger as log, seededRandom } from "@flotilla/base";
import { createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { type DesiredNodes, Fleet } from "./fleet.ts";
import { RequestWindow } from "./window.ts";

const pools = [hollowPool({ count: 2, capacity: { "nvidia.com/gpu": "1" } })];

async function setUp(t: TestContext) {
  const clock = new FakeClock();
  const random = seededRandom(1);
  const client = new FakeApiClient(clock);
  const stopped = new AbortController();
  const sharedInformers = createInformerFactory({ clock, random, log, client });
  sharedInformers.start(stopped.signal);

  const server = { address: "127.0.0.1", port: 10250 };
  // With a window of one, a node that kept its place during a fault would block the other.
  const window = new RequestWindow(1);
  const fleet = new Fleet({
    clock,
    random,
    getLog: () => log,
    getClient: () => client,
    window,
    sharedInformers,
    server,
    events: "warnings",
  });
  t.after(() => {
    fleet.apply({ pools: [] });
    stopped.abort();
  });

  // A pod starts without any timer, in more microtasks than the fake clock waits for.
  const run = async (runMs: number) => {
    for (let leftMs = runMs; leftMs > 0; leftMs -= 250) {
      await setImmediate();
      clock.advance(250);
    }
    await setImmediate();
  };

  const apply = async (faults: Partial<DesiredNodes>, runMs: number) => {
    fleet.apply({ pools, ...faults });
    await run(runMs);
  };

  await apply({}, 1000);

  const addPod = (name: string, nodeName: string, { metadata, spec }: Partial<Pod> = {}) =>
    client.create(Pods, {
      metadata: { name, namespace: "default", ...metadata },
      spec: { nodeName, containers: [{ name: "c", image: "nginx:1" }], ...spec },
    });
  const getStatus = async (name: string) =>
    (await client.get(Pods, name, { namespace: "default" })).status!;
  const renewed = async (name: string) =>
    (await client.get(Leases, name, { namespace: "kube-node-lease" })).spec?.renewTime;
  return { run, client, fleet, apply, addPod, getStatus, renewed };
}

test("nodes register with the settings of their pool, and then only renew their leases", async (t) => {
  const { run, client, fleet } = await setUp(t);
  assert.equal(fleet.starting(), 0);
  const { metadata, spec, status } = await client.get(Nodes, "hollow-2");
  assert.equal(metadata.labels?.["topology.kubernetes.io/zone"], "zone-b");
  assert.equal(spec?.podCIDR, "240.0.1.0/24");
  assert.equal(status?.allocatable?.["nvidia.com/gpu"], "1");
  assert.ok(isConditionTrue(status?.conditions, "Ready"));
  assert.deepEqual(
    client.writes("nodes").map(({ verb }) => verb),
    ["create", "create"],
  );
  const before = client.actions.length;
  await run(25_000);
  assert.deepEqual(
    client.actions.slice(before).map(({ verb, resource }) => `${verb} ${resource}`),
    Array(4).fill("update leases"),
  );
});

test("a pod is running after one write, and init containers and pods with a run time complete", async (t) => {
  const { run, client, addPod, getStatus } = await setUp(t);
  await addPod("web", "hollow-1", {
    spec: {
      securityContext: { runAsNonRoot: true },
      containers: [{ name: "c", image: "nginx:1" }],
    },
  });
  await run(1000);
  assert.equal((await getStatus("web")).phase, "Running");
  assert.equal(client.writes("pods").filter(({ verb }) => verb === "patch").length, 1);
  const metadata = { annotations: { "flotilla.dev/run-time": "4s" } };
  const containers = (name: string) => [{ name, image: "busybox:1" }];
  await addPod("batch", "hollow-1", {
    metadata,
    spec: { restartPolicy: "Never", initContainers: containers("i"), containers: containers("c") },
  });
  await run(3000);
  assert.equal((await getStatus("batch")).phase, "Running");
  await run(3000);
  assert.equal((await getStatus("batch")).phase, "Succeeded");
});

for (const [fault, restarts] of [
  ["paused", 0],
  ["partitioned", 0],
  ["down", 1],
] as const) {
  test(`a node that is ${fault} renews no lease and sees no pod, and catches up afterward`, async (t) => {
    const { run, client, apply, addPod, getStatus, renewed } = await setUp(t);
    await addPod("old", "hollow-1");
    await run(1000);
    const before = await renewed("hollow-1");
    await apply({ [fault]: ["hollow-1"] }, 0);
    await addPod("new", "hollow-1");
    await addPod("other", "hollow-2");
    const conditions = [{ type: "Ready", status: "Unknown" }];
    await client.patch(
      Nodes,
      "hollow-1",
      { type: "strategic", body: { status: { conditions } } },
      { subresource: "status" },
    );
    await run(30_000);
    assert.equal(await renewed("hollow-1"), before);
    assert.equal((await getStatus("new")).phase, "Pending");
    assert.equal((await getStatus("other")).phase, "Running");

    await apply({}, 2000);
    assert.notEqual(await renewed("hollow-1"), before);
    assert.ok(isConditionTrue((await client.get(Nodes, "hollow-1")).status?.conditions, "Ready"));
    assert.equal((await getStatus("new")).phase, "Running");
    assert.equal((await getStatus("old")).containerStatuses?.[0]?.restartCount, restarts);
  });
}
