import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { devicePath } from "@flotilla/cloud-api";
import { systemClock } from "@flotilla/process";
import { Channel } from "@flotilla/rpc";
import { NodeService } from "@flotilla/rpc/csi";
import { RegistrationService } from "@flotilla/rpc/plugin-registration";
import { createDiskDriver } from "./app.ts";

test("the kubelet discovers the driver, and attached volumes are published to pods", async (t) => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-disk-"));
  const kubeletDir = join(root, "kubelet");
  const mounts = new Map<string, string>();
  const mounter = {
    mount: async (directory: string, target: string) => void mounts.set(target, directory),
    unmount: async (target: string) => void mounts.delete(target),
  };
  const driver = await createDiskDriver(
    { log: silentLogger, mounter },
    { nodeName: "w1", nodeRoot: root, kubeletDir },
  );

  const registrar = new Channel(`unix://${kubeletDir}/plugins_registry/disk.sock`, {
    clock: systemClock,
  });
  const info = await registrar.call(RegistrationService.getInfo, {});
  const channel = new Channel(`unix://${info.endpoint}`, { clock: systemClock });
  t.after(async () => {
    registrar.close();
    channel.close();
    await driver.stop();
    rmSync(root, { recursive: true });
  });

  assert.equal((await channel.call(NodeService.nodeGetInfo, {})).nodeId, "w1");

  const targetPath = join(root, "pods/u/volumes/pv/mount");
  const request = {
    volumeId: "vol-1",
    targetPath,
    stagingTargetPath: "",
    readonly: false,
    volumeCapability: undefined,
  };
  const publish = () =>
    channel.call(NodeService.nodePublishVolume, {
      ...request,
      publishContext: {},
      secrets: {},
      volumeContext: {},
    });

  await assert.rejects(publish(), /vol-1 is not attached to w1/);

  mkdirSync(join(root, "data"));
  writeFileSync(join(root, "data/file"), "kept");
  mkdirSync(join(root, "dev/disk/by-id"), { recursive: true });
  symlinkSync(join(root, "data"), join(root, devicePath("vol-1")));
  await publish();
  await publish(); // a restarted kubelet repeats the call
  assert.deepEqual([...mounts], [[targetPath, join(root, "data")]]);

  await channel.call(NodeService.nodeUnpublishVolume, { volumeId: "vol-1", targetPath });
  assert.equal(mounts.size, 0);
  assert.deepEqual([existsSync(targetPath), existsSync(join(root, "data/file"))], [false, true]);
});
