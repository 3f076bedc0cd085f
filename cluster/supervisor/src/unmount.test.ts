import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { unmountAll, unmountSecrets } from "./unmount.ts";

test("Secrets can be unmounted without the other volumes, also if the folder is named by a link", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotillad-unmount-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const link = join(dir, "link");
  symlinkSync("real", link);
  const volumes = ["secret", "projected", "empty-dir"].map((kind) => join(dir, `real/pods/u/volumes/kubernetes.io~${kind}/v`));
  for (const path of volumes) {
    mkdirSync(path, { recursive: true });
    if (spawnSync("mount", ["-t", "tmpfs", "tmpfs", path]).status !== 0) return t.skip("this user can't mount");
    writeFileSync(join(path, "file"), "");
  }
  const mounted = () => volumes.map((path) => existsSync(join(path, "file")));
  await unmountSecrets(link, silentLogger);
  const between = mounted();
  await unmountAll(link, silentLogger);
  assert.deepEqual(between, [false, false, true]);
  assert.deepEqual(mounted(), [false, false, false]);
});
