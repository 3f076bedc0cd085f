// Requires: linux
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, type TestContext, test } from "node:test";
import {
  CSIDrivers,
  CSINodes,
  Nodes,
  PersistentVolumeClaims,
  PersistentVolumes,
  Pods,
  VolumeAttachments,
} from "@flotilla/api";
import { Code } from "@flotilla/rpc";
import { eventually } from "@flotilla/testing";
import type { KubeletConfig } from "../config.ts";
import type { Pod } from "../pods/pod.ts";
import { startCsiDriver } from "../testing/csi-driver.ts";
import { makePod, makePodWithClaim, NODE, startHarness } from "../testing/harness.ts";
import { attachmentName } from "./requests.ts";

const NAME = "toy.example.com";

async function setUp(
  t: TestContext,
  attachRequired: boolean,
  config: Partial<KubeletConfig> = {},
  volumeMode = "Filesystem",
) {
  const k = await startHarness({ config: { podCIDRs: ["10.244.3.0/24"], ...config } });
  t.after(() => k.stop());
  await eventually("the node", () => k.node());

  k.api.seed(CSIDrivers, {
    metadata: { name: NAME },
    spec: { attachRequired, podInfoOnMount: true, volumeLifecycleModes: ["Persistent"] },
  });
  const [claim] = k.api.seed(PersistentVolumeClaims, {
    metadata: { name: "data", namespace: "default" },
    spec: { volumeName: "v" },
    status: { phase: "Bound" },
  });
  k.api.seed(PersistentVolumes, {
    metadata: { name: "v" },
    spec: {
      accessModes: ["ReadWriteOnce"],
      volumeMode,
      csi: { driver: NAME, volumeHandle: "disk-1", volumeAttributes: { size: "L" } },
      claimRef: { namespace: "default", name: "data", uid: claim!.metadata.uid },
    },
  });

  const root = join(k.root, "kubelet");
  const usesIt = (name: string) => makePodWithClaim(name, "data");
  const running = (name: string) =>
    eventually(`${name} to run`, () => k.pod(name)?.status?.phase === "Running");
  const gone = (name: string) => eventually(`${name} to be deleted`, () => !k.pod(name));
  return { ...k, kubeletRoot: root, usesIt, running, gone };
}

