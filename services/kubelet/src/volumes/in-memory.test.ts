// Requires: linux
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { type Exec, systemExec } from "../exec.ts";
import type { Pod } from "../pods/pod.ts";
import { canUseTmpfs, tmpfsMounter } from "./in-memory.ts";
import { LinuxMounter } from "./linux-mounter.ts";
import { VolumeManager, type VolumeSources } from "./manager.ts";
import { isMountPoint } from "./mount-table.ts";

const volumes = [
  { name: "secret", secret: { secretName: "s" } },
  { name: "projected", projected: { sources: [{ secret: { name: "s" } }] } },
  { name: "downward", downwardAPI: { items: [] } },
  { name: "config", configMap: { name: "c" } },
];
const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
const pod: Pod = {
  metadata: { name: "p", namespace: "n", uid: "u" },
  spec: { containers: [{ name: "c", volumeMounts }], volumes },
};
const objects = {
  secret: async () => ({
    metadata: { name: "p", namespace: "default", uid: "u" },
    data: { k: btoa("v") },
  }),
  configMap: async () => ({ metadata: {} }),
};
const sources = {
  objects,
  addresses: { podIPs: [], hostIPs: [] },
  allocatable: { memory: "1Mi" },
} as unknown as VolumeSources;

/**
 * Creates a kubelet root directory whose path contains a symlink. `kubelet` returns the volumes of
 * a newly started kubelet.
 */
function setUpNode(t: TestContext) {
  const dir = mkdtempSync(join(tmpdir(), "kubelet-memory-"));
  mkdirSync(join(dir, "real"));
  symlinkSync("real", join(dir, "link"));
  const kubelet = (exec: Exec, inMemory = true) => {
    const deps = {
      clock: new FakeClock(),
      random: seededRandom(1),
      exec,
      keepsSecretsInMemory: () => inMemory,
    };
    return new VolumeManager(new LinuxMounter(deps, join(dir, "link")), () => {});
  };
  t.after(async () => {
    await kubelet(systemExec).remove("u");
    rmSync(dir, { recursive: true });
  });
  return { dir, kubelet };
}

test("all files but those of ConfigMaps get a tmpfs, and are written to the disk if it is rejected", async (t) => {
  const { kubelet } = setUpNode(t);
  const calls: string[] = [];
  const refuse: Exec = async (_command, args) => {
    if (!args.includes("-onoswap")) calls.push(`${args[2]} ${args.at(-1)!.split("/").at(-1)}`);
    throw new Error("permission denied");
  };
  const mounted = await kubelet(refuse).mount(pod, sources);
  await kubelet(refuse).mount(pod, sources);
  assert.deepEqual(calls.sort(), [
    "-osize=1048576 downward",
    "-osize=1048576 projected",
    "-osize=1048576 secret",
  ]);
  assert.equal(readFileSync(join(mounted.get("secret")!.path, "k"), "utf8"), "v");
});

test("files that an earlier kubelet has written to the disk aren't covered by a tmpfs", async (t) => {
  const { kubelet } = setUpNode(t);
  const exec = t.mock.fn(async () => "");
  await kubelet(exec, false).mount(pod, sources);
  await kubelet(exec).mount(pod, sources);
  assert.equal(exec.mock.callCount(), 0);
});

test("a Secret is never written to disk, is restored after a reboot, and is unmounted with its pod", async (t) => {
  const { dir, kubelet } = setUpNode(t);
  const trial = join(dir, "trial");
  mkdirSync(trial);
  if (!(await tmpfsMounter(systemExec)(trial, 0))) return t.skip("needs root, to mount");
  spawnSync("umount", [trial]);
  const { path } = (await kubelet(systemExec).mount(pod, sources)).get("secret")!;
  await kubelet(systemExec).mount(pod, sources);
  spawnSync("umount", [path]);
  assert.deepEqual([await isMountPoint(path), readdirSync(path)], [false, []]);
  await kubelet(systemExec).mount(pod, sources);
  assert.deepEqual(
    [await isMountPoint(path), readFileSync(join(path, "k"), "utf8"), statSync(path).mode & 0o7777],
    [true, "v", 0o1777],
  );
  await kubelet(systemExec).remove("u");
  assert.equal(existsSync(path), false);
});

test("a pod with a user namespace only gets a tmpfs if the kernel supports ID-mapped mounts for it", () => {
  const own = {
    metadata: { name: "p", namespace: "default", uid: "u" },
    spec: { containers: [], hostUsers: false },
  };
  const results = ["5.15.0-91-generic", "6.2.9", "6.3.0", "6.12.1"].map((kernel) =>
    canUseTmpfs(own, kernel),
  );
  assert.deepEqual(results, [false, false, true, true]);
  assert.equal(canUseTmpfs(pod, "5.15.0"), true);
});

test("a tmpfs is mounted with noswap if the kernel supports it, which is tried only once", async () => {
  const commands = async (hasNoSwap: boolean) => {
    const calls: string[] = [];
    const mount = tmpfsMounter(async (_command, args) => {
      calls.push(args.slice(2).join(" "));
      if (!hasNoSwap && args.includes("-onoswap")) throw new Error("bad option");
      return "";
    });
    assert.deepEqual([await mount("/a", 0), await mount("/b", 0)], [true, true]);
    return calls;
  };
  assert.deepEqual(await commands(true), ["-onoswap tmpfs /a", "-onoswap tmpfs /b"]);
  assert.deepEqual(await commands(false), ["-onoswap tmpfs /a", "tmpfs /a", "tmpfs /b"]);
});
