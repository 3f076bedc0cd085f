import assert from "node:assert/strict";
import { test } from "node:test";
import {
  CSIDrivers,
  CSINodes,
  Events,
  Nodes,
  PersistentVolumeClaims,
  PersistentVolumes,
  type Pod,
  Pods,
  VolumeAttachments,
} from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { startAttachDetachController } from "./controller.ts";

const DRIVER = "toy.example.com";
const OUT_OF_SERVICE = {
  type: "merge",
  body: { spec: { taints: [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }] } },
} as const;

async function setUp() {
  const c = startControllers([startAttachDetachController]);
  for (const name of ["w1", "w2"]) {
    c.api.seed(Nodes, { metadata: { name } });
    c.api.seed(CSINodes, {
      metadata: { name },
      spec: { drivers: [{ name: DRIVER, nodeID: name }] },
    });
  }
  c.api.seed(PersistentVolumes, {
    metadata: { name: "v" },
    spec: { accessModes: ["ReadWriteOnce"], csi: { driver: DRIVER, volumeHandle: "h" } },
  });
  c.api.seed(PersistentVolumeClaims, {
    metadata: { name: "data", namespace: "n" },
    spec: { volumeName: "v" },
    status: { phase: "Bound" },
  });
  await c.run();

  return {
    ...c,
    async pod(name: string, nodeName: string) {
      const volumes = [{ name: "d", persistentVolumeClaim: { claimName: "data" } }];
      const spec = { nodeName, containers: [{ name: "c", image: "i" }], volumes };
      await c.api.create(Pods, { metadata: { name, namespace: "n" }, spec } as Pod);
      await c.run();
    },
    async remove(name: string) {
      await c.api.delete(Pods, name, { namespace: "n", gracePeriodSeconds: 0 });
      await c.run();
    },
    async setVolumesInUse(node: string, volumesInUse: string[]) {
      await c.api.patch(
        Nodes,
        node,
        { type: "merge", body: { status: { volumesInUse } } },
        { subresource: "status" },
      );
      await c.run();
    },
    reported: (node: string) =>
      c.api
        .all(Nodes)
        .find(({ metadata }) => metadata.name === node)
        ?.status?.volumesAttached?.map(({ name }) => name),
    attachments: () =>
      c.api
        .all(VolumeAttachments)
        .map(({ spec }) => `${spec?.source?.persistentVolumeName} on ${spec?.nodeName}`),
    events: () =>
      c.api.all(Events).map((e) => `${e.involvedObject.name}: ${e.reason} ${e.message}`),
  };
}

test("a volume follows its pods, but is not detached from a node that still has it mounted", async () => {
  const w = await setUp();
  await w.pod("a", "w1");
  assert.deepEqual(w.attachments(), ["v on w1"]);
  const [attachment] = w.api.all(VolumeAttachments);
  await w.api.updateStatus(VolumeAttachments, { ...attachment!, status: { attached: true } });
  await w.setVolumesInUse("w1", [`kubernetes.io/csi/${DRIVER}^h`]);
  assert.deepEqual(w.events(), [
    'a: SuccessfulAttachVolume AttachVolume.Attach succeeded for volume "v" ',
  ]);
  assert.deepEqual(w.reported("w1"), [`kubernetes.io/csi/${DRIVER}^h`]);
  await w.pod("b", "w2");
  assert.deepEqual(w.attachments(), ["v on w1"]);
  assert.equal(
    w.events().at(-1),
    'b: FailedAttachVolume Multi-Attach error for volume "v" Volume is already used by pod(s) a',
  );
  await w.remove("a");
  assert.deepEqual(w.attachments(), ["v on w1"], "the node has not unmounted it yet");
  await w.setVolumesInUse("w1", []);
  await w.run();
  assert.deepEqual(w.attachments(), ["v on w2"]);
  assert.deepEqual(w.reported("w1"), undefined);
  w.stop.abort();
});

test("a volume is detached from a dead node after six minutes", async () => {
  const w = await setUp();
  await w.pod("a", "w1");
  await w.setVolumesInUse("w1", [`kubernetes.io/csi/${DRIVER}^h`]);
  await w.remove("a");
  await w.run(5 * 60_000);
  assert.deepEqual(w.attachments(), ["v on w1"]);
  await w.run(90_000);
  assert.deepEqual(w.attachments(), []);
  w.stop.abort();
});

test("an event is recorded if no attacher has attached the volume after two minutes", async () => {
  const w = await setUp();
  await w.pod("a", "w1");
  await w.run(100_000);
  assert.deepEqual(w.events(), []);
  await w.run(60_000);
  const why = `timed out waiting for external-attacher of ${DRIVER} CSI driver to attach volume h`;
  assert.deepEqual(w.events(), [
    `a: FailedAttachVolume AttachVolume.Attach failed for volume "v" : ${why}`,
  ]);
  w.stop.abort();
});

test("volumes whose driver needs no attachment are ignored, and an event names a driver that is missing on the node", async () => {
  const w = await setUp();
  await w.api.delete(CSINodes, "w2");
  await w.run();
  await w.pod("a", "w2");
  const why = `CSINode w2 does not contain driver ${DRIVER}`;
  assert.deepEqual(w.events(), [
    `a: FailedAttachVolume AttachVolume.Attach failed for volume "v" : ${why}`,
  ]);
  w.api.seed(CSIDrivers, { metadata: { name: DRIVER }, spec: { attachRequired: false } });
  await w.run();
  await w.pod("b", "w1");
  assert.deepEqual(w.attachments(), []);
  w.stop.abort();
});

