// Requires: linux
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import type { PersistentVolume, VolumeAttachment } from "@flotilla/api";
import {
  VolumeCapability_AccessMode_Mode as Mode,
  type NodePublishVolumeRequest,
} from "@flotilla/rpc/csi";
import type { Pod } from "../pods/pod.ts";
import { csiVolumeSpec, stagingDirName } from "./requests.ts";
import { CsiVolumes } from "./volumes.ts";

/** A node with a fake driver and API server. Each pod has a volume named after it. */
function setUp(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), "kubelet-csi-"));
  t.after(() => rmSync(root, { recursive: true, force: true }));

  const attachment: VolumeAttachment = {
    metadata: {},
    status: { attached: true },
  } as VolumeAttachment;
  const state = {
    listed: [] as string[],
    modes: [] as unknown[],
    stages: false,
    supportsMultiWriter: false,
    stuck: "",
    respond: async () => {},
  };
  const nothing = async () => {};
  const driver = {
    stages: async () => state.stages,
    supportsMultiWriter: async () => state.supportsMultiWriter,
    stage: nothing,
    unstage: async () => assert.notEqual(state.stuck, "unstage"),
    publish: async ({ volumeCapability }: NodePublishVolumeRequest) =>
      state.modes.push(volumeCapability?.accessMode?.mode),
    unpublish: async ({ volumeId }: { volumeId: string }) => assert.notEqual(volumeId, state.stuck),
  };

  const inUse = async (names: readonly string[]) => {
    await state.respond();
    state.listed = names.map((name) => name.split("^")[1]!);
  };
  const start = () => new CsiVolumes({ driver: () => driver, inUse } as never, root, "node");
  const volumes = start();

  const mount = (name: string, accessModes = ["ReadWriteOnce"], uid = name) => {
    const pod = { metadata: { uid } } as Pod;
    const volume: PersistentVolume = {
      metadata: { name },
      spec: { accessModes, csi: { driver: "toy", volumeHandle: name } },
    };
    const objects = { csiDriver: nothing, attachment: async () => attachment };
    return volumes.mount(pod, csiVolumeSpec(pod, { name }, volume, false, false), {
      objects,
    } as never);
  };

  /** Makes the API server reject reports while `work` runs, and expects `work` to fail. */
  const offline = async (work: () => Promise<unknown>) => {
    state.respond = () => Promise.reject(new Error("offline"));
    await assert.rejects(work(), /offline/);
    state.respond = nothing;
  };

  return { root, state, attachment, volumes, start, mount, offline };
}

test("a failed report of the last unmount is retried, even after a restart", async (t) => {
  for (const restarts of [false, true]) {
    const w = setUp(t);
    await w.mount("a");
    await w.offline(() => w.volumes.unmount("a"));
    assert.deepEqual(w.state.listed, ["a"]);
    await (restarts ? w.start() : w.volumes).unmount("a");
    assert.deepEqual(w.state.listed, []);
  }
});

test("a failed report of a late unstage is retried, even after a restart", async (t) => {
  for (const restarts of [false, true]) {
    const w = setUp(t);
    Object.assign(w.state, { stages: true, stuck: "unstage" });
    await w.mount("a");
    await w.volumes.unmount("a");
    w.state.stuck = "";
    await w.offline(() => w.volumes.unstageUnused());
    await (restarts ? w.start() : w.volumes).unstageUnused();
    assert.deepEqual(w.state.listed, []);
  }
});

test("a volume is reported as free although another one of its pod can't be unmounted", async (t) => {
  const w = setUp(t);
  for (const name of ["a", "b"]) await w.mount(name, undefined, "pod");
  w.state.stuck = "b";
  await assert.rejects(w.volumes.unmount("pod"));
  await w.volumes.unstageUnused();
  assert.deepEqual(w.state.listed, ["b"]);
});

test("a slow report doesn't replace a newer one", async (t) => {
  const w = setUp(t);
  await w.mount("a");
  let second: Promise<unknown> | undefined;
  w.state.respond = async () => {
    if (second) return;
    second = w.mount("b");
    await Promise.race([second, new Promise((resolve) => setTimeout(resolve, 100))]);
  };
  await w.volumes.unmount("a");
  await second;
  assert.deepEqual(w.state.listed, ["b"]);
});

test("a volume that is being detached isn't mounted for a new pod", async (t) => {
  const w = setUp(t);
  w.attachment.metadata.deletionTimestamp = "2026-01-01T00:00:00Z";
  await assert.rejects(w.mount("a"), /volume attachment is being deleted/);
});

test("a driver gets the first access mode, and single- or multi-writer if it supports that", async (t) => {
  const w = setUp(t);
  await w.mount("a", ["ReadWriteOnce", "ReadOnlyMany"]);
  w.state.supportsMultiWriter = true;
  await w.mount("b", ["ReadWriteOnce"]);
  await w.mount("c", ["ReadWriteOncePod"]);
  assert.deepEqual(w.state.modes, [
    Mode.SINGLE_NODE_WRITER,
    Mode.SINGLE_NODE_MULTI_WRITER,
    Mode.SINGLE_NODE_SINGLE_WRITER,
  ]);
});

test("an I/O error doesn't make a volume count as unmounted or unused", async (t) => {
  for (const broken of [
    "pods/a/volumes/kubernetes.io~csi",
    "pods/a/volumes/kubernetes.io~csi/a/vol_data.json",
  ]) {
    const w = setUp(t);
    await w.mount("a");
    const path = join(w.root, broken);
    renameSync(path, join(w.root, "away"));
    symlinkSync(path, path); // reading it fails with ELOOP, even for root
    await assert.rejects(w.volumes.unmount("a"), { code: "ELOOP" });
    await w.volumes.resyncVolumesInUse();
    assert.deepEqual(w.state.listed, ["a"]);
  }
});

const skip = process.getuid?.() !== 0 && "needs root";

test("a volume keeps its data if the driver reports success but leaves it mounted", {
  skip,
}, async (t) => {
  for (const left of [
    "pods/a/volumes/kubernetes.io~csi/a/mount",
    `plugins/kubernetes.io/csi/toy/${stagingDirName("a")}/globalmount`,
  ]) {
    const w = setUp(t);
    w.state.stages = true;
    await w.mount("a");
    const disk = join(w.root, "disk");
    const target = join(w.root, left);
    for (const path of [disk, target]) mkdirSync(path, { recursive: true });
    writeFileSync(join(disk, "data"), "precious");
    execFileSync("mount", ["--bind", disk, target]);
    try {
      const unmounted = w.volumes.unmount("a").then(() => w.volumes.unstageUnused());
      await assert.rejects(unmounted, /still mounted/);
      assert.equal(readFileSync(join(disk, "data"), "utf8"), "precious");
      assert.deepEqual(w.state.listed, ["a"]);
    } finally {
      spawnSync("umount", [target]);
    }
  }
});
