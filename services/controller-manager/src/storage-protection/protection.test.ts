import assert from "node:assert/strict";
import { test } from "node:test";
import {
  PersistentVolumeClaims,
  PersistentVolumes,
  type Pod,
  Pods,
  VolumeAttributesClasses,
} from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import {
  startAttributesClassProtection,
  startClaimProtection,
  startVolumeProtection,
} from "./controller.ts";
import { listClaims, usesClaim } from "./protection.ts";

const pod = (phase: string): Pod => ({
  metadata: { name: "p", namespace: "n" },
  spec: {
    nodeName: "n1",
    containers: [{ name: "c", image: "i" }],
    volumes: [
      { name: "v", persistentVolumeClaim: { claimName: "data" } },
      { name: "e", ephemeral: {} },
    ],
  },
  status: { phase },
});
const terminating = { deletionTimestamp: "2026-01-01T00:00:00Z" };
const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const claim = (name: string) => ({
  metadata: {
    name,
    namespace: "n",
    finalizers: ["kubernetes.io/pvc-protection", "keep.me/too"],
    ...terminating,
  },
  spec: claimSpec,
});

test("a pod uses its own claims and those of its ephemeral volumes", () => {
  assert.deepEqual(listClaims(pod("Running")), ["data", "p-e"]);
});

test("a pod without a node uses no claim, and one that is shut down doesn't use those of its ephemeral volumes", () => {
  const { metadata, spec } = pod("Pending");
  const usedClaims = (one: Pod) => ["data", "p-e"].filter((name) => usesClaim(one, name));
  assert.deepEqual(usedClaims({ metadata, spec: { ...spec!, nodeName: "" } }), []);
  assert.deepEqual(
    usedClaims({ metadata: { ...metadata, ...terminating, deletionGracePeriodSeconds: 30 }, spec }),
    ["data", "p-e"],
  );
  assert.deepEqual(
    usedClaims({ metadata: { ...metadata, ...terminating, deletionGracePeriodSeconds: 0 }, spec }),
    ["data"],
  );
});

test("a deleted claim stays until no pod uses it", async () => {
  const c = startControllers([startClaimProtection]);
  c.api.seed(Pods, pod("Running"));
  c.api.seed(PersistentVolumeClaims, claim("data"), claim("other"));
  await c.run();
  const finalizers = (name: string) =>
    c.api.all(PersistentVolumeClaims).find(({ metadata }) => metadata.name === name)?.metadata
      .finalizers;
  assert.deepEqual(finalizers("data"), ["kubernetes.io/pvc-protection", "keep.me/too"]);
  assert.deepEqual(finalizers("other"), ["keep.me/too"]);
  await c.api.updateStatus(Pods, pod("Succeeded"));
  await c.run();
  assert.deepEqual(finalizers("data"), ["kubernetes.io/pvc-protection", "keep.me/too"]);
  await c.api.delete(Pods, "p", { namespace: "n", gracePeriodSeconds: 0 });
  await c.run();
  assert.deepEqual(finalizers("data"), ["keep.me/too"]);
  c.stop.abort();
});

test("a deleted VolumeAttributesClass stays while a claim has it, even if the claim already requests another one", async () => {
  const c = startControllers([startAttributesClassProtection]);
  const metadata = { name: "silver", finalizers: ["kubernetes.io/vac-protection"], ...terminating };
  c.api.seed(VolumeAttributesClasses, { metadata, driverName: "d", parameters: { speed: "1" } });
  const status = { currentVolumeAttributesClassName: "silver" };
  const [user] = c.api.seed(PersistentVolumeClaims, {
    metadata: { name: "data", namespace: "n" },
    spec: { ...claimSpec, volumeAttributesClassName: "gold" },
    status,
  });
  await c.run();
  assert.equal(c.api.all(VolumeAttributesClasses).length, 1);
  await c.api.updateStatus(PersistentVolumeClaims, {
    ...user!,
    status: { currentVolumeAttributesClassName: "gold" },
  });
  await c.run();
  assert.equal(c.api.all(VolumeAttributesClasses).length, 0);
  c.stop.abort();
});

test("a deleted volume stays while it is bound", async () => {
  const c = startControllers([startVolumeProtection]);
  const volume = (name: string, phase: string) => ({
    metadata: { name, finalizers: ["kubernetes.io/pv-protection", "keep.me/too"], ...terminating },
    spec: {
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "1Gi" },
      csi: { driver: "d", volumeHandle: name },
    },
    status: { phase },
  });
  c.api.seed(PersistentVolumes, volume("bound", "Bound"), volume("free", "Released"));
  await c.run();
  assert.deepEqual(
    c.api
      .all(PersistentVolumes)
      .map(({ metadata }) => [metadata.name, metadata.finalizers?.length]),
    [
      ["bound", 2],
      ["free", 1],
    ],
  );
  c.stop.abort();
});

test("objects that have lost their protection, as by `kubectl replace`, get it again", async () => {
  const c = startControllers([
    startClaimProtection,
    startVolumeProtection,
    startAttributesClassProtection,
  ]);
  c.api.seed(PersistentVolumeClaims, {
    metadata: { name: "data", namespace: "n", finalizers: ["keep.me/too"] },
    spec: claimSpec,
  });
  c.api.seed(PersistentVolumes, {
    metadata: { name: "v" },
    spec: {
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "1Gi" },
      hostPath: { path: "/x" },
    },
  });
  c.api.seed(VolumeAttributesClasses, {
    metadata: { name: "silver" },
    driverName: "d",
    parameters: { speed: "1" },
  });
  await c.run();

  const all = [
    ...c.api.all(PersistentVolumeClaims),
    ...c.api.all(PersistentVolumes),
    ...c.api.all(VolumeAttributesClasses),
  ];
  assert.deepEqual(
    all.map(({ metadata }) => metadata.finalizers),
    [
      ["keep.me/too", "kubernetes.io/pvc-protection"],
      ["kubernetes.io/pv-protection"],
      ["kubernetes.io/vac-protection"],
    ],
  );
  c.stop.abort();
});
