import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "@flotilla/api";
import { type PodState, podEvents, podState } from "./pods.ts";

const pod = (status: object = {}, nodeName?: string): Pod =>
  ({
    metadata: {
      namespace: "default",
      name: "web-5f4-x",
      creationTimestamp: "2026-12-20T02:00:00Z",
      labels: { "pod-template-hash": "5f4" },
      ownerReferences: [{ kind: "ReplicaSet", name: "web-5f4", controller: true }],
    },
    spec: { nodeName, containers: [{ name: "web" }] },
    status: { phase: "Pending", ...status },
  }) as unknown as Pod; // only the fields that the entry uses

const running = (containerID: string, more: object = {}) => ({
  name: "web",
  containerID,
  ready: true,
  restartCount: 0,
  state: { running: {} },
  ...more,
});
const terminated = (containerID: string, exitCode: number) => ({
  terminated: { containerID, exitCode, reason: exitCode === 0 ? "Completed" : "Error" },
});
const READY = [{ type: "Ready", status: "True" }];

test("pod events are derived from state changes", () => {
  let before: PodState | undefined;

  const next = (state: Pod) => {
    const current = podState(state, 0);
    const events = podEvents("pod/default/web-5f4-x", before, current, 5);
    before = current;
    return events.map(({ type, at, pod, ...rest }: any) =>
      [type, ...Object.values(rest)].join(" "),
    );
  };

  assert.deepEqual(next(pod()), ["pod-created workload/default/Deployment/web"]);
  assert.deepEqual(next(pod({}, "worker1")), ["pod-scheduled worker1"]);
  assert.deepEqual(
    next(
      pod({ phase: "Running", containerStatuses: [running("a")], conditions: READY }, "worker1"),
    ),
    ["container-started web", "pod-ready"],
  );
  assert.deepEqual(
    next(
      pod({ phase: "Running", containerStatuses: [running("a")], conditions: READY }, "worker1"),
    ),
    [],
  );

  // The kubelet may report an exit and the next start in one update.
  const again = running("b", { restartCount: 1, lastState: terminated("a", 137) });
  assert.deepEqual(
    next(pod({ phase: "Running", containerStatuses: [again], conditions: READY }, "worker1")),
    ["container-exited web 137 Error", "container-started web"],
  );

  const done = {
    name: "web",
    containerID: "b",
    state: terminated("b", 0),
    lastState: terminated("a", 137),
  };
  assert.deepEqual(next(pod({ phase: "Succeeded", containerStatuses: [done] }, "worker1")), [
    "container-exited web 0 Completed",
    "pod-not-ready",
  ]);
  assert.equal(before?.entry.status, "Completed");
});
