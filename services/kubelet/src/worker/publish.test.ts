import assert from "node:assert/strict";
import { test } from "node:test";
import type { PodStatus } from "@flotilla/api";
import { FakeClock } from "@flotilla/testing";
import type { ObservedPod } from "../cri/observed.ts";
import type { Pod } from "../pods/pod.ts";
import { createSyncState, publish } from "./publish.ts";

/**
 * Returns a function that publishes the status of a pod whose only container so far is running, or
 * has exited with the given code.
 */
function publisher(spec: object, name: string) {
  const pod = { metadata: { name: "p", namespace: "d", uid: "u" }, spec } as Pod;
  let status: PodStatus = {};
  const deps = {
    clock: new FakeClock(),
    devices: { health: () => [] },
    node: { hostIPs: () => [], runtimeName: () => "fake" },
    probes: { add() {}, retain() {} },
    status: { current: () => status, set: (_: Pod, next: PodStatus) => (status = next) },
  };
  const syncState = createSyncState();

  return (exitCode?: number, end?: { terminal: boolean }) => {
    const state = exitCode === undefined ? "running" : "exited";
    const container = {
      id: "c",
      sandboxId: "s",
      name,
      state,
      exitCode,
      restartCount: 0,
      startedAtMs: 0,
      finishedAtMs: 0,
    };
    const observed = {
      sandboxes: [{ id: "s", ready: true, ips: [] }],
      containers: [container],
    } as unknown as ObservedPod;

    if (state === "exited") syncState.messages.set("c", "");
    return publish(deps as never, pod, observed, syncState, end);
  };
}
const getCondition = ({ conditions }: PodStatus, type: string) =>
  conditions!.find((c) => c.type === type)!;

test("the main containers still wait if the init container of a stopped pod exits with 0", async () => {
  const publishStatus = publisher(
    { initContainers: [{ name: "i" }], containers: [{ name: "a" }] },
    "i",
  );
  await publishStatus();
  await publishStatus(0, { terminal: false });
  const { phase, containerStatuses } = await publishStatus(0, { terminal: true });
  assert.deepEqual(
    [phase, containerStatuses![0]!.state],
    ["Failed", { waiting: { reason: "PodInitializing" } }],
  );
});

test("a pod stays initialized if its sidecar exits before the main containers have started", async () => {
  const publishStatus = publisher(
    { initContainers: [{ name: "s", restartPolicy: "Always" }], containers: [{ name: "a" }] },
    "s",
  );
  await publishStatus();
  assert.equal(getCondition(await publishStatus(1), "Initialized").status, "True");
});

test("the condition AllContainersRestarting has a reason while it is true", async () => {
  const restartPolicyRules = [
    { action: "RestartAllContainers", exitCodes: { operator: "In", values: [88] } },
  ];
  const publishStatus = publisher(
    { containers: [{ name: "a", restartPolicy: "Never", restartPolicyRules }] },
    "a",
  );
  const { status, reason } = getCondition(await publishStatus(88), "AllContainersRestarting");
  assert.deepEqual([status, reason], ["True", "RestartAllContainersStarted"]);
});

test("containers are listed by name, and init containers in their order", async () => {
  const publishStatus = publisher(
    { initContainers: [{ name: "j" }, { name: "i" }], containers: [{ name: "b" }, { name: "a" }] },
    "j",
  );
  const { initContainerStatuses = [], containerStatuses = [] } = await publishStatus();
  assert.equal(
    [...initContainerStatuses, ...containerStatuses].map(({ name }) => name).join(),
    "j,i,a,b",
  );
});
