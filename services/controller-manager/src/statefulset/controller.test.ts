import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ControllerRevisions,
  Events,
  PersistentVolumeClaims,
  type Pod,
  Pods,
  type StatefulSet,
  StatefulSets,
} from "@flotilla/api";
import { startGarbageCollector } from "../garbage-collector/controller.ts";
import { startControllers } from "../testing/controllers.ts";
import { serve } from "../testing/kubelet.ts";
import { planClaimOwners } from "./claims.ts";
import { startStatefulSetController } from "./controller.ts";

const labels = { app: "db" };
const claim = {
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};

function statefulSet(image: string, replicas: number, overrides: object = {}): StatefulSet {
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image }] } };
  const updateStrategy = { type: "RollingUpdate", rollingUpdate: { partition: 0 } };
  const spec = {
    replicas,
    serviceName: "db",
    selector: { matchLabels: labels },
    template,
    updateStrategy,
    ...overrides,
  };
  return { metadata: { name: "db", namespace: "default" }, spec } as StatefulSet;
}

function cluster() {
  const c = startControllers([startStatefulSetController, startGarbageCollector]);
  const show = () =>
    c.api
      .all(Pods)
      .map(
        (p) =>
          `${p.metadata.name}:${p.spec!.containers[0]!.image}${p.metadata.deletionTimestamp ? "-" : ""}`,
      )
      .sort()
      .join(" ");

  /** Runs the simulated kubelets until nothing changes. Returns the intermediate states. */
  const runUntilStable = async (isHealthy?: (pod: Pod) => boolean) => {
    const seen = [show()];
    for (let idleRounds = 0; idleRounds < 4; idleRounds++) {
      await serve(c.api, c.clock, isHealthy);
      await c.run();
      if (seen.at(-1) === show()) continue;
      seen.push(show());
      idleRounds = 0;
    }
    return seen;
  };

  const db = () => c.api.all(StatefulSets)[0]!;
  const change = async (image: string, replicas: number, overrides: object = {}) => {
    await c.api.update(StatefulSets, {
      ...db(),
      spec: statefulSet(image, replicas, overrides).spec,
    });
    await c.run();
  };
  const messages = () => c.api.all(Events).map((e) => e.message);

  return { ...c, show, settle: runUntilStable, db, change, messages };
}

test("pods are created one after the other, with their names, ordinals and claims", async () => {
  const c = cluster();
  await c.api.create(StatefulSets, statefulSet("a", 3, { volumeClaimTemplates: [claim] }));
  await c.run();
  assert.deepEqual(await c.settle(), ["db-0:a", "db-0:a db-1:a", "db-0:a db-1:a db-2:a"]);

  const [, one] = c.api.all(Pods);
  const revision = c.api.all(ControllerRevisions)[0]!.metadata.name;
  assert.deepEqual(one!.metadata.labels, {
    app: "db",
    "controller-revision-hash": revision,
    "statefulset.kubernetes.io/pod-name": "db-1",
    "apps.kubernetes.io/pod-index": "1",
  });
  assert.deepEqual([one!.spec!.hostname, one!.spec!.subdomain], ["db-1", "db"]);
  assert.deepEqual(one!.spec!.volumes, [
    { name: "data", persistentVolumeClaim: { claimName: "data-db-1" } },
  ]);

  assert.deepEqual(c.messages().slice(0, 2), [
    "Create Claim data-db-0 Pod db-0 in StatefulSet db success",
    "Create Pod db-0 in StatefulSet db successful",
  ]);
  const { status } = c.db();
  assert.deepEqual(
    [status!.readyReplicas, status!.availableReplicas, status!.collisionCount],
    [3, 3, 0],
  );

  await c.change("a", 1, { volumeClaimTemplates: [claim] });
  assert.deepEqual(await c.settle(), ["db-0:a db-1:a db-2:a-", "db-0:a db-1:a-", "db-0:a"]);
  assert.equal(c.api.all(PersistentVolumeClaims).length, 3, "claims outlive their pods");
  c.stop.abort();
});

