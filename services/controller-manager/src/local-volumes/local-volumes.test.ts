import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  Events,
  Nodes,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  Pods,
  type StorageClass,
  StorageClasses,
} from "@flotilla/api";
import { asStored } from "@flotilla/client/fake/index.ts";
import { startPersistentVolumeController } from "../persistent-volumes/controller.ts";
import { startVolumeProtection } from "../storage-protection/controller.ts";
import { startControllers } from "../testing/controllers.ts";
import { startLocalVolumeProvisioner } from "./controller.ts";
import { planRemoval } from "./removal.ts";

const storageClass = (parameters: Record<string, string>): StorageClass => ({
  metadata: { name: "standard" },
  provisioner: "flotilla.dev/local-path",
  parameters,
  reclaimPolicy: "Delete",
  volumeBindingMode: "WaitForFirstConsumer",
  allowVolumeExpansion: true,
});

async function setUp(
  parameters: Record<string, string> = { nodePath: "/m/$(NODE_NAME)/volumes", helperImage: "i:1" },
) {
  const c = startControllers([
    startPersistentVolumeController,
    startLocalVolumeProvisioner,
    startVolumeProtection,
  ]);
  c.api.seed(Nodes, { metadata: { name: "w1", labels: { "kubernetes.io/hostname": "w1" } } });
  c.api.seed(StorageClasses, storageClass(parameters));
  await c.run();

  return {
    ...c,
    /** Creates a claim as the scheduler leaves it when a pod needs it. */
    async claim(name: string, spec: Partial<PersistentVolumeClaim["spec"]> = {}, node = "w1") {
      const created = await c.api.create(PersistentVolumeClaims, {
        metadata: {
          name,
          namespace: "n",
          annotations: { "volume.kubernetes.io/selected-node": node },
        },
        spec: {
          storageClassName: "standard",
          accessModes: ["ReadWriteOnce"],
          resources: { requests: { storage: "1Gi" } },
          ...spec,
        },
      } as PersistentVolumeClaim);
      await c.run();
      return created;
    },
    events: () => c.api.all(Events).map((e) => `${e.reason} ${e.message}`),
  };
}

test("a claim gets a directory on its node, and a helper pod removes it after the claim is deleted", async () => {
  const w = await setUp();
  const { metadata } = await w.claim("data");
  const name = `pvc-${metadata.uid}`;
  const [volume] = w.api.all(PersistentVolumes);
  assert.deepEqual(volume!.spec!.hostPath, {
    path: `/m/w1/volumes/${name}`,
    type: "DirectoryOrCreate",
  });
  assert.equal(volume!.status?.phase, "Bound");
  assert.equal(w.api.all(PersistentVolumeClaims)[0]!.status?.phase, "Bound");
  assert.ok(w.events().includes(`ProvisioningSucceeded Successfully provisioned volume ${name}`));

  await w.api.delete(PersistentVolumeClaims, "data", { namespace: "n" });
  await w.run();
  const [helper] = w.api.all(Pods);
  assert.equal(helper!.spec!.nodeName, "w1");
  assert.deepEqual(helper!.spec!.containers[0]!.command, [
    "rm",
    "-rf",
    "--",
    `/m/w1/volumes/${name}`,
  ]);
  assert.equal(
    w.api.all(PersistentVolumes)[0]!.status?.phase,
    "Released",
    "the object stays as long as the directory",
  );
  await w.api.updateStatus(Pods, { ...helper!, status: { phase: "Succeeded" } });
  await w.run();
  assert.deepEqual([...w.api.all(PersistentVolumes), ...w.api.all(Pods)], []);
  w.stop.abort();
});

