// Requires: linux
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Nodes, Pods } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { makePod, NODE, startHarness } from "../../testing/harness.ts";

let h: Awaited<ReturnType<typeof startHarness>>;
before(async () => {
  h = await startHarness({ config: { nodeCapacity: { cpu: "2", memory: "2Gi" } } });
  await eventually("the node", () => h.node());
  await h.api.patch(Nodes, NODE, { type: "merge", body: { spec: { podCIDR: "10.244.3.0/24" } } });
});
after(() => h.stop());

const both = (cpu: string, memory = "64Mi") => ({
  requests: { cpu, memory },
  limits: { cpu, memory },
});
const container = (name: string, resources: object, extra: object = {}) => ({
  name,
  image: "app:v1",
  imagePullPolicy: "IfNotPresent",
  resources,
  ...extra,
});
const status = (name: string) => h.pod(name)?.status;
const condition = (name: string, type: string) =>
  status(name)?.conditions?.find((c) => c.type === type);

async function run(name: string, resources: object, extra: object = {}): Promise<void> {
  await h.api.create(
    Pods,
    makePod(name, { containers: [container(name, resources, extra)] } as never),
  );
  await eventually("Running", () => status(name)?.phase === "Running");
}
const resizePod = (name: string, spec: object) =>
  h.api.patch(
    Pods,
    name,
    { type: "merge", body: { spec } },
    { namespace: "default", subresource: "resize" },
  );
const resize = (name: string, resources: object, extra: object = {}) =>
  resizePod(name, { containers: [container(name, resources, extra)] });

test("the limits of a running container can be changed, and its status reports them", async () => {
  await run("grows", both("100m"));
  assert.deepEqual(status("grows")!.containerStatuses![0]!.resources, both("100m"));

  await resize("grows", both("200m"));
  await eventually("the new limits", () => h.runtime.calls.includes("update grows 20000 67108864"));
  const reported = await eventually("the status", () => {
    const [first] = status("grows")!.containerStatuses!;
    return first!.resources?.limits?.["cpu"] === "200m" &&
      !condition("grows", "PodResizeInProgress")
      ? first
      : undefined;
  });
  assert.deepEqual(
    [reported.allocatedResources, reported.restartCount],
    [both("200m").requests, 0],
  );
  assert.deepEqual(
    [status("grows")!.observedGeneration, condition("grows", "Ready")!.observedGeneration],
    [2, 2],
  );

  const summary = {
    containers: [
      {
        name: "grows",
        resources: { limits: both("200m").limits, requests: both("200m").requests },
      },
    ],
    generation: 2,
  };
  const event = await eventually("the event", () => h.events("ResizeCompleted")[0]);
  assert.equal(event.message, `Pod resize completed: ${JSON.stringify(summary)}`);
});

test("a container is restarted for a resize if its resizePolicy requires it", async () => {
  const policy = { resizePolicy: [{ resourceName: "memory", restartPolicy: "RestartContainer" }] };
  await run("stubborn", both("100m"), policy);
  await resize("stubborn", both("100m", "128Mi"), policy);
  await eventually(
    "the restart",
    () => status("stubborn")?.containerStatuses?.[0]?.restartCount === 1,
  );
  assert.ok(
    h.events("Killing").some((e) => e.message === "Container stubborn resize requires restart"),
  );
  assert.equal(
    h.runtime.byName("stubborn")!.config.linux!.resources!.memoryLimitInBytes,
    128 * 2 ** 20,
  );
});

test("a resize is infeasible if the node is too small, and deferred if other pods use the resources", async () => {
  await run("neighbor", both("1"));
  await run("wants", both("100m"));

  await resize("wants", both("3"));
  const infeasible = await eventually("Infeasible", () => condition("wants", "PodResizePending"));
  assert.deepEqual(
    [infeasible.reason, infeasible.message],
    ["Infeasible", "Node didn't have enough capacity: cpu, requested: 3000, capacity: 2000"],
  );

  await resize("wants", both("1500m"));
  await eventually("Deferred", () => condition("wants", "PodResizePending")?.reason === "Deferred");
  assert.match(
    condition("wants", "PodResizePending")!.message!,
    /^Node didn't have enough resource: cpu, requested: 1500, used: \d+, capacity: 2000$/,
  );
  assert.deepEqual(
    status("wants")!.containerStatuses![0]!.resources,
    both("100m"),
    "it keeps its current resources",
  );

  for (const name of ["neighbor", "stubborn", "grows"]) {
    await h.api.delete(Pods, name, { namespace: "default", gracePeriodSeconds: 0 });
  }
  await eventually("the deferred resize", () =>
    h.runtime.calls.includes("update wants 150000 67108864"),
  );
  await eventually("no condition", () => !condition("wants", "PodResizePending"));
});

test("if the pod-level limits change, containers without limits inherit them", async () => {
  const buildPod = (cpu: string) => ({
    resources: both(cpu, "256Mi"),
    containers: [container("whole", {})],
  });
  await h.api.create(Pods, makePod("whole", buildPod("100m") as never));
  await eventually("Running", () => status("whole")?.phase === "Running");
  assert.equal(
    h.runtime.byName("whole")!.config.linux!.resources!.memoryLimitInBytes,
    256 * 2 ** 20,
  );
  assert.equal(status("whole")!.qosClass, "Guaranteed");

  h.runtime.calls.length = 0;
  await resizePod("whole", buildPod("200m"));
  await eventually(
    "the status",
    () =>
      status("whole")?.resources?.limits?.["cpu"] === "200m" &&
      !condition("whole", "PodResizeInProgress"),
  );

  const updates = h.runtime.calls
    .filter((call) => /^update (sandbox s\d+|whole)/.test(call))
    .map((call) => call.replace(/ s\d+/, ""));
  const larger = "update sandbox 20000 268435456";
  const containerResources = "update whole 20000 268435456";
  assert.deepEqual(
    [updates, status("whole")!.allocatedResources],
    [[larger, containerResources, larger], both("200m", "256Mi").requests],
  );
});

