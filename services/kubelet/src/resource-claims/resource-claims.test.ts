// Requires: linux
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, type TestContext, test } from "node:test";
import { Pods, ResourceClaims, ResourceSlices } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { systemClock } from "@flotilla/process";
import { Channel } from "@flotilla/rpc";
import { HealthStatus } from "@flotilla/rpc/dra-health";
import { PodResourcesListerService } from "@flotilla/rpc/pod-resources";
import { eventually, FakeClock } from "@flotilla/testing";
import { Checkpoint } from "../checkpoint.ts";
import { startClaimDriver } from "../testing/claim-driver.ts";
import { makePod, startHarness } from "../testing/harness.ts";
import { DraManager } from "./manager.ts";

const DRIVER = "toy.example.com";

async function setUp(t: TestContext, fails?: (call: string) => string, driverName = DRIVER) {
  const k = await startHarness({ config: { podCIDRs: ["10.244.3.0/24"] } });
  t.after(() => k.stop());
  const driver = await startClaimDriver(join(k.root, "kubelet"), driverName, fails);
  t.after(() => driver.stop());
  await eventually("the driver", () => driver.registered());

  const results = [{ request: "one", driver: DRIVER, pool: "n1", device: "gpu-0" }];
  const reservedFor = ["a", "b"].map((name) => ({ resource: "pods", name, uid: `uid-${name}` }));
  k.api.seed(ResourceClaims, {
    metadata: { name: "gpu", namespace: "default" },
    spec: {},
    status: { allocation: { devices: { results } }, reservedFor },
  });

  const pod = (name: string) => {
    const containers = [
      {
        name: `${name}-main`,
        image: "app:v1",
        imagePullPolicy: "IfNotPresent",
        resources: { claims: [{ name: "device", request: "one" }] },
      },
      { name: `${name}-side`, image: "app:v1", imagePullPolicy: "IfNotPresent" },
    ];
    return makePod(name, {
      containers,
      resourceClaims: [{ name: "device", resourceClaimName: "gpu" }],
    } as never);
  };

  /** Updates the pod until it runs, since the kubelet would only retry it after ten seconds. */
  const retryUntilRunning = (name: string) =>
    eventually(`${name} to run`, async () => {
      const body = { metadata: { annotations: { retried: String(performance.now()) } } };
      const options = { namespace: "default" };
      const { status } = await k.api.patch(Pods, name, { type: "merge", body }, options);
      return status?.phase === "Running";
    });

  return { ...k, driver, pod, retryUntilRunning };
}

