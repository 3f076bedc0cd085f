import assert from "node:assert/strict";
import { test } from "node:test";
import {
  Events,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  Pods,
  type StorageClass,
  StorageClasses,
} from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { startPersistentVolumeController } from "./controller.ts";

type VolumeSpec = NonNullable<PersistentVolume["spec"]>;
type ClaimSpec = NonNullable<PersistentVolumeClaim["spec"]>;

const volume = (
  name: string,
  storage: string,
  spec: Partial<VolumeSpec> = {},
): PersistentVolume => ({
  metadata: { name },
  spec: {
    capacity: { storage },
    accessModes: ["ReadWriteOnce"],
    storageClassName: "manual",
    persistentVolumeReclaimPolicy: "Retain",
    hostPath: { path: "/x" },
    ...spec,
  },
});
const claim = (
  name: string,
  storage: string,
  spec: Partial<ClaimSpec> = {},
): PersistentVolumeClaim => ({
  metadata: { name, namespace: "n" },
  spec: {
    accessModes: ["ReadWriteOnce"],
    storageClassName: "manual",
    resources: { requests: { storage } },
    ...spec,
  },
});

async function setUp(objects: {
  volumes?: PersistentVolume[];
  claims?: PersistentVolumeClaim[];
  classes?: StorageClass[];
}) {
  const c = startControllers([startPersistentVolumeController]);
  c.api.seed(StorageClasses, ...(objects.classes ?? []));
  c.api.seed(PersistentVolumes, ...(objects.volumes ?? []));
  await c.run();
  c.api.seed(PersistentVolumeClaims, ...(objects.claims ?? []));
  await c.run();

  return {
    ...c,
    claims: () =>
      Object.fromEntries(
        c.api
          .all(PersistentVolumeClaims)
          .map(({ metadata, spec, status }) => [
            metadata.name,
            `${status?.phase} ${spec?.volumeName ?? ""}`.trim(),
          ]),
      ),
    volumes: () =>
      Object.fromEntries(
        c.api
          .all(PersistentVolumes)
          .map(({ metadata, spec, status }) => [
            metadata.name,
            `${status?.phase} ${spec?.claimRef?.name ?? ""}`.trim(),
          ]),
      ),
    events: () => c.api.all(Events).map((e) => `${e.type} ${e.reason} ${e.message}`),
  };
}

test("a claim gets the smallest matching volume, and both objects refer to each other", async () => {
  const w = await setUp({
    volumes: [
      volume("big", "9Gi"),
      volume("fits", "2Gi"),
      volume("small", "500Mi"),
      volume("other", "1Gi", { storageClassName: "x" }),
    ],
    claims: [claim("a", "1Gi")],
  });
  assert.deepEqual(w.claims(), { a: "Bound fits" });
  assert.deepEqual(w.volumes(), {
    big: "Available",
    fits: "Bound a",
    small: "Available",
    other: "Available",
  });

  const [bound] = w.api.all(PersistentVolumeClaims);
  assert.deepEqual(bound!.status, {
    phase: "Bound",
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "2Gi" },
  });
  assert.deepEqual(bound!.metadata.annotations, {
    "pv.kubernetes.io/bind-completed": "yes",
    "pv.kubernetes.io/bound-by-controller": "yes",
  });
  w.stop.abort();
});

test("a claim without a volume waits with upstream's message, and is bound to a matching volume as soon as there is one", async () => {
  const w = await setUp({ claims: [claim("a", "1Gi", { storageClassName: "" })] });
  assert.deepEqual(w.claims(), { a: "Pending" });
  assert.deepEqual(w.events(), [
    "Normal FailedBinding no persistent volumes available for this claim and no storage class is set",
  ]);
  w.api.seed(PersistentVolumes, volume("late", "1Gi", { storageClassName: undefined }));
  await w.run();
  assert.deepEqual(w.claims(), { a: "Bound late" });
  w.stop.abort();
});

test("a claim can request a volume by name, and a volume can be reserved for a claim", async () => {
  const reserved = volume("reserved", "9Gi", { claimRef: { namespace: "n", name: "b" } });
  const w = await setUp({
    volumes: [volume("named", "5Gi"), volume("cheap", "1Gi"), reserved],
    claims: [
      claim("a", "1Gi", { volumeName: "named" }),
      claim("b", "1Gi"),
      claim("c", "1Gi", { volumeName: "named" }),
    ],
  });
  assert.deepEqual(w.claims(), { a: "Bound named", b: "Bound reserved", c: "Pending named" });
  assert.ok(
    w.events().includes('Warning FailedBinding volume "named" already bound to a different claim.'),
  );
  const annotations = w.api.all(PersistentVolumeClaims)[0]!.metadata.annotations;
  assert.deepEqual(
    annotations,
    { "pv.kubernetes.io/bind-completed": "yes" },
    "the choice was the user's",
  );
  w.stop.abort();
});

test("a requested volume that does not match is rejected with the reason", async () => {
  const w = await setUp({
    volumes: [volume("v", "1Gi")],
    claims: [claim("a", "2Gi", { volumeName: "v" })],
  });
  assert.deepEqual(w.events(), [
    'Warning VolumeMismatch Cannot bind to requested volume "v": requested PV is too small',
  ]);
  w.stop.abort();
});