test("a container that inherits its pod's limit restarts for a new one if its resizePolicy requires it", async () => {
  const resizePolicy = [{ resourceName: "cpu", restartPolicy: "RestartContainer" }];
  const buildPod = (cpu: string) => ({
    resources: both(cpu),
    containers: [container("heir", {}, { resizePolicy })],
  });
  await h.api.create(Pods, makePod("heir", buildPod("10m") as never));
  await eventually("Running", () => status("heir")?.phase === "Running");
  await resizePod("heir", buildPod("20m"));
  await eventually(
    "the restart",
    () =>
      status("heir")!.containerStatuses![0]!.restartCount === 1 &&
      !condition("heir", "PodResizeInProgress"),
  );
});

const sandboxResources = (name: string) =>
  h.runtime.sandboxes.get(h.runtime.byName(name)!.sandboxId)!.config.linux!.resources;
const isResized = (name: string) =>
  status(name)?.observedGeneration === 2 && !condition(name, "PodResizeInProgress");

/**
 * Resizes a pod, and returns the CPU quotas that its sandbox and its container have got, in their
 * order.
 */
async function quotasOfResize(name: string, spec: object): Promise<string[]> {
  const calls = h.runtime.calls.length;
  await resizePod(name, spec);
  await eventually("the resize", () => isResized(name));
  return h.runtime.calls.slice(calls).map((call) => call.replace(/^update | s\d+| \d+$/g, ""));
}

test("a pod started without pod-level resources can get some, even below its container's previous ones", async () => {
  await run("late", both("50m"));
  const quotas = await quotasOfResize("late", {
    resources: both("30m"),
    containers: [container("late", both("20m"))],
  });
  assert.deepEqual(quotas, ["late 2000", "sandbox 3000"]);
});

test("a pod's cgroup has the sum of its containers' resources, and grows before them", async () => {
  await run("summed", both("10m"));
  const settings = () => [
    sandboxResources("summed")?.cpuShares,
    sandboxResources("summed")?.memoryLimitInBytes,
  ];
  assert.deepEqual(settings(), [10, 64 * 2 ** 20]);
  const quotas = await quotasOfResize("summed", {
    containers: [container("summed", both("20m", "70Mi"))],
  });
  assert.deepEqual(quotas, ["sandbox 2000", "summed 2000", "sandbox 2000"]);
  assert.deepEqual(settings(), [20, 70 * 2 ** 20]);
  await run("effortless", {});
  assert.deepEqual(
    [sandboxResources("effortless")?.cpuShares, sandboxResources("effortless")?.memoryLimitInBytes],
    [2, 0],
  );
});

test("a pod with only pod-level requests doesn't keep its container at the old limit", async () => {
  const buildPod = (cpu: string) => ({
    resources: { requests: { cpu: "10m" } },
    containers: [container("capped", { requests: { cpu: "10m" }, limits: { cpu } })],
  });
  await h.api.create(Pods, makePod("capped", buildPod("20m") as never));
  await eventually("Running", () => status("capped")?.phase === "Running");
  assert.deepEqual(await quotasOfResize("capped", buildPod("40m")), [
    "sandbox 4000",
    "capped 4000",
    "sandbox 4000",
  ]);
});

test("containers are resized even if the runtime has no cgroup for their pod", async () => {
  const buildPod = (cpu: string) => ({
    resources: { requests: { cpu: "10m" } },
    containers: [container("bare", { requests: { cpu: "10m" }, limits: { cpu } })],
  });
  await h.api.create(Pods, makePod("bare", buildPod("10m") as never));
  await eventually("Running", () => status("bare")?.phase === "Running");
  h.runtime.sandboxes.get(h.runtime.byName("bare")!.sandboxId)!.config.linux!.resources = undefined;
  assert.deepEqual(await quotasOfResize("bare", buildPod("20m")), ["bare 2000"]);
});

test("the memory limit of one container isn't that of the whole pod, if another container has none", async () => {
  const containers = [
    container("bounded", { limits: { memory: "16Mi" } }),
    container("boundless", {}),
  ];
  await h.api.create(
    Pods,
    makePod("mixed", { resources: { limits: { cpu: "10m" } }, containers } as never),
  );
  await eventually("Running", () => status("mixed")?.phase === "Running");
  assert.deepEqual(
    [sandboxResources("bounded")!.cpuQuota, sandboxResources("bounded")!.memoryLimitInBytes],
    [1_000, 0],
  );
});

test("a first memory limit isn't set while more than that is in use", async () => {
  const requests = { memory: "1Ki" };
  await run("filled", { requests });
  h.runtime.memory.set("filled", 2_000);
  await resize("filled", { requests, limits: requests });
  const refused = await eventually(
    "the error",
    () => condition("filled", "PodResizeInProgress")?.message,
  );
  assert.match(refused, /memory limit \(1024\) below current usage/);
});

test("a memory limit isn't lowered while the usage is unknown", async (t) => {
  const requests = { memory: "1Ki" };
  await run("unmeasured", { requests });
  h.runtime.stats = [];
  t.after(() => {
    h.runtime.stats = undefined;
  });

  await resize("unmeasured", { requests, limits: requests });

  assert.equal(
    await eventually("the error", () => condition("unmeasured", "PodResizeInProgress")?.message),
    'cannot decrease memory limits: missing container "unmeasured" memory usage',
  );
});
