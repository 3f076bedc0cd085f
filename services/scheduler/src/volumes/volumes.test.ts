import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import {
  CSIDrivers,
  CSINodes,
  CSIStorageCapacities,
  Events,
  Nodes,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  type Pod,
  Pods,
  StorageClasses,
  VolumeAttachments,
} from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createEventRecorder, createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { createScheduler } from "../app.ts";
import { plainProfile } from "../configuration/read.ts";
import { DEFAULT_PLUGINS } from "../plugins/index.ts";

/** Creates a cluster with two nodes in two zones, and one storage class of each kind. */
async function cluster(t: TestContext, volumes: PersistentVolume[] = []) {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const deps = { clock, random: seededRandom(7), log: silentLogger, client: api };
  const informers = createInformerFactory(deps);
  const recorder = createEventRecorder(deps, { component: "default-scheduler" });
  const scheduler = createScheduler(
    { ...deps, informers, recorder: () => recorder },
    { profiles: [plainProfile("default-scheduler", DEFAULT_PLUGINS)] },
  );

  const stop = new AbortController();
  t.after(() => stop.abort());

  for (const name of ["w1", "w2"]) {
    const labels = {
      "kubernetes.io/hostname": name,
      "topology.kubernetes.io/zone": `zone-of-${name}`,
    };
    api.seed(Nodes, {
      metadata: { name, labels },
      spec: {},
      status: { allocatable: { cpu: "4", memory: "8Gi", pods: "110" } },
    });
  }

  const wait = { volumeBindingMode: "WaitForFirstConsumer" };
  api.seed(
    StorageClasses,
    { metadata: { name: "made" }, provisioner: "disks.example.com", ...wait },
    { metadata: { name: "by-hand" }, provisioner: "kubernetes.io/no-provisioner", ...wait },
    {
      metadata: { name: "at-once" },
      provisioner: "disks.example.com",
      volumeBindingMode: "Immediate",
    },
  );
  api.seed(PersistentVolumes, ...volumes);

  informers.start(stop.signal);
  scheduler.lead(stop.signal);
  await clock.advanceAsync(100);

  return {
    api,
    clock,
    claim: (
      name: string,
      storageClassName: string,
      more: Partial<PersistentVolumeClaim["metadata"]> = {},
      mode = "ReadWriteOnce",
    ) =>
      api.create(PersistentVolumeClaims, {
        metadata: { name, namespace: "n", ...more },
        spec: {
          storageClassName,
          accessModes: [mode],
          resources: { requests: { storage: "1Gi" } },
        },
      }),
    pod: (name: string, ...claims: string[]) =>
      api.create(Pods, {
        metadata: { name, namespace: "n" },
        spec: {
          containers: [{ name: "c", image: "i" }],
          volumes: claims.map((claimName, i) => ({
            name: `v${i}`,
            persistentVolumeClaim: { claimName },
          })),
        },
      } as Pod),
    placements: () =>
      Object.fromEntries(api.all(Pods).map((p) => [p.metadata.name!, p.spec!.nodeName ?? ""])),
    events: () => api.all(Events).map((e) => e.message),
    /** Binds a claim to a volume, as the volume controller does. */
    async bind(name: string, volumeName: string) {
      const claim = await api.get(PersistentVolumeClaims, name, { namespace: "n" });
      const annotations = {
        ...claim.metadata.annotations,
        "pv.kubernetes.io/bind-completed": "yes",
      };
      await api.update(PersistentVolumeClaims, {
        ...claim,
        metadata: { ...claim.metadata, annotations },
        spec: { ...claim.spec, volumeName },
      });
      await clock.advanceAsync(100);
    },
  };
}

const on = (
  name: string,
  node: string,
  storageClassName = "by-hand",
  labels = {},
): PersistentVolume => ({
  metadata: { name, labels },
  spec: {
    storageClassName,
    capacity: { storage: "2Gi" },
    accessModes: ["ReadWriteOnce"],
    local: { path: "/x" },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [
          { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] },
        ],
      },
    },
  },
  status: { phase: "Available" },
});
const NOT_HELPFUL =
  "no new claims to deallocate, preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling.";

test("a pod whose claim is missing or must be bound first waits, and the event has upstream's text", async (t) => {
  const c = await cluster(t);
  await c.pod("a", "none");
  await c.clock.advanceAsync(100);
  assert.deepEqual(c.events(), [
    `0/2 nodes are available: persistentvolumeclaim "none" not found. ${NOT_HELPFUL}`,
  ]);
  await c.claim("none", "at-once");
  await c.clock.advanceAsync(3_000);
  assert.equal(
    c.events().at(-1),
    `0/2 nodes are available: pod has unbound immediate PersistentVolumeClaims. ${NOT_HELPFUL}`,
  );
  await c.api.create(PersistentVolumes, on("v", "w2"));
  await c.bind("none", "v");
  await c.clock.advanceAsync(10_000);
  assert.deepEqual(c.placements(), { a: "w2" }, "the pod follows its volume");
});