test("a volume whose claim is deleted is kept, left to its provisioner, or marked as failed", async () => {
  const provisioned = volume("p", "2Gi", {
    persistentVolumeReclaimPolicy: "Delete",
    storageClassName: "p",
  });
  provisioned.metadata.annotations = { "pv.kubernetes.io/provisioned-by": "example.com/disks" };
  const w = await setUp({
    volumes: [
      volume("k", "1Gi"),
      provisioned,
      volume("d", "3Gi", { persistentVolumeReclaimPolicy: "Delete", storageClassName: "d" }),
    ],
    claims: [
      claim("k", "1Gi"),
      claim("p", "1Gi", { storageClassName: "p" }),
      claim("d", "1Gi", { storageClassName: "d" }),
    ],
  });
  assert.deepEqual(w.volumes(), { k: "Bound k", p: "Bound p", d: "Bound d" });

  for (const name of ["k", "p", "d"]) {
    await w.api.delete(PersistentVolumeClaims, name, { namespace: "n" });
  }
  await w.run();
  assert.deepEqual(w.volumes(), { k: "Released k", p: "Released p", d: "Failed d" });
  assert.deepEqual(w.events(), [
    'Warning VolumeFailedDelete error getting deleter volume plugin for volume "d": no deletable volume plugin matched',
  ]);

  // A new claim with the same name must not get the volume.
  await w.api.create(PersistentVolumeClaims, claim("k", "1Gi"));
  await w.run();
  assert.deepEqual(w.claims(), { k: "Pending" });
  w.stop.abort();
});

test("a claim whose volume was deleted becomes Lost", async () => {
  const w = await setUp({ volumes: [volume("v", "1Gi")], claims: [claim("a", "1Gi")] });
  await w.api.delete(PersistentVolumes, "v");
  await w.run();
  assert.deepEqual(w.claims(), { a: "Lost v" });
  assert.deepEqual(w.events(), [
    "Warning ClaimLost Bound claim has lost its PersistentVolume. Data on the volume is lost!",
  ]);
  w.stop.abort();
});

test("a lost claim is bound again when its volume is restored", async () => {
  const w = await setUp({ volumes: [volume("v", "1Gi")], claims: [claim("a", "1Gi")] });
  await w.api.delete(PersistentVolumes, "v");
  await w.run();
  await w.api.create(PersistentVolumes, volume("v", "1Gi"));
  await w.run(20_000);
  assert.deepEqual([w.claims(), w.volumes()], [{ a: "Bound v" }, { v: "Bound a" }]);
  w.stop.abort();
});

test("a claim gets the size of the file system if that has not grown with the volume yet", async () => {
  const grown = volume("v", "2Gi");
  grown.metadata.annotations = { "volume.alpha.kubernetes.io/pre-resize-capacity": "1Gi" };
  const w = await setUp({ volumes: [grown], claims: [claim("a", "2Gi")] });
  assert.deepEqual(w.api.all(PersistentVolumeClaims)[0]!.status?.capacity, { storage: "1Gi" });
  w.stop.abort();
});

const defaultClass = (binding: string, extra: Partial<StorageClass> = {}): StorageClass => ({
  metadata: {
    name: "standard",
    annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
  },
  provisioner: "example.com/disks",
  volumeBindingMode: binding,
  ...extra,
});

test("a claim without a class gets the default class when there is one, and its provisioner is notified", async () => {
  const w = await setUp({
    claims: [
      claim("a", "1Gi", { storageClassName: undefined }),
      claim("none", "1Gi", { storageClassName: "" }),
    ],
  });
  w.api.seed(StorageClasses, defaultClass("Immediate"));
  await w.run();
  const [a, none] = w.api.all(PersistentVolumeClaims);
  assert.equal(a!.spec!.storageClassName, "standard");
  assert.equal(none!.spec!.storageClassName, "");
  assert.equal(
    a!.metadata.annotations?.["volume.kubernetes.io/storage-provisioner"],
    "example.com/disks",
  );
  assert.ok(
    w
      .events()
      .some((e) =>
        e.startsWith("Normal ExternalProvisioning Waiting for a volume to be created either by"),
      ),
  );
  w.stop.abort();
});

test("with WaitForFirstConsumer, the scheduler chooses the node first", async () => {
  const w = await setUp({
    classes: [defaultClass("WaitForFirstConsumer")],
    volumes: [volume("v", "1Gi", { storageClassName: "standard" })],
    claims: [claim("a", "1Gi", { storageClassName: "standard" })],
  });
  assert.deepEqual(w.claims(), { a: "Pending" });

  const uses = {
    containers: [],
    volumes: [{ name: "d", persistentVolumeClaim: { claimName: "a" } }],
  };
  w.api.seed(Pods, { metadata: { name: "p", namespace: "n" }, spec: uses });
  await w.run(15_000);
  assert.deepEqual(w.events(), [
    "Normal WaitForFirstConsumer waiting for first consumer to be created before binding",
    "Normal WaitForPodScheduled waiting for pod p to be scheduled",
  ]);

  const [found] = w.api.all(PersistentVolumeClaims);
  await w.api.update(PersistentVolumeClaims, {
    ...found!,
    metadata: { ...found!.metadata, annotations: { "volume.kubernetes.io/selected-node": "w1" } },
  });
  await w.run();
  const { annotations } = w.api.all(PersistentVolumeClaims)[0]!.metadata;
  assert.equal(annotations?.["volume.kubernetes.io/storage-provisioner"], "example.com/disks");
  w.stop.abort();
});