test("a failing helper pod is reported and retried, and a directory on a removed node counts as deleted", async () => {
  const w = await setUp();
  await w.claim("data");
  await w.api.delete(PersistentVolumeClaims, "data", { namespace: "n" });
  await w.run();
  const [first] = w.api.all(Pods);
  await w.api.updateStatus(Pods, { ...first!, status: { phase: "Failed", message: "no rm" } });
  await w.run();
  assert.ok(w.events().includes("VolumeFailedDelete no rm"));
  const [second] = w.api.all(Pods);
  assert.notEqual(second!.metadata.uid, first!.metadata.uid);
  await w.api.delete(Nodes, "w1");
  await w.api.delete(Pods, second!.metadata.name!, {
    namespace: "kube-system",
    gracePeriodSeconds: 0,
  });
  await w.run();
  assert.deepEqual(w.api.all(PersistentVolumes), []);
  w.stop.abort();
});

test("a volume with the policy Retain keeps its directory, and its object can be deleted", async () => {
  const w = await setUp();
  await w.claim("data");
  const [volume] = w.api.all(PersistentVolumes);
  await w.api.update(PersistentVolumes, {
    ...volume!,
    spec: { ...volume!.spec, persistentVolumeReclaimPolicy: "Retain" },
  });
  await w.api.delete(PersistentVolumeClaims, "data", { namespace: "n" });
  await w.run();
  await w.api.delete(PersistentVolumes, volume!.metadata.name!);
  await w.run();
  assert.deepEqual([...w.api.all(PersistentVolumes), ...w.api.all(Pods)], []);
  w.stop.abort();
});

test("a directory is kept if the reclaim policy has changed to Retain and the controller's cache is stale", async () => {
  const w = await setUp();
  await w.claim("data");
  const refuse = (verb: "create" | "watch", resource: string) =>
    w.api.react(verb, resource, () => {
      throw apiError("ServiceUnavailable", "not now");
    });
  const allowHelper = refuse("create", "pods");
  await w.api.delete(PersistentVolumeClaims, "data", { namespace: "n" });
  await w.run();
  refuse("watch", "persistentvolumes");
  w.api.disconnectWatches();
  const [volume] = w.api.all(PersistentVolumes);
  assert.equal(volume!.status?.phase, "Released");
  await w.api.update(PersistentVolumes, {
    ...volume!,
    spec: { ...volume!.spec, persistentVolumeReclaimPolicy: "Retain" },
  });
  allowHelper();
  await w.run(60_000);
  assert.deepEqual(w.api.all(Pods), []);
  assert.equal(w.api.all(PersistentVolumes).length, 1);
  w.stop.abort();
});

test("requests that a directory cannot satisfy are rejected with the reason", async () => {
  const w = await setUp();
  await w.claim("shared", { accessModes: ["ReadWriteMany"] });
  await w.claim("block", { volumeMode: "Block" });
  await w.claim("nowhere", {}, "w9");
  assert.deepEqual(
    w
      .events()
      .filter((e) => e.startsWith("ProvisioningFailed"))
      .map((e) => e.split(": ").slice(1).join(": ")),
    [
      "ReadWriteMany is not supported: only the pods of one node can reach a local volume",
      "block volumes are not supported: a local volume is a directory",
      'node "w9" not found',
    ],
  );
  assert.deepEqual(w.api.all(PersistentVolumes), []);
  w.stop.abort();
});

test("a claim that requests more storage gets it at once", async () => {
  const w = await setUp();
  await w.claim("data");
  const [claim] = w.api.all(PersistentVolumeClaims);
  await w.api.update(PersistentVolumeClaims, {
    ...claim!,
    spec: { ...claim!.spec, resources: { requests: { storage: "3Gi" } } },
  });
  await w.run();
  assert.equal(w.api.all(PersistentVolumes)[0]!.spec!.capacity?.["storage"], "3Gi");
  assert.equal(w.api.all(PersistentVolumeClaims)[0]!.status!.capacity?.["storage"], "3Gi");
  w.stop.abort();
});

test("a claim gets its directory if its node reaches the cache after it", async () => {
  const w = await setUp();
  await w.claim("data", {}, "w2");
  w.api.seed(Nodes, { metadata: { name: "w2", labels: { "kubernetes.io/hostname": "w2" } } });
  await w.run();
  assert.equal(w.api.all(PersistentVolumes).length, 1);
  w.stop.abort();
});

