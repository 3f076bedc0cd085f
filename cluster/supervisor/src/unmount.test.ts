// Requires: linux
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { unmountAll, unmountForRemoval, unmountSecrets } from "./unmount.ts";

test("Secrets can be unmounted without the other volumes, even through a symlink", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotillad-unmount-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const link = join(dir, "link");
  symlinkSync("real", link);
  const volumes = ["secret", "projected", "empty-dir"].map((kind) =>
    join(dir, `real/pods/u/volumes/kubernetes.io~${kind}/v`),
  );
  for (const path of volumes) {
    mkdirSync(path, { recursive: true });
    if (spawnSync("mount", ["-t", "tmpfs", "tmpfs", path]).status !== 0) {
      return t.skip("needs root, to mount");
    }
    writeFileSync(join(path, "file"), "");
  }
  const mounted = () => volumes.map((path) => existsSync(join(path, "file")));
  await unmountSecrets(link, silentLogger);
  const between = mounted();
  await unmountAll(link, silentLogger);
  assert.deepEqual(between, [false, false, true]);
  assert.deepEqual(mounted(), [false, false, false]);
});

test("the host's own mounts stay, although they have propagated into a bind mount of a volume", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotillad-unmount-"));
  t.after(async () => {
    await unmountForRemoval(dir, silentLogger);
    rmSync(dir, { recursive: true });
  });
  const mount = (...args: string[]) => spawnSync("mount", args).status === 0;
  const host = join(dir, "host");
  const volume = join(dir, "state/volume");
  for (const path of [host, volume]) mkdirSync(path, { recursive: true });
  if (!mount("-t", "tmpfs", "tmpfs", host)) return t.skip("needs root, to mount");
  // This is how systemd sets up the host's mounts, and how the kubelet mounts a local volume or a
  // subPath.
  assert.ok(mount("--make-shared", host) && mount("--bind", host, volume));
  mkdirSync(join(host, "disk"));
  assert.ok(mount("-t", "tmpfs", "tmpfs", join(host, "disk")));
  writeFileSync(join(host, "disk/file"), "");
  assert.ok(existsSync(join(volume, "disk/file")));

  await unmountForRemoval(join(dir, "state"), silentLogger);
  assert.ok(!existsSync(join(volume, "disk")));
  assert.ok(existsSync(join(host, "disk/file")));
});