// Each test has a separate kubelet and mostly waits for it.
describe("storage drivers", { concurrency: true }, () => {
  test("a driver registers, and its volume is staged once for two pods and unstaged after the last one", async (t) => {
    const k = await setUp(t, false);
    const driver = await startCsiDriver(k.kubeletRoot, NAME, {
      maxVolumes: 5,
      topology: { "toy.example.com/rack": "r1" },
    });
    t.after(() => driver.stop());
    const entry = await eventually(
      "the driver in CSINode",
      () => k.api.all(CSINodes)[0]?.spec?.drivers?.[0],
    );
    assert.deepEqual(entry, {
      name: NAME,
      nodeID: `node-of-${NAME}`,
      topologyKeys: ["toy.example.com/rack"],
      allocatable: { count: 5 },
    });
    assert.equal(k.node()?.metadata.labels?.["toy.example.com/rack"], "r1");
    await eventually("the registration status", () => driver.statuses[0]?.pluginRegistered);

    for (const name of ["a", "b"]) {
      await k.api.create(Pods, k.usesIt(name));
      await k.running(name);
    }
    const [a] = k.api.all(Pods);
    const target = join(
      k.kubeletRoot,
      "pods",
      a!.metadata.uid!,
      "volumes/kubernetes.io~csi/v/mount",
    );
    assert.equal(readFileSync(join(target, "name"), "utf8"), "disk-1");
    const published = driver.requests.find((request) => request.targetPath === target);
    assert.equal(published.volumeContext["csi.storage.k8s.io/pod.name"], "a");
    assert.equal(published.volumeContext.size, "L");
    assert.deepEqual(k.api.all(Nodes)[0]!.status?.volumesInUse, [
      `kubernetes.io/csi/${NAME}^disk-1`,
    ]);

    for (const name of ["a", "b"]) {
      await k.api.delete(Pods, name, { namespace: "default" });
      await k.gone(name);
    }
    assert.deepEqual(
      driver.calls.map((call) => call.split(" ")[0]),
      ["stage", "publish", "stage", "publish", "unpublish", "unpublish", "unstage"],
    );
    assert.equal(existsSync(target), false);
    assert.deepEqual(k.api.all(Nodes)[0]!.status?.volumesInUse ?? [], []);
  });

  test("a Node object that replaces a deleted one gets the volumes in use", async (t) => {
    const k = await setUp(t, false);
    const driver = await startCsiDriver(k.kubeletRoot, NAME);
    t.after(() => driver.stop());
    await eventually("the driver", () => driver.statuses[0]?.pluginRegistered);
    await k.api.create(Pods, k.usesIt("a"));
    await k.running("a");
    await k.api.delete(Nodes, NODE);
    await k.api.create(Nodes, { metadata: { name: NODE } });
    await eventually("the volume", () =>
      k.node()?.status?.volumesInUse?.includes(`kubernetes.io/csi/${NAME}^disk-1`),
    );
  });

  test("a volume that definitely wasn't staged is not unstaged, but one that may have been is", async (t) => {
    const k = await setUp(t, false);
    let code: Code = Code.INVALID_ARGUMENT;
    const requested: string[] = [];
    const before = (call: string) => {
      requested.push(call);
      if (call === "stage") throw Object.assign(new Error("not now"), { code });
    };
    const driver = await startCsiDriver(k.kubeletRoot, NAME, { before });
    t.after(() => driver.stop());
    for (const [name, expected] of [
      ["refused", false],
      ["unheard", true],
    ] as const) {
      requested.length = 0;
      await k.api.create(Pods, k.usesIt(name));
      await eventually("an attempt", () => requested.includes("stage"));
      await k.api.delete(Pods, name, { namespace: "default" });
      await k.gone(name);
      assert.equal(requested.includes("unstage"), expected, name);
      code = Code.DEADLINE_EXCEEDED;
    }
  });

  test("a pod is removed even if its volume can't be unstaged, which is retried later", async (t) => {
    const k = await setUp(t, false);
    let broken = true;
    const before = (call: string) => {
      if (call === "unstage" && broken) throw new Error("busy");
    };
    const driver = await startCsiDriver(k.kubeletRoot, NAME, { before });
    t.after(() => driver.stop());

    await k.api.create(Pods, k.usesIt("a"));
    await k.running("a");
    await k.api.delete(Pods, "a", { namespace: "default" });
    await k.gone("a");
    const inUse = () => k.api.all(Nodes)[0]!.status?.volumesInUse ?? [];
    assert.deepEqual(inUse(), [`kubernetes.io/csi/${NAME}^disk-1`], "it must not be detached yet");
    broken = false;
    await eventually(
      "the driver unstages it",
      () => driver.calls.includes("unstage disk-1") && inUse().length === 0,
    );
  });

  test("a driver with tokenRequests receives service account tokens as secrets", async (t) => {
    const k = await setUp(t, false);
    const spec = {
      attachRequired: false,
      tokenRequests: [{ audience: "vault" }],
      serviceAccountTokenInSecrets: true,
    };
    await k.api.patch(CSIDrivers, NAME, { type: "merge", body: { spec } });
    const token = `header.${Buffer.from(JSON.stringify({ exp: 2_000_000_000 })).toString("base64url")}.signature`;
    k.api.react("create", "serviceaccounts", () => ({
      status: { token, expirationTimestamp: "2033-05-18T03:33:20Z" },
    }));
    const driver = await startCsiDriver(k.kubeletRoot, NAME);
    t.after(() => driver.stop());

    await k.api.create(Pods, k.usesIt("a"));
    await k.running("a");
    const { secrets, volumeContext } = driver.requests.find((request) => request.targetPath);
    assert.equal(
      JSON.parse(secrets["csi.storage.k8s.io/serviceAccount.tokens"]).vault.token,
      token,
    );
    assert.equal(volumeContext["csi.storage.k8s.io/serviceAccount.tokens"], undefined);
  });

  test("a pod waits for its driver, then until the volume is attached, and its events report it", async (t) => {
    const k = await setUp(t, true);
    await k.api.create(Pods, k.usesIt("a"));
    const failedMount = (text: string) =>
      eventually(text, () => k.events("FailedMount").some((e) => e.message?.includes(text)));
    await failedMount(`driver name ${NAME} not found in the list of registered CSI drivers`);
    const driver = await startCsiDriver(k.kubeletRoot, NAME);
    t.after(() => driver.stop());
    await failedMount(`waiting for the volume v to be attached to node ${NODE}`);
    k.api.seed(VolumeAttachments, {
      metadata: { name: attachmentName("disk-1", NAME, NODE) },
      spec: { attacher: NAME, nodeName: NODE, source: { persistentVolumeName: "v" } },
      status: { attached: true, attachmentMetadata: { device: "/dev/x" } },
    });
    await eventually("the pod to run", () => k.pod("a")?.status?.phase === "Running");
    assert.deepEqual(driver.requests[0].publishContext, { device: "/dev/x" });
  });

  test("a terminated pod's resources are released even if its volume can't be unmounted yet", async (t) => {
    const k = await setUp(t, false, { nodeCapacity: { cpu: "1", memory: "1Gi" } });
    const before = (call: string) => {
      if (call === "unpublish") throw { code: 13, message: "busy" };
    };
    const driver = await startCsiDriver(k.kubeletRoot, NAME, { before });
    t.after(() => driver.stop());

    const large = (pod: Pod) => {
      pod.spec!.containers[0]!.resources = { requests: { cpu: "600m" } };
      return pod;
    };

    await k.api.create(Pods, large(k.usesIt("a")));
    await k.running("a");

    await k.api.patch(
      Pods,
      "a",
      { type: "merge", body: { spec: { activeDeadlineSeconds: 1 } } },
      { namespace: "default" },
    );
    await eventually("a to fail", () => k.pod("a")?.status?.phase === "Failed");

    await k.api.create(Pods, large(makePod("b")));
    await eventually("b to leave Pending", () =>
      ["Running", "Failed"].includes(k.pod("b")?.status?.phase ?? ""),
    );
    assert.equal(k.pod("b")!.status!.phase, "Running");
  });

  test("a pod fails if its node has reached a mutable volume limit", async (t) => {
    const k = await setUp(t, true);
    await k.api.patch(CSIDrivers, NAME, {
      type: "merge",
      body: { spec: { nodeAllocatableUpdatePeriodSeconds: 600 } },
    });
    const driver = await startCsiDriver(k.kubeletRoot, NAME);
    t.after(() => driver.stop());
    k.api.seed(VolumeAttachments, {
      metadata: { name: attachmentName("disk-1", NAME, NODE) },
      spec: { attacher: NAME, nodeName: NODE, source: { persistentVolumeName: "v" } },
      status: { attached: false, attachError: { message: "no slot is free", errorCode: 8 } },
    });
    await k.api.create(Pods, k.usesIt("a"));
    await eventually("the pod to fail", () => k.pod("a")?.status?.phase === "Failed");
    assert.equal(k.pod("a")!.status!.reason, "VolumeAttachmentLimitExceeded");
  });

  test("a larger volume is expanded while a pod uses it, or at the next mount if the driver needs this", async (t) => {
    const k = await setUp(t, false, { syncFrequencyMs: 100 });
    let rejection: object | undefined;
    const before = (call: string) => {
      if (call === "expand" && rejection) throw rejection;
    };
    const driver = await startCsiDriver(k.kubeletRoot, NAME, { expands: true, before });
    t.after(() => driver.stop());
    const inNamespace = { namespace: "default", subresource: "status" };
    /**
     * Does the same as the driver's controller: the volume is larger, and the claim waits for the
     * node.
     */
    const grow = async (from: string, storage: string) => {
      const conditions = ["FileSystemResizePending", "Other"].map((type) => ({
        type,
        status: "True",
      }));
      const status = { capacity: { storage: from }, conditions };
      await k.api.patch(
        PersistentVolumeClaims,
        "data",
        { type: "merge", body: { status } },
        inNamespace,
      );
      await k.api.patch(PersistentVolumes, "v", {
        type: "merge",
        body: { spec: { capacity: { storage } } },
      });
    };
    const claim = () => k.api.all(PersistentVolumeClaims)[0]!.status!;
    const has = (storage: string) =>
      eventually(storage, () => claim().capacity?.["storage"] === storage);
    const expansions = () => driver.requests.filter(({ capacityRange }) => capacityRange);

    await eventually("the driver", () => k.api.all(CSINodes)[0]?.spec?.drivers?.[0]);
    await k.api.create(Pods, k.usesIt("a"));
    await k.running("a");
    await grow("1Gi", "2Gi");
    await has("2Gi");
    assert.deepEqual(
      claim().conditions?.map(({ type }) => type),
      ["Other"],
    );
    const [{ volumePath, capacityRange }] = expansions();
    assert.equal(
      volumePath,
      join(k.kubeletRoot, "pods", k.pod("a")!.metadata.uid!, "volumes/kubernetes.io~csi/v/mount"),
    );
    assert.equal(capacityRange.requiredBytes, 2 * 1024 ** 3);
    await eventually("both events", () => k.events("FileSystemResizeSuccessful").length === 2);
    const resized = k.events("FileSystemResizeSuccessful");
    assert.deepEqual(resized.map(({ involvedObject }) => involvedObject.kind).sort(), [
      "PersistentVolumeClaim",
      "Pod",
    ]);
    assert.equal(
      resized[0]!.message,
      `MountVolume.NodeExpandVolume succeeded for volume "v" ${NODE}`,
    );

    rejection = { code: 9, message: "in use" };
    await grow("2Gi", "3Gi");
    const failed = await eventually("the failure", () => k.events("VolumeResizeFailed")[0]);
    assert.match(
      failed.message!,
      /^NodeExpandVolume.NodeExpandVolume failed for volume "v" : .*code = FailedPrecondition desc = in use$/,
    );
    await k.api.delete(Pods, "a", { namespace: "default" });
    await k.gone("a");
    rejection = undefined;
    await k.api.create(Pods, k.usesIt("b"));
    await has("3Gi");
    assert.match(expansions().at(-1).volumePath, /globalmount$/);
  });

  test("a claim reports that the driver can't expand its volume to this size", async (t) => {
    const k = await setUp(t, false, { syncFrequencyMs: 100 });
    const before = (call: string) => {
      if (call === "expand") throw { code: 11, message: "too large" };
    };
    const driver = await startCsiDriver(k.kubeletRoot, NAME, { expands: true, before });
    t.after(() => driver.stop());

    await k.api.create(Pods, k.usesIt("a"));
    await k.running("a");

    const status = {
      capacity: { storage: "1Gi" },
      allocatedResourceStatuses: { storage: "NodeResizePending" },
    };
    await k.api.patch(
      PersistentVolumeClaims,
      "data",
      { type: "merge", body: { status } },
      { namespace: "default", subresource: "status" },
    );
    await k.api.patch(PersistentVolumes, "v", {
      type: "merge",
      body: { spec: { capacity: { storage: "2Gi" } } },
    });

    const claim = () => k.api.all(PersistentVolumeClaims)[0]!.status!;
    await eventually(
      "the rejection",
      () => claim().allocatedResourceStatuses?.["storage"] === "NodeResizeInfeasible",
    );
    assert.match(
      claim().conditions!.find(({ type }) => type === "NodeResizeError")!.message!,
      /^failed to expand pvc with .*too large$/,
    );
  });

  test("a driver provides a raw volume as a device", async (t) => {
    const k = await setUp(t, false, {}, "Block");
    const driver = await startCsiDriver(k.kubeletRoot, NAME);
    t.after(() => driver.stop());
    const pod = k.usesIt("a");
    Object.assign(pod.spec!.containers[0]!, {
      volumeMounts: [],
      volumeDevices: [{ name: "d", devicePath: "/dev/data" }],
    });
    await k.api.create(Pods, pod);
    await k.running("a");
    const { targetPath, volumeCapability } = driver.requests.at(-1);
    assert.equal(volumeCapability.accessType.$case, "block");
    assert.deepEqual(k.runtime.byName("app")!.config.devices, [
      { containerPath: "/dev/data", hostPath: targetPath, permissions: "mrw" },
    ]);
  });

  test("a driver that only supports an old version is rejected with the reason", async (t) => {
    const k = await setUp(t, false);
    const driver = await startCsiDriver(k.kubeletRoot, NAME, { versions: ["0.3.0"] });
    t.after(() => driver.stop());
    const status = await eventually("the rejection", () => driver.statuses[0]);
    assert.deepEqual(status, {
      pluginRegistered: false,
      error: `supported CSI versions are 1.x, the driver ${NAME} has 0.3.0`,
    });
    assert.deepEqual(k.api.all(CSINodes)[0]?.spec?.drivers, []);
  });
});