test("a rolling update goes from the last pod to the first, stops at the partition, and can be undone", async () => {
  const c = cluster();
  await c.api.create(StatefulSets, statefulSet("a", 3));
  await c.run();
  await c.settle();
  const first = c.db().status!.currentRevision;

  await c.change("b", 3, {
    updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 1 } },
  });
  await c.settle();
  assert.equal(c.show(), "db-0:a db-1:b db-2:b");
  assert.deepEqual([c.db().status!.currentRevision, c.db().status!.updatedReplicas], [first, 2]);

  await c.api.delete(Pods, "db-0", { namespace: "default" });
  await c.settle();
  assert.equal(c.show(), "db-0:a db-1:b db-2:b", "below the partition a pod comes back as it was");

  await c.change("b", 3);
  await c.settle();
  assert.equal(c.show(), "db-0:b db-1:b db-2:b");
  assert.equal(c.db().status!.currentRevision, c.db().status!.updateRevision);

  await c.change("a", 3);
  await c.settle();
  assert.equal(c.show(), "db-0:a db-1:a db-2:a");
  assert.equal(c.db().status!.currentRevision, first, "the same template is the same revision");
  assert.deepEqual(
    c.api
      .all(ControllerRevisions)
      .map((r) => r.revision)
      .sort(),
    [2, 3],
  );
  c.stop.abort();
});

test("with Parallel, all pods are created at once but updated one by one, whatever maxUnavailable says, and ordinals may start anywhere", async () => {
  const c = cluster();
  const overrides = { podManagementPolicy: "Parallel", ordinals: { start: 5 } };
  await c.api.create(StatefulSets, statefulSet("a", 4, overrides));
  await c.run();
  assert.equal(c.show(), "db-5:a db-6:a db-7:a db-8:a");
  await c.settle();
  await c.change("b", 4, {
    ...overrides,
    updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 0, maxUnavailable: 2 } },
  });
  assert.equal(c.show(), "db-5:a db-6:a db-7:a db-8:a-");
  for (let i = 0; i < 4; i++) await c.settle();
  assert.equal(c.show(), "db-5:b db-6:b db-7:b db-8:b");
  await c.change("b", 1, overrides);
  assert.equal(c.show(), "db-5:b db-6:b- db-7:b- db-8:b-");
  c.stop.abort();
});

test("OnDelete waits until a user deletes the pods, and minReadySeconds delays the next pod", async () => {
  const c = cluster();
  const overrides = { updateStrategy: { type: "OnDelete" }, minReadySeconds: 10 };
  await c.api.create(StatefulSets, statefulSet("a", 2, overrides));
  await c.run();
  for (let i = 0; i < 4; i++) {
    await serve(c.api, c.clock);
    await c.run();
  }
  assert.equal(c.show(), "db-0:a");
  assert.deepEqual([c.db().status!.readyReplicas, c.db().status!.availableReplicas], [1, 0]);
  await c.run(10_000);
  assert.equal(c.show(), "db-0:a db-1:a");
  await c.change("b", 2, overrides);
  await c.settle();
  await c.run(20_000);
  assert.equal(c.show(), "db-0:a db-1:a");
  await c.api.delete(Pods, "db-0", { namespace: "default" });
  await c.settle();
  assert.equal(c.show(), "db-0:b db-1:a");
  c.stop.abort();
});

test("a pod on a dead node is only replaced after its deletion has been forced", async () => {
  const c = cluster();
  await c.api.create(StatefulSets, statefulSet("a", 2, { podManagementPolicy: "Parallel" }));
  await c.run();
  await c.settle();
  const [lost] = c.api.all(Pods);
  await c.api.delete(Pods, "db-0", { namespace: "default" });
  await c.run(3_600_000);
  assert.equal(c.show(), "db-0:a- db-1:a");
  await c.api.delete(Pods, "db-0", { namespace: "default", gracePeriodSeconds: 0 });
  await c.run();
  assert.equal(c.show(), "db-0:a db-1:a");
  assert.notEqual(
    c.api.all(Pods).find((p) => p.metadata.name === "db-0")!.metadata.uid,
    lost!.metadata.uid,
  );
  c.stop.abort();
});