test("each statically provisioned volume is reserved once, and the pod is placed where its volumes are", async (t) => {
  const c = await cluster(t, [on("on-w2", "w2")]);
  for (const name of ["a", "b"]) {
    await c.claim(name, "by-hand");
    await c.pod(name, name);
  }
  await c.clock.advanceAsync(500);
  assert.equal(c.api.all(PersistentVolumes)[0]!.spec?.claimRef?.name, "a");
  assert.deepEqual(c.placements(), { a: "", b: "" }, "no pod is bound before its claim");
  assert.deepEqual(c.events(), [
    `0/2 nodes are available: 2 node(s) didn't find available persistent volumes to bind. ${NOT_HELPFUL}`,
  ]);
  await c.bind("a", "on-w2");
  assert.deepEqual(c.placements(), { a: "w2", b: "" });
});

test("a volume is provisioned for the chosen node, and if that fails the pod is rescheduled", async (t) => {
  const c = await cluster(t);
  await c.claim("a", "made");
  await c.pod("a", "a");
  await c.clock.advanceAsync(500);

  const selected = async () => {
    const { metadata } = await c.api.get(PersistentVolumeClaims, "a", { namespace: "n" });
    return metadata.annotations?.["volume.kubernetes.io/selected-node"];
  };
  assert.match((await selected()) ?? "", /^w[12]$/);
  const nominated = () => c.api.all(Pods)[0]!.status?.nominatedNodeName;
  assert.equal(nominated(), await selected(), "others can see where the pod is going");

  const claim = await c.api.get(PersistentVolumeClaims, "a", { namespace: "n" });
  await c.api.update(PersistentVolumeClaims, {
    ...claim,
    metadata: { ...claim.metadata, annotations: {} },
  });
  await c.clock.advanceAsync(100);
  assert.deepEqual(c.events(), [
    'running PreBind plugin "VolumeBinding": binding volumes: provisioning failed for PVC "a"',
  ]);
  assert.equal(nominated(), undefined);

  await c.clock.advanceAsync(5_000);
  const node = (await selected())!;
  await c.api.create(PersistentVolumes, on("v", node, "made"));
  await c.bind("a", "v");
  assert.deepEqual(c.placements(), { a: node });
});

test("a driver's volume limit and its free storage are respected", async (t) => {
  const c = await cluster(t);
  const drivers = [{ name: "disks.example.com", nodeID: "x", allocatable: { count: 1 } }];
  for (const name of ["w1", "w2"]) {
    await c.api.create(CSINodes, { metadata: { name }, spec: { drivers } });
  }
  await c.api.create(CSIDrivers, {
    metadata: { name: "disks.example.com" },
    spec: { storageCapacity: true },
  });
  await c.api.create(CSIStorageCapacities, {
    metadata: { name: "room", namespace: "n" },
    storageClassName: "made",
    nodeTopology: { matchLabels: { "kubernetes.io/hostname": "w1" } },
    capacity: "10Gi",
  });
  await c.clock.advanceAsync(100);

  for (const name of ["a", "b"]) {
    await c.claim(name, "made");
    await c.pod(name, name);
    await c.clock.advanceAsync(100);
  }

  const claims = c.api
    .all(PersistentVolumeClaims)
    .map(({ metadata }) => metadata.annotations?.["volume.kubernetes.io/selected-node"]);
  assert.deepEqual(claims, ["w1", undefined]);
  const reasons = "1 node(s) did not have enough free storage, 1 node(s) exceed max volume count";
  assert.ok(
    c.events().at(-1)!.startsWith(`0/2 nodes are available: ${reasons}.`),
    c.events().at(-1),
  );
});

test("volumes are only used in their zone, and a ReadWriteOncePod claim by only one pod", async (t) => {
  const far = on("far", "w1", "by-hand", { "topology.kubernetes.io/zone": "zone-of-w2" });
  delete far.spec!.nodeAffinity;
  const c = await cluster(t, [far]);
  await c.claim("a", "by-hand", {}, "ReadWriteOncePod");
  await c.bind("a", "far");
  await c.pod("first", "a");
  await c.clock.advanceAsync(100);
  await c.pod("second", "a");
  await c.clock.advanceAsync(100);
  assert.deepEqual(c.placements(), { first: "w2", second: "" });
  const inUse =
    "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod";
  assert.ok(
    c.events().at(-1)!.startsWith(`0/2 nodes are available: 2 ${inUse}.`),
    c.events().at(-1),
  );
});

test("a volume with the beta label of a zone fits nodes that only have the GA label", async (t) => {
  const old = on("old", "w1", "by-hand", {
    "failure-domain.beta.kubernetes.io/zone": "zone-of-w2",
  });
  delete old.spec!.nodeAffinity;
  const c = await cluster(t, [old]);
  await c.claim("a", "by-hand");
  await c.bind("a", "old");
  await c.pod("a", "a");
  await c.clock.advanceAsync(100);
  assert.deepEqual(c.placements(), { a: "w2" });
});