// Each test has a separate kubelet and mostly waits for it.
describe("DRA resource claims", { concurrency: true }, () => {
  test("the driver prepares a claim for its first pod, and unprepares it after the last one has stopped", async (t) => {
    const w = await setUp(t);
    for (const name of ["a", "b"]) {
      w.api.seed(Pods, w.pod(name));
      await eventually(
        `${name} to run`,
        () => w.api.all(Pods).find((p) => p.metadata.name === name)?.status?.phase === "Running",
      );
    }

    const saved = new Checkpoint<{ pods: string[] }[]>(
      join(w.root, "kubelet/dra_manager_state"),
    ).load();
    assert.deepEqual(
      saved?.map(({ pods }) => pods),
      [["uid-a", "uid-b"]],
      "a restarted kubelet must know both consumers",
    );
    const devices = (name: string) => w.runtime.byName(name)!.config.CDIDevices;
    assert.deepEqual(
      [devices("a-main"), devices("a-side")],
      [[{ name: `${DRIVER}/gpu=gpu-0` }], []],
    );

    const socket = new Channel(`unix://${join(w.root, "kubelet/pod-resources/kubelet.sock")}`, {
      clock: systemClock,
    });
    const { podResources } = await socket.call(PodResourcesListerService.get, {
      podName: "a",
      podNamespace: "default",
    });
    socket.close();
    const known = {
      cdiDevices: [{ name: `${DRIVER}/gpu=gpu-0` }],
      driverName: DRIVER,
      poolName: "n1",
      deviceName: "gpu-0",
    };
    assert.deepEqual(
      podResources?.containers.map(({ dynamicResources }) => dynamicResources),
      [[{ claimName: "gpu", claimNamespace: "default", claimResources: [known] }], []],
    );

    await w.api.delete(Pods, "a", { namespace: "default" });
    await eventually(
      "a to be deleted",
      () => !w.api.all(Pods).some((p) => p.metadata.name === "a"),
    );
    assert.deepEqual(w.driver.calls, ["prepare gpu"]);

    await w.api.delete(Pods, "b", { namespace: "default" });
    await eventually("b to be deleted", () => w.api.all(Pods).length === 0);
    assert.deepEqual(w.driver.calls, ["prepare gpu", "unprepare gpu"]);
  });

  test("a pod's status has the health of its devices, as their driver reports it", async (t) => {
    const w = await setUp(t);
    w.api.seed(Pods, w.pod("a"));
    const status = () =>
      w.api.all(Pods)[0]?.status?.containerStatuses?.find(({ name }) => name === "a-main")
        ?.allocatedResourcesStatus;
    const known = {
      name: "claim:device/one",
      resources: [{ resourceID: `${DRIVER}/gpu=gpu-0`, health: "Unknown" }],
    };
    await eventually("the device", () => status());
    assert.deepEqual(status(), [known]);
    w.driver.report(HealthStatus.UNHEALTHY, "too hot");
    await eventually("its message", () => status()?.[0]?.resources?.[0]?.message);
    assert.deepEqual(status()![0]!.resources, [
      { ...known.resources[0], health: "Unhealthy", message: "too hot" },
    ]);
  });

  test("a pod starts when its devices can be prepared, and a pod that isn't a consumer of the claim never does", async (t) => {
    let problem = "the device is asleep";
    const w = await setUp(t, () => problem);
    w.api.seed(Pods, w.pod("a"));
    w.api.seed(Pods, w.pod("stranger"));
    const failures = () => w.events("FailedPrepareDynamicResources").map(({ message }) => message);
    await eventually("the reason", () =>
      failures().some((m) =>
        m?.endsWith("NodePrepareResources failed for ResourceClaim gpu: the device is asleep"),
      ),
    );
    problem = "";
    await w.retryUntilRunning("a");
    assert.ok(
      failures().some((m) => /pod .*stranger.* is not allowed to use ResourceClaim gpu/.test(m!)),
    );
  });

  test("a container gets the devices that the scheduler has claimed for its extended resources", async (t) => {
    const w = await setUp(t);
    const GPU = "example.com/gpu";
    const resources = { requests: { [GPU]: "1" }, limits: { [GPU]: "1" } };
    const containers = ["main", "side"].map((name) => ({
      name,
      image: "app:v1",
      imagePullPolicy: "IfNotPresent",
    }));
    const pod = makePod("a", {
      containers: [{ ...containers[0], resources }, containers[1]],
    } as never);
    const requestMappings = ["one", "two"].map((requestName) => ({
      containerName: "main",
      resourceName: GPU,
      requestName,
    }));
    w.api.seed(Pods, {
      ...pod,
      status: {
        ...pod.status,
        extendedResourceClaimStatus: { requestMappings, resourceClaimName: "gpu" },
      },
    });
    await eventually("the pod to run", () => w.api.all(Pods)[0]?.status?.phase === "Running");

    const devices = (name: string) => w.runtime.byName(name)!.config.CDIDevices;
    assert.deepEqual([devices("main"), devices("side")], [[{ name: `${DRIVER}/gpu=gpu-0` }], []]);
    assert.ok(
      w.api.all(Pods)[0]!.status?.extendedResourceClaimStatus,
      "the kubelet's own status leaves this field alone",
    );

    const socket = new Channel(`unix://${join(w.root, "kubelet/pod-resources/kubelet.sock")}`, {
      clock: systemClock,
    });
    const { podResources } = await socket.call(PodResourcesListerService.get, {
      podName: "a",
      podNamespace: "default",
    });
    socket.close();
    const listed = podResources?.containers.map(({ dynamicResources }) =>
      dynamicResources.map(({ claimName }) => claimName),
    );
    assert.deepEqual(
      listed,
      [["gpu"], []],
      "the claim is listed once, however many of its requests the container uses",
    );
  });

  test("a pod whose driver never registered can be deleted", async (t) => {
    const w = await setUp(t, undefined, "other.example.com");
    w.api.seed(Pods, w.pod("a"));
    await eventually("the reason", () =>
      w
        .events("FailedPrepareDynamicResources")
        .some(({ message }) => message?.endsWith(`DRA driver ${DRIVER} is not registered`)),
    );
    await w.api.delete(Pods, "a", { namespace: "default" });
    await eventually("a to be deleted", () => w.api.all(Pods).length === 0);
  });

  test("if a driver's new instance exits, the previous one is used again", async (t) => {
    const w = await setUp(t);
    const root = join(w.root, "kubelet");
    const next = await startClaimDriver(root, DRIVER, undefined, "-2");
    await eventually("its new instance", () => next.registered());
    await next.stop();
    w.api.seed(Pods, w.pod("a"));
    await w.retryUntilRunning("a");
    assert.deepEqual([w.driver.calls, next.calls], [["prepare gpu"], []]);
  });

  test("a node offers no devices of a driver that has been deregistered for 30 seconds", async () => {
    const clock = new FakeClock();
    const deleted: unknown[] = [];
    const client = {
      deleteCollection: async (...call: unknown[]) => void deleted.push(call),
    } as unknown as ApiClient;
    const dir = mkdtempSync(join(tmpdir(), "claims-"));
    const manager = new DraManager({ client, clock, log: silentLogger, changed() {} }, dir, "n1");
    const versions = ["v1.DRAPlugin"];
    for (const reregisters of [true, false]) {
      await manager.onRegistered(DRIVER, "/none", versions);
      await manager.onDeregistered(DRIVER);
      if (reregisters) await manager.onRegistered(DRIVER, "/none", versions);
      await clock.advance(31_000);
      if (reregisters) assert.deepEqual(deleted, []);
    }
    assert.deepEqual(deleted, [
      [ResourceSlices, { fieldSelector: `spec.nodeName=n1,spec.driver=${DRIVER}` }],
    ]);
    manager.close();
    rmSync(dir, { recursive: true });
  });
});
