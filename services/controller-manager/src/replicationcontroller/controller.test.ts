import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  Events,
  type Pod,
  Pods,
  type ReplicationController,
  ReplicationControllers,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { serve } from "../testing/kubelet.ts";
import { startReplicationController } from "./controller.ts";

const controller = (replicas: number): ReplicationController => {
  const template = {
    metadata: { labels: { app: "old" } },
    spec: { containers: [{ name: "c", image: "a" }] },
  };
  return {
    metadata: { name: "old", namespace: "default" },
    spec: { replicas, selector: { app: "old" }, template },
  } as ReplicationController;
};

test("a replication controller keeps its number of pods, adopts matching ones, and reports failures", async () => {
  const c = startControllers([startReplicationController]);
  c.api.seed<any>(Pods, {
    metadata: { name: "stray", namespace: "default", labels: { app: "old" } },
    spec: { containers: [{ name: "c", image: "i" }] },
  });
  await c.api.create(ReplicationControllers, controller(2));
  for (let i = 0; i < 3; i++) {
    await c.run();
    await serve(c.api, c.clock);
  }
  await c.run();

  const status = () => c.api.all(ReplicationControllers)[0]!.status!;
  assert.deepEqual(
    [c.api.all(Pods).length, status().readyReplicas, status().availableReplicas],
    [2, 2, 2],
  );
  assert.deepEqual(
    c.api.all(Pods).map((p) => p.metadata.ownerReferences![0]!.kind),
    ["ReplicationController", "ReplicationController"],
  );

  const stopRejecting = c.api.react("create", "pods", () => {
    throw apiError("Forbidden", 'pods "old-" is forbidden: exceeded quota');
  });
  await c.api.patch(
    ReplicationControllers,
    "old",
    { type: "merge", body: { spec: { replicas: 3 } } },
    { namespace: "default" },
  );
  await c.run();
  assert.deepEqual(
    [status().conditions![0]!.type, status().conditions![0]!.reason],
    ["ReplicaFailure", "FailedCreate"],
  );

  stopRejecting();
  await c.run(60_000);
  assert.deepEqual(status().conditions ?? [], []);
  assert.equal(c.api.all(Pods).length, 3);
  assert.equal(c.api.all(Events)[0]!.source!.component, "replication-controller");
  c.stop.abort();
});

function running(name: string, nodeName: string, lastTransitionTime: string): Pod {
  const status = {
    phase: "Running",
    conditions: [{ type: "Ready", status: "True", lastTransitionTime }],
  };
  const spec = { nodeName, containers: [{ name: "c", image: "a" }] };
  return { metadata: { name, namespace: "default", labels: { app: "old" } }, spec, status } as Pod;
}

test("without an owner, the youngest pod is deleted even if older ones share a node", async () => {
  const c = startControllers([startReplicationController]);
  const long = rfc3339(c.clock.now() - 86_400_000);
  const recently = rfc3339(c.clock.now() - 60_000);
  c.api.seed(
    Pods,
    running("a", "n1", long),
    running("b", "n1", long),
    running("young", "n2", recently),
  );
  await c.run();

  await c.api.create(ReplicationControllers, controller(3));
  await c.run();

  await c.api.patch(
    ReplicationControllers,
    "old",
    { type: "merge", body: { spec: { replicas: 2 } } },
    { namespace: "default" },
  );
  await c.run();
  assert.deepEqual(
    c.api.all(Events).map(({ message }) => message),
    ["Deleted pod: young"],
  );
  c.stop.abort();
});

test("a pod that another client has just deleted causes no warning", async () => {
  const c = startControllers([startReplicationController]);
  c.api.seed(Pods, running("a", "n1", rfc3339(c.clock.now())));
  let requested = false;
  c.api.react("delete", "pods", () => {
    requested = true;
    throw apiError("NotFound", 'pods "a" not found');
  });
  await c.api.create(ReplicationControllers, controller(0));
  await c.run();
  assert.deepEqual([requested, c.api.all(Events)], [true, []]);
  c.stop.abort();
});
