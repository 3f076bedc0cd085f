import assert from "node:assert/strict";
import { test } from "node:test";
import {
  Nodes,
  type PersistentVolume,
  PersistentVolumeClaims,
  PersistentVolumes,
  type ResourceType,
  StorageClasses,
  type VolumeAttachment,
  VolumeAttachments,
} from "@flotilla/api";
import { DISK_DRIVER } from "@flotilla/cloud-api";
import { startControllers } from "../testing/controllers.ts";
import { startDiskAttacher } from "./attacher.ts";
import { startDiskProvisioner, startDiskRemover } from "./provisioner.ts";

const claim = (spec: object = {}) => ({
  metadata: {
    name: "data",
    namespace: "d",
    uid: "u1",
    annotations: {
      "volume.kubernetes.io/storage-provisioner": DISK_DRIVER,
      "volume.kubernetes.io/selected-node": "a",
    },
  },
  spec: {
    accessModes: ["ReadWriteOnce"],
    storageClassName: "cloud-disk",
    resources: { requests: { storage: "3Gi" } },
    ...spec,
  },
});

function setUp() {
  const c = startControllers([startDiskProvisioner, startDiskRemover, startDiskAttacher]);
  c.api.seed(StorageClasses, { metadata: { name: "cloud-disk" }, provisioner: DISK_DRIVER });
  c.api.seed(Nodes, {
    metadata: { name: "a", labels: { "topology.kubernetes.io/zone": "eu-1b" } },
    spec: { providerID: "flotilla:///eu-1b/i-a" },
  });
  const volume = () => c.api.all(PersistentVolumes)[0];
  return { ...c, volume };
}

test("a claim gets a disk in its node's zone, which is deleted once the volume is released", async () => {
  const c = setUp();
  c.api.seed(PersistentVolumeClaims, claim());
  await c.run();
  const [disk] = c.cloud.objects.volumes;
  assert.deepEqual([disk.name, disk.sizeBytes, disk.zone], ["pvc-u1", 3 * 2 ** 30, "eu-1b"]);
  const { spec } = c.volume()!;
  assert.deepEqual(
    [spec!.capacity, spec!.csi],
    [{ storage: "3Gi" }, { driver: DISK_DRIVER, volumeHandle: disk.id }],
  );
  assert.deepEqual(
    spec!.nodeAffinity!.required!.nodeSelectorTerms[0]!.matchExpressions![0]!.values,
    ["eu-1b"],
  );
  await c.api.updateStatus(PersistentVolumes, {
    ...c.volume()!,
    status: { phase: "Released" },
  } as PersistentVolume);
  await c.run();
  assert.deepEqual([c.cloud.objects.volumes, c.volume()], [[], undefined]);
  c.stop.abort();
});

test("unsupported claims are rejected with the reason", async () => {
  const c = setUp();
  c.api.seed(PersistentVolumeClaims, claim({ accessModes: ["ReadWriteMany"] }));
  await c.run();
  assert.match(
    c.events()[0]!,
    /^ProvisioningFailed: .*ReadWriteMany is not supported: a disk is attached to one instance at a time/,
  );
  c.stop.abort();
});

test("a disk is attached for a VolumeAttachment, which keeps its finalizer until the disk is detached", async () => {
  const c = setUp();
  const requested: string[] = [];
  const disk = { id: "vol-1", state: "available", instance: "" };
  c.cloud.objects.volumes = [disk];
  let isStuck = true;
  c.cloud.act = async (_resource, _id, action, body: { instance?: string } = {}) => {
    requested.push(`${action} ${body.instance ?? ""}`);
    if (action === "attach") {
      Object.assign(disk, { state: "attached", instance: body.instance });
    } else {
      Object.assign(disk, isStuck ? { state: "detaching" } : { state: "available", instance: "" });
    }
    return { ...disk } as never;
  };

  c.api.seed(PersistentVolumes, {
    metadata: { name: "pv" },
    spec: { csi: { driver: DISK_DRIVER, volumeHandle: "vol-1" } },
  } as PersistentVolume);
  c.api.seed(VolumeAttachments, {
    metadata: { name: "csi-1" },
    spec: { attacher: DISK_DRIVER, nodeName: "a", source: { persistentVolumeName: "pv" } },
  } as VolumeAttachment);

  await c.run();
  const attachment = () => c.api.all(VolumeAttachments)[0];
  assert.equal(attachment()!.status!.attached, true);
  assert.deepEqual(requested, ["attach i-a"]);

  await c.api.delete(VolumeAttachments, "csi-1");
  await c.run(3_000);
  assert.match(attachment()!.status!.detachError!.message!, /vol-1 is still detaching from i-a/);

  isStuck = false;
  await c.run(3_000);
  assert.equal(attachment(), undefined);
  c.stop.abort();
});

test("a disk isn't deleted based on a stale reclaim policy in the cache", async () => {
  const c = setUp();
  c.api.seed(PersistentVolumeClaims, claim());
  await c.run();
  const released = await c.api.updateStatus(PersistentVolumes, {
    ...c.volume()!,
    status: { phase: "Released" },
  } as PersistentVolume);
  c.api.holdEvents(PersistentVolumes);
  await c.api.update(PersistentVolumes, {
    ...released,
    spec: { ...released.spec, persistentVolumeReclaimPolicy: "Retain" },
  });
  await c.run();
  assert.equal(c.cloud.objects.volumes.length, 1);
  c.stop.abort();
});

for (const late of [StorageClasses, Nodes] as ResourceType<unknown>[]) {
  test(`a claim gets its disk if its ${late.kind} reaches the cache after it`, async () => {
    const c = startControllers([startDiskProvisioner]);
    await c.run();
    const deliver = c.api.holdEvents(late);
    c.api.seed(StorageClasses, { metadata: { name: "cloud-disk" }, provisioner: DISK_DRIVER });
    c.api.seed(Nodes, { metadata: { name: "a" } });
    await c.run();
    c.api.seed(PersistentVolumeClaims, claim());
    await c.run();
    deliver();
    await c.run();
    assert.equal(c.cloud.objects.volumes.length, 1);
    c.stop.abort();
  });
}
