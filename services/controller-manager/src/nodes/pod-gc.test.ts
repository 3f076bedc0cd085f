import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, type Node, Nodes, type Pod, Pods, type Stored } from "@flotilla/api";
import { asStored } from "@flotilla/client/fake/index.ts";
import { startControllers } from "../testing/controllers.ts";
import { startPodGarbageCollector } from "./pod-gc.ts";
import { planPodGc } from "./pod-gc-plan.ts";

const TIME = "2025-01-01T00:00:00Z";
const terminating = { deletionTimestamp: TIME };
const pod = (
  name: string,
  nodeName: string | undefined,
  status: object,
  metadata = {},
): Stored<Pod> =>
  asStored({
    metadata: { name, namespace: "default", finalizers: ["a/b"], ...metadata },
    spec: { nodeName, containers: [] },
    status,
  } as Pod);
const outOfService = (name: string, status: string): Node => ({
  metadata: { name },
  spec: { taints: [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }] },
  status: { conditions: [{ type: "Ready", status }] },
});

test("collected pods are marked Failed unless they are terminal, and only those of a removed node count as disrupted", async () => {
  const c = startControllers([startPodGarbageCollector]);
  c.api.seed(Nodes, outOfService("off", "Unknown"), outOfService("on", "True"));
  c.api.seed(
    Pods,
    pod("unplaced", undefined, { phase: "Pending" }, terminating),
    pod("off", "off", { phase: "Running" }, terminating),
    pod("on", "on", { phase: "Running" }, terminating),
    pod("lost", "removed", { phase: "Running" }),
    pod("crashed", "removed", { phase: "Failed" }),
  );

  await c.run(100_000);
  const shown = c.api
    .all(Pods)
    .map(
      ({ metadata, status }) =>
        `${metadata.name} ${status!.phase} ${status!.conditions?.[0]?.type ?? "-"}`,
    );
  assert.deepEqual(shown.sort(), [
    "crashed Failed -",
    "lost Failed DisruptionTarget",
    "off Failed -",
    "on Running -",
    "unplaced Failed -",
  ]);
  c.stop.abort();
});

test("evicted pods are collected before older ones that have finished", () => {
  const old = pod(
    "old",
    "n",
    { phase: "Succeeded" },
    { creationTimestamp: "2024-01-01T00:00:00Z" },
  );
  const evicted = pod(
    "evicted",
    "n",
    { phase: "Failed", reason: "Evicted" },
    { creationTimestamp: TIME },
  );
  assert.deepEqual(planPodGc([old, evicted], new Map(), 1).terminated, [evicted]);
});

test("a pod whose deletion is rejected doesn't block the others, and failed pods report their observedGeneration", async () => {
  const c = startControllers([startPodGarbageCollector]);
  c.api.react("delete", "pods", ({ name }) => {
    if (name === "kept") throw apiError("Forbidden", "denied by a webhook");
  });
  const pending = { phase: "Pending" };
  c.api.seed(
    Pods,
    pod("kept", undefined, pending, terminating),
    pod("other", undefined, pending, terminating),
  );
  await c.run(1_000_000);
  c.api.seed(Pods, pod("lost", "removed", { phase: "Running" }));
  await c.run(80_000);
  assert.equal(c.api.all(Pods).length, 3);
  for (const { metadata, status } of c.api.all(Pods)) {
    assert.ok(metadata.generation);
    assert.equal(status!.phase, "Failed", metadata.name);
    assert.ok(status!.observedGeneration, metadata.name);
  }
  c.stop.abort();
});
