// Requires: linux
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { VolumeExpansion } from "../csi/expansion.ts";
import type { Exec } from "../exec.ts";
import type { Pod } from "../pods/pod.ts";
import { LinuxMounter } from "./linux-mounter.ts";
import { VolumeManager, type VolumeSources } from "./manager.ts";

/** Any block device will do, since the commands that would touch it are faked. */
const device = readdirSync("/dev")
  .map((name) => join("/dev", name))
  .find((path) => statSync(path, { throwIfNoEntry: false })?.isBlockDevice());
const skip = device === undefined && "this host shows no block device";

/**
 * A pod with a local volume of 1Gi. `sync` sets the volume's size, mounts it, and returns what was
 * done for its expansion.
 */
function podWith(
  t: TestContext,
  path: string,
  { block = false, readOnly = false, refuses = false } = {},
) {
  const root = mkdtempSync(join(tmpdir(), "kubelet-local-"));
  t.after(() => rmSync(root, { recursive: true }));

  const done: string[] = [];
  const exec: Exec = async (command) => {
    if (command !== "resize2fs") return "ext4";
    done.push(command);
    if (refuses) throw new Error("Permission denied");
    return "";
  };
  const localExpansion = new VolumeExpansion({
    nodeName: "node",
    expanded: async (_claim, size) => void done.push(size),
    progressed: async (_claim, step, error) => void done.push(error ?? step),
    event: (object, _type, reason) => void (object === pod && done.push(reason)),
  });
  const mounter = new LinuxMounter(
    { clock: new FakeClock(), random: seededRandom(1), exec, localExpansion },
    root,
  );
  const manager = new VolumeManager(mounter, () => {});

  const use = block
    ? { volumeDevices: [{ name: "d", devicePath: "/d" }] }
    : { volumeMounts: [{ name: "d", mountPath: "/d" }] };
  const pod: Pod = {
    metadata: { name: "p", namespace: "n", uid: "u" },
    spec: {
      containers: [{ name: "c", ...use }],
      volumes: [{ name: "d", persistentVolumeClaim: { claimName: "data", readOnly } }],
    },
  };

  return async function sync(storage: string): Promise<string[]> {
    const status = {
      phase: "Bound",
      capacity: { storage: "1Gi" },
      allocatedResourceStatuses: { storage: "NodeResizePending" },
    };
    const spec = {
      local: { path },
      capacity: { storage },
      volumeMode: block ? "Block" : "Filesystem",
      claimRef: { uid: "c" },
    };
    const objects = {
      claim: async () => ({ metadata: { uid: "c" }, status }),
      volume: async () => ({ metadata: { name: "v" }, spec }),
    };

    await manager.mount(pod, { objects } as unknown as VolumeSources);
    return done.splice(0);
  };
}

test("the file system of a local disk is expanded once after its volume has grown, and the claim reports the size", {
  skip,
}, async (t) => {
  const sync = podWith(t, device!);
  assert.deepEqual(await sync("1Gi"), []);
  assert.deepEqual(await sync("2Gi"), [
    "NodeResizeInProgress",
    "resize2fs",
    "2Gi",
    "FileSystemResizeSuccessful",
  ]);
  assert.deepEqual(await sync("2Gi"), []);
});

test("for a local directory only the claim changes, unless the pod only reads", async (t) => {
  assert.deepEqual(await podWith(t, tmpdir())("2Gi"), [
    "NodeResizeInProgress",
    "2Gi",
    "FileSystemResizeSuccessful",
  ]);
  assert.deepEqual(await podWith(t, tmpdir(), { readOnly: true })("2Gi"), []);
});

test("the contents of a local raw block volume aren't touched", { skip }, async (t) => {
  assert.deepEqual(await podWith(t, device!, { block: true })("2Gi"), [
    "NodeResizeInProgress",
    "2Gi",
    "FileSystemResizeSuccessful",
  ]);
});

test("if a local disk can't be expanded, its claim reports why, a running pod continues, and a new one waits", {
  skip,
}, async (t) => {
  const sync = podWith(t, device!, { refuses: true });
  await sync("1Gi");
  const why = `failed to expand pvc with resize of device ${device} failed: Permission denied`;
  assert.deepEqual(await sync("2Gi"), [
    "NodeResizeInProgress",
    "resize2fs",
    why,
    "VolumeResizeFailed",
  ]);
  await assert.rejects(podWith(t, device!, { refuses: true })("2Gi"), { reason: "FailedMount" });
});