test("a volume limit of 0 is enforced, and an unreachable volume is reported with upstream's text", async (t) => {
  const disk = on("disk", "w1");
  disk.spec!.csi = { driver: "disks.example.com", volumeHandle: "1" };
  const c = await cluster(t, [disk]);
  const drivers = [{ name: "disks.example.com", nodeID: "x", allocatable: { count: 0 } }];
  await c.api.create(CSINodes, { metadata: { name: "w1" }, spec: { drivers } });
  await c.claim("a", "by-hand");
  await c.bind("a", "disk");
  await c.pod("a", "a");
  await c.clock.advanceAsync(100);
  assert.match(
    c.events().at(-1)!,
    /: 1 node\(s\) didn't match PersistentVolume's node affinity, 1 node\(s\) exceed max volume count\./,
  );
});

test("a volume that is still attached counts towards the limit until it is detached", async (t) => {
  const disks = ["old", "new"].map((name) => on(name, "w1"));
  for (const { metadata, spec } of disks) {
    spec!.csi = { driver: "disks.example.com", volumeHandle: metadata.name! };
  }
  const c = await cluster(t, disks);
  const drivers = [{ name: "disks.example.com", nodeID: "x", allocatable: { count: 1 } }];
  await c.api.create(CSINodes, { metadata: { name: "w1" }, spec: { drivers } });
  const spec = {
    attacher: "disks.example.com",
    nodeName: "w1",
    source: { persistentVolumeName: "old" },
  };
  await c.api.create(VolumeAttachments, { metadata: { name: "left" }, spec });
  await c.claim("a", "by-hand");
  await c.bind("a", "new");
  await c.pod("a", "a");
  await c.clock.advanceAsync(100);
  assert.match(c.events().at(-1)!, /1 node\(s\) exceed max volume count/);
  await c.api.delete(VolumeAttachments, "left");
  await c.clock.advanceAsync(2_000);
  await c.pod("b", "a");
  await c.clock.advanceAsync(100);
  assert.deepEqual(c.placements(), { a: "w1", b: "w1" });
});

test("a node gets separate reasons for bound and unbound claims", async (t) => {
  const c = await cluster(t, [on("disk", "w1", "other")]);
  for (const name of ["bound", "waiting"]) await c.claim(name, "by-hand");
  await c.bind("bound", "disk");
  await c.pod("a", "bound", "waiting");
  await c.clock.advanceAsync(100);
  const reasons =
    "1 node(s) didn't match PersistentVolume's node affinity, 2 node(s) didn't find available persistent volumes to bind";
  assert.deepEqual(c.events(), [`0/2 nodes are available: ${reasons}. ${NOT_HELPFUL}`]);
});

type Cluster = Awaited<ReturnType<typeof cluster>>;
const DISRUPTIONS: Record<string, (c: Cluster) => Promise<unknown>> = {
  'failed to get node "w2": node "w2" not found': (c) => c.api.delete(Nodes, "w2"),
  'pod does not exist any more: pod "a" not found': (c) =>
    c.api.delete(Pods, "a", { namespace: "n" }),
  'failed to check binding: persistentvolumes "v" not found': (c) =>
    c.api.delete(PersistentVolumes, "v"),
  'ClaimRef got reset for pv "v"': (c) =>
    c.api.patch(PersistentVolumes, "v", { type: "merge", body: { spec: { claimRef: null } } }),
};

for (const [why, disrupt] of Object.entries(DISRUPTIONS)) {
  test(`the wait for a volume ends early: ${why}`, async (t) => {
    const c = await cluster(t, [on("v", "w2")]);
    await c.claim("a", "by-hand");
    await c.pod("a", "a");
    await c.clock.advanceAsync(500);
    await disrupt(c);
    await c.clock.advanceAsync(1_000);
    assert.equal(c.events()[0], `running PreBind plugin "VolumeBinding": binding volumes: ${why}`);
  });
}

test("two pods that share a claim reserve only one volume for it", async (t) => {
  const c = await cluster(t, [on("v1", "w1"), on("v2", "w2")]);
  await c.claim("shared", "by-hand");
  for (const name of ["a", "b"]) {
    await c.pod(name, "shared");
    await c.clock.advanceAsync(500);
  }
  const reserved = c.api.all(PersistentVolumes).filter(({ spec }) => spec?.claimRef);
  assert.equal(reserved.length, 1);
  await c.bind("shared", reserved[0]!.metadata.name!);
  const node = reserved[0]!.metadata.name === "v1" ? "w1" : "w2";
  assert.deepEqual(c.placements(), { a: node, b: node });
});

test("the event of a pod whose claim is bound to a missing volume names the volume, and the pod is scheduled when it appears", async (t) => {
  const c = await cluster(t);
  await c.claim("data", "at-once");
  await c.bind("data", "lost");
  await c.pod("a", "data");
  await c.clock.advanceAsync(100);
  assert.match(
    c.events().at(-1)!,
    /^0\/2 nodes are available: persistentvolume "lost" not found\./,
  );
  c.api.seed(PersistentVolumes, { metadata: { name: "lost" }, spec: {} });
  await c.clock.advanceAsync(2_000);
  assert.notEqual(c.placements()["a"], "");
});
