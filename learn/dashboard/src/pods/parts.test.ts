import assert from "node:assert/strict";
import { test } from "node:test";
import { listContainers, listVolumes, type PodObject, splitSchedulerMessage } from "./parts.ts";

const token = { name: "kube-api-access-x7k2p", mountPath: "/var/run/secrets" };
const pod: PodObject = {
  spec: {
    initContainers: [{ name: "migrate" }, { name: "logs", restartPolicy: "Always" }],
    containers: [{ name: "web", volumeMounts: [{ name: "data", mountPath: "/data" }, token] }],
    volumes: [
      { name: "data", persistentVolumeClaim: { claimName: "orders" } },
      { name: "scratch", emptyDir: {} },
      { name: token.name, projected: {} },
    ],
  },
  status: {
    initContainerStatuses: [
      { name: "migrate", state: { terminated: { reason: "Completed", exitCode: 0 } } },
      { name: "logs", state: { running: {} } },
    ],
  },
};

test("containers have their role and state, and the token's volume is left out", () => {
  assert.deepEqual(
    listContainers(pod).map(({ name, role, state, mounts }) => [name, role, state, mounts]),
    [
      ["migrate", "init", "Completed", []],
      ["logs", "sidecar", "Running", []],
      ["web", "main", "", [{ volume: "data", path: "/data" }]],
    ],
  );
  assert.deepEqual(listVolumes(pod), [
    { name: "data", type: "persistentVolumeClaim", source: "orders" },
    { name: "scratch", type: "emptyDir", source: "" },
  ]);
});

test("the scheduler's message is split into its reasons", () => {
  const taint = "3 node(s) had untolerated taint {node-role.kubernetes.io/control-plane: }";
  assert.deepEqual(
    splitSchedulerMessage(
      `0/5 nodes are available: 2 Insufficient cpu, ${taint}. preemption: 0/5 nodes are available: 5 No victims.`,
    ),
    { summary: "0/5 nodes are available", reasons: ["2 Insufficient cpu", taint] },
  );
  assert.deepEqual(splitSchedulerMessage("no nodes available to schedule pods"), {
    summary: "no nodes available to schedule pods",
    reasons: [],
  });
});