test("a volume is detached immediately from an out-of-service node", async () => {
  const w = await setUp();
  await w.pod("a", "w1");
  await w.setVolumesInUse("w1", [`kubernetes.io/csi/${DRIVER}^h`]);
  await w.api.patch(Nodes, "w1", OUT_OF_SERVICE);
  await w.run();
  assert.deepEqual(w.attachments(), ["v on w1"], "its pod is still there");
  await w.remove("a");
  assert.deepEqual(w.attachments(), []);
  w.stop.abort();
});

test("the event about a volume on another node doesn't name pods of other namespaces", async () => {
  const w = await setUp();
  await w.pod("a", "w1");
  w.api.seed(Pods, {
    metadata: { name: "stranger", namespace: "other" },
    spec: w.api.all(Pods)[0]!.spec,
  });
  await w.pod("b", "w2");
  assert.deepEqual(w.events(), [
    'b: FailedAttachVolume Multi-Attach error for volume "v" Volume is already used by pod(s) a',
  ]);
  w.stop.abort();
});

test("a volume stays on a ready node for as long as it is mounted there", async () => {
  const w = await setUp();
  const ready = (status: string) =>
    w.api.patch(
      Nodes,
      "w1",
      { type: "merge", body: { status: { conditions: [{ type: "Ready", status }] } } },
      { subresource: "status" },
    );
  await ready("True");
  await w.pod("a", "w1");
  await w.setVolumesInUse("w1", [`kubernetes.io/csi/${DRIVER}^h`]);
  await w.remove("a");
  await w.run(7 * 60_000);
  assert.deepEqual(w.attachments(), ["v on w1"]);
  await ready("Unknown");
  await w.run();
  assert.deepEqual(w.attachments(), []);
  w.stop.abort();
});

test("the claim of an ephemeral volume is only attached if it belongs to the pod", async () => {
  const w = await setUp();
  const metadata = { name: "a-d", namespace: "n" };
  const claimSpec = {
    volumeName: "v",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  w.api.seed(PersistentVolumeClaims, { metadata, spec: claimSpec, status: { phase: "Bound" } });
  const spec = {
    nodeName: "w1",
    containers: [{ name: "c", image: "i" }],
    volumes: [{ name: "d", ephemeral: {} }],
  };
  const [pod] = w.api.seed(Pods, { metadata: { name: "a", namespace: "n" }, spec });

  await w.run();
  assert.deepEqual(w.attachments(), []);

  const ownerReferences = [
    { apiVersion: "v1", kind: "Pod", name: "a", uid: pod!.metadata.uid, controller: true },
  ];
  await w.api.patch(
    PersistentVolumeClaims,
    "a-d",
    { type: "merge", body: { metadata: { ownerReferences } } },
    { namespace: "n" },
  );
  await w.run();
  assert.deepEqual(w.attachments(), ["v on w1"]);
  w.stop.abort();
});

test("a ReadWriteOnce volume is attached only once if pods on two nodes get it at the same time", async () => {
  const w = await setUp();
  const phase = (phase: string) =>
    w.api.updateStatus(PersistentVolumeClaims, {
      ...w.api.all(PersistentVolumeClaims)[0]!,
      status: { phase },
    });
  await phase("Pending");
  await w.pod("a", "w1");
  await w.pod("b", "w2");
  await phase("Bound");
  await w.run();
  assert.deepEqual(w.attachments(), ["v on w1"]);
  w.stop.abort();
});

test("a ReadWriteOnce volume is attached only once while the cache lacks its attachment", async () => {
  const w = await setUp();
  const deliver = w.api.holdEvents(VolumeAttachments);
  await w.pod("a", "w1");
  await w.pod("b", "w2");
  deliver();
  await w.run();
  assert.deepEqual(w.attachments(), ["v on w1"]);
  assert.deepEqual(w.events(), [
    'b: FailedAttachVolume Multi-Attach error for volume "v" Volume is already used by pod(s) a',
  ]);
  w.stop.abort();
});

test("a pod on a node without the driver doesn't keep the volume from another node", async () => {
  const w = await setUp();
  await w.api.delete(CSINodes, "w1");
  await w.pod("a", "w1");
  await w.pod("b", "w2");
  assert.deepEqual(w.attachments(), ["v on w2"]);
  w.stop.abort();
});

test("a volume isn't detached if the cache doesn't show yet that its node has mounted it", async () => {
  const w = await setUp();
  await w.pod("a", "w1");
  const deliver = w.api.holdEvents(Nodes);
  await w.setVolumesInUse("w1", [`kubernetes.io/csi/${DRIVER}^h`]);
  await w.remove("a");
  assert.deepEqual(w.attachments(), ["v on w1"]);
  deliver();
  await w.setVolumesInUse("w1", []);
  assert.deepEqual(w.attachments(), []);
  w.stop.abort();
});

test("other volumes are attached while the cache lacks the attachment of one", async () => {
  const w = await setUp();
  w.api.holdEvents(VolumeAttachments);
  await w.pod("a", "w1");
  w.api.seed(PersistentVolumes, {
    metadata: { name: "v2" },
    spec: { csi: { driver: DRIVER, volumeHandle: "h2" } },
  });
  w.api.seed(PersistentVolumeClaims, {
    metadata: { name: "data", namespace: "o" },
    spec: { volumeName: "v2" },
    status: { phase: "Bound" },
  });
  w.api.seed(Pods, { metadata: { name: "b", namespace: "o" }, spec: w.api.all(Pods)[0]!.spec });
  await w.run();
  assert.deepEqual(w.attachments().sort(), ["v on w1", "v2 on w1"]);
  w.stop.abort();
});