for (const [whenScaled, whenDeleted, afterScale, afterDelete] of [
  ["Retain", "Retain", 3, 3],
  ["Delete", "Retain", 1, 1],
  ["Retain", "Delete", 3, 0],
  ["Delete", "Delete", 1, 0],
] as const) {
  test(`claims are kept or deleted: scaled ${whenScaled}, deleted ${whenDeleted}`, async () => {
    const c = cluster();
    const overrides = {
      volumeClaimTemplates: [claim],
      persistentVolumeClaimRetentionPolicy: { whenScaled, whenDeleted },
    };
    await c.api.create(StatefulSets, statefulSet("a", 3, overrides));
    await c.run();
    await c.settle();
    await c.change("a", 1, overrides);
    await c.settle();
    assert.equal(c.api.all(PersistentVolumeClaims).length, afterScale);
    await c.api.delete(StatefulSets, "db", { namespace: "default" });
    await c.settle();
    assert.equal(c.api.all(PersistentVolumeClaims).length, afterDelete);
    c.stop.abort();
  });
}

test("an event is recorded when a pod's claims get another owner", async () => {
  const c = cluster();
  await c.api.create(StatefulSets, statefulSet("a", 1, { volumeClaimTemplates: [claim] }));
  await c.run();
  await c.settle();
  const persistentVolumeClaimRetentionPolicy = { whenDeleted: "Delete", whenScaled: "Retain" };
  await c.change("a", 1, { volumeClaimTemplates: [claim], persistentVolumeClaimRetentionPolicy });
  assert.equal(
    c.api.all(PersistentVolumeClaims)[0]!.metadata.ownerReferences?.[0]?.kind,
    "StatefulSet",
  );
  assert.deepEqual(c.messages().at(-1), "Update Pod db-0 in StatefulSet db successful");
  c.stop.abort();
});

test("a failed pod is recreated with the same name, and the history is truncated to its limit", async () => {
  const c = cluster();
  await c.api.create(StatefulSets, statefulSet("a", 1, { revisionHistoryLimit: 1 }));
  await c.run();
  await c.settle();
  const [pod] = c.api.all(Pods);
  await c.api.updateStatus(Pods, { ...pod!, status: { phase: "Failed" } });
  await c.settle();
  assert.notEqual(c.api.all(Pods)[0]!.metadata.uid, pod!.metadata.uid);
  for (const image of ["b", "c", "d"]) {
    await c.change(image, 1, { revisionHistoryLimit: 1 });
    await c.settle();
  }
  assert.deepEqual(
    c.api.all(ControllerRevisions).map((r) => r.revision),
    [3, 4],
  );
  c.stop.abort();
});

test("a pod is not created while its claim is being deleted, and gets a new claim afterwards", async () => {
  const c = cluster();
  const namespace = "default";
  const metadata = { name: "data-db-0", namespace, finalizers: ["example.com/hold"] };
  const old = await c.api.create<any>(PersistentVolumeClaims, { ...claim, metadata });
  await c.api.delete(PersistentVolumeClaims, "data-db-0", { namespace });
  await c.run();
  await c.api.create(StatefulSets, statefulSet("a", 1, { volumeClaimTemplates: [claim] }));
  await c.run();
  assert.equal(c.show(), "");
  assert.equal(
    c.messages()[0],
    "Create Pod db-0 in StatefulSet db failed error: pvc data-db-0 is being deleted",
  );
  await c.api.patch(
    PersistentVolumeClaims,
    "data-db-0",
    { type: "merge", body: { metadata: { finalizers: null } } },
    { namespace },
  );
  await c.run(2_000);
  assert.equal(c.show(), "db-0:a");
  assert.notEqual(c.api.all(PersistentVolumeClaims)[0]!.metadata.uid, old.metadata.uid);
  c.stop.abort();
});

test("a claim to which another client has appended an owner is not updated", () => {
  const set = statefulSet("a", 1, {
    persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
  });
  set.metadata.uid = "set";
  const pod = { metadata: { name: "db-0", uid: "pod" } } as Pod;
  const backup = { apiVersion: "v1", kind: "ConfigMap", name: "backup", uid: "backup" };
  const owners = planClaimOwners(set, pod, { metadata: { ownerReferences: [backup] }, spec: {} })!;
  assert.deepEqual(
    owners.map(({ uid }) => uid),
    ["backup", "set"],
  );
  assert.equal(
    planClaimOwners(set, pod, { metadata: { ownerReferences: owners.toReversed() }, spec: {} }),
    undefined,
  );
});