test("a pod that only has a helper pod's name is not deleted", async () => {
  const w = await setUp();
  await w.api.create(Pods, {
    metadata: { name: "helper-pod-delete-logs", namespace: "kube-system" },
    spec: { containers: [{ name: "c", image: "i" }] },
  });
  await w.run();
  assert.equal(w.api.all(Pods).length, 1);
  w.stop.abort();
});

test("the directory of a volume that only claims to be ours is not deleted", () => {
  const volume = {
    metadata: {
      name: "etc",
      annotations: { "pv.kubernetes.io/provisioned-by": "flotilla.dev/local-path" },
    },
    spec: { persistentVolumeReclaimPolicy: "Delete", hostPath: { path: "/etc" } },
    status: { phase: "Released" },
  } as const;
  assert.deepEqual(planRemoval(asStored(volume), undefined, []), {
    kind: "failed",
    why: "etc was not created by flotilla.dev/local-path",
  });
});

test("a volume on a hollow node is deleted without a helper pod", () => {
  const matchExpressions = [
    { key: "kubernetes.io/hostname", operator: "In", values: ["hollow-1"] },
  ];
  const volume = asStored<PersistentVolume>({
    metadata: {
      name: "pvc-1",
      annotations: { "pv.kubernetes.io/provisioned-by": "flotilla.dev/local-path" },
    },
    spec: {
      persistentVolumeReclaimPolicy: "Delete",
      hostPath: { path: "/volumes/pvc-1" },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
    status: { phase: "Released" },
  });
  const nextStep = (labels: Record<string, string>) =>
    planRemoval(volume, undefined, [asStored({ metadata: { name: "hollow-1", labels } })]).kind;
  assert.equal(nextStep({}), "start-helper");
  assert.equal(nextStep({ "flotilla.dev/hollow": "true" }), "delete-volume");
});

test("the kubelet's expansion of variables doesn't change the directory that is deleted", async () => {
  const w = await setUp({ nodePath: "/a$$b", helperImage: "i:1" });
  const { metadata } = await w.claim("data");
  await w.api.delete(PersistentVolumeClaims, "data", { namespace: "n" });
  await w.run();
  assert.equal(
    w.api.all(Pods)[0]?.spec?.containers[0]?.command?.at(-1),
    `/a$$$$b/pvc-${metadata.uid}`,
  );
  w.stop.abort();
});

test("a claim with a file system keeps its capacity until the kubelet has grown that", async () => {
  const w = await setUp({ nodePath: "/volumes", helperImage: "i:1", fsType: "ext4" });
  await w.claim("data");
  const body = { spec: { resources: { requests: { storage: "2Gi" } } } };
  await w.api.patch(PersistentVolumeClaims, "data", { type: "merge", body }, { namespace: "n" });
  await w.run();
  const status = w.api.all(PersistentVolumeClaims)[0]?.status;
  assert.equal(w.api.all(PersistentVolumes)[0]?.spec?.capacity?.["storage"], "2Gi");
  assert.equal(status?.capacity?.["storage"], "1Gi");
  assert.deepEqual(
    status?.conditions?.map(({ type }) => type),
    ["FileSystemResizePending"],
  );
  w.stop.abort();
});

test("a claim on a hollow node expands without the kubelet", async () => {
  const w = await setUp({ nodePath: "/volumes", helperImage: "i:1", fsType: "ext4" });
  const labels = { "flotilla.dev/hollow": "true" };
  await w.api.create(Nodes, { metadata: { name: "hollow-1", labels } });
  await w.claim("data", {}, "hollow-1");

  const body = { spec: { resources: { requests: { storage: "2Gi" } } } };
  await w.api.patch(PersistentVolumeClaims, "data", { type: "merge", body }, { namespace: "n" });
  await w.run();

  assert.equal(w.api.all(PersistentVolumeClaims)[0]?.status?.capacity?.["storage"], "2Gi");
  w.stop.abort();
});
