import assert from "node:assert/strict";
import { test } from "node:test";
import type { ContainerStatus, PodStatus } from "@flotilla/api";
import type { Pod } from "../pods/pod.ts";
import { terminalStatus } from "./terminal.ts";

const pod: Pod = {
  metadata: { name: "p", namespace: "default", uid: "u" },
  spec: { containers: [] },
};
const waiting = (name: string) =>
  ({ name, state: { waiting: { reason: "Any" } } }) as ContainerStatus;
const done = (name: string) =>
  ({ name, state: { terminated: { exitCode: 0, reason: "Completed" } } }) as ContainerStatus;

/** Returns the phase, and the reason of each container's state. */
function finalState(status: PodStatus): string[] {
  const {
    phase,
    initContainerStatuses = [],
    containerStatuses = [],
  } = terminalStatus(pod, status, status);
  return [
    phase!,
    ...[...initContainerStatuses, ...containerStatuses].map(
      ({ state }) => (state!.terminated ?? state!.waiting)!.reason!,
    ),
  ];
}

test("a pod that is deleted before its container could start has failed", () => {
  assert.deepEqual(finalState({ phase: "Pending", containerStatuses: [waiting("c")] }), [
    "Failed",
    "ContainerStatusUnknown",
  ]);
});

test("containers that were blocked by an init container stay waiting", () => {
  const status = {
    phase: "Pending",
    initContainerStatuses: [waiting("a"), waiting("b")],
    containerStatuses: [waiting("c")],
  };
  assert.deepEqual(finalState(status), ["Failed", "ContainerStatusUnknown", "Any", "Any"]);
  const initialized = {
    ...status,
    initContainerStatuses: [done("a")],
    conditions: [{ type: "Initialized", status: "True" }],
  };
  assert.deepEqual(finalState(initialized), ["Failed", "Completed", "ContainerStatusUnknown"]);
});

test("a succeeded pod keeps its phase", () => {
  assert.deepEqual(finalState({ phase: "Succeeded", containerStatuses: [done("c")] }), [
    "Succeeded",
    "Completed",
  ]);
});
