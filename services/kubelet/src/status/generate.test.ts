import assert from "node:assert/strict";
import { test } from "node:test";
import type { PodStatus } from "@flotilla/api";
import { emptyObservation } from "../cri/observed.ts";
import type { Pod } from "../pods/pod.ts";
import { generatePodStatus, type StatusInput } from "./generate.ts";

function generateStatus(
  pod: Pod,
  previous: PodStatus = {},
  failure?: { reason: string; message: string },
): PodStatus {
  const input = {
    previous,
    hostIPs: [],
    nowMs: 0,
    runtimeName: "fake",
    startFailure: () => failure,
  };
  return generatePodStatus(pod, emptyObservation("u"), input as unknown as StatusInput);
}

test("a pod's limits are the sums over its containers, and only reflect a resize if each container has one", () => {
  const getLimits = (side: string, main: object, previous?: PodStatus) => {
    const initContainers = [
      { name: "side", restartPolicy: "Always", resources: { limits: { cpu: side } } },
    ];
    const spec = {
      initContainers,
      containers: [{ name: "c", resources: { limits: { ...main } } }],
    };
    return generateStatus(
      { metadata: { name: "p", namespace: "default", uid: "u" }, spec },
      previous,
    ).resources?.limits;
  };
  const running = { phase: "Running", resources: { limits: { cpu: "200m" } } };
  assert.deepEqual(getLimits("200m", {}), { cpu: "200m" });
  assert.deepEqual(getLimits("300m", {}, running), { cpu: "200m" });
  assert.deepEqual(getLimits("300m", { cpu: "100m" }, running), { cpu: "400m" });
});

test("a deleted pod no longer reports why a container couldn't be started", () => {
  const spec = { containers: [{ name: "c" }], ephemeralContainers: [{ name: "debug" }] };
  const reasonWith = (extra: { deletionTimestamp?: string }) =>
    generateStatus(
      { metadata: { name: "p", namespace: "default", uid: "u", ...extra }, spec },
      {},
      { reason: "ErrImageNeverPull", message: "" },
    ).ephemeralContainerStatuses![0]!.state!.waiting!.reason;
  assert.deepEqual(
    [reasonWith({}), reasonWith({ deletionTimestamp: "2026-01-01T00:00:00Z" })],
    ["ErrImageNeverPull", "ContainerCreating"],
  );
});

test("an ephemeral container of a pod with init containers waits with the same reason as the others", () => {
  const spec = {
    initContainers: [{ name: "i" }],
    containers: [{ name: "c" }],
    ephemeralContainers: [{ name: "debug" }],
  };
  assert.deepEqual(
    generateStatus({ metadata: { name: "p", namespace: "default", uid: "u" }, spec })
      .ephemeralContainerStatuses![0]!.state,
    {
      waiting: { reason: "PodInitializing" },
    },
  );
});
