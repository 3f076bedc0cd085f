// Requires: linux
import assert from "node:assert/strict";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { realpath } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import type { Container, PersistentVolume, PersistentVolumeClaim } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { linuxFiles } from "../host/linux-files.ts";
import type { Pod } from "../pods/pod.ts";
import { LinuxMounter } from "./linux-mounter.ts";
import { VolumeManager, type VolumeSources } from "./manager.ts";
import { isMountPoint } from "./mount-table.ts";
import { containerDevices, containerMounts, getSubPath } from "./mounts.ts";
import { mountNfs } from "./nfs.ts";
import { setOwnership } from "./ownership.ts";
import { openSubPath, prepareSubPath } from "./sub-path.ts";
import { mountSubPath } from "./sub-path-mount.ts";

let dir = "";
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "kubelet-claims-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const usesClaim = (readOnly = false): Pod => ({
  metadata: { name: "p", namespace: "n", uid: "u" },
  spec: {
    containers: [{ name: "c", volumeMounts: [{ name: "d", mountPath: "/d" }] }],
    volumes: [{ name: "d", persistentVolumeClaim: { claimName: "data", readOnly } }],
  },
});
const claim = (phase = "Bound"): PersistentVolumeClaim => ({
  metadata: { name: "data", namespace: "n", uid: "c" },
  spec: { volumeName: "v" },
  status: { phase },
});

function mounting(
  found: PersistentVolumeClaim | undefined,
  spec: PersistentVolume["spec"],
  annotations = {},
) {
  const commands: string[] = [];
  const exec = async (command: string, args: string[]) => {
    commands.push([command, ...args].join(" "));
    return "";
  };

  const warnings: string[] = [];
  const warn = (_: Pod, reason: string, message: string) =>
    void warnings.push(`${reason} ${message}`);
  const manager = new VolumeManager(
    new LinuxMounter({ clock: new FakeClock(), random: seededRandom(1), exec }, join(dir, "root")),
    warn,
  );

  const volume = {
    metadata: { name: "v", annotations },
    spec: { ...spec, claimRef: { uid: "c" } },
  };
  const none = async () => undefined;
  const objects = {
    claim: async () => found,
    volume: async () => volume,
    configMap: none,
    secret: none,
    csiDriver: none,
    attachment: none,
  };
  const sources = {
    objects,
    addresses: { podIPs: [], hostIPs: [] },
    allocatable: {},
    token: async () => "",
  } as VolumeSources;

  return {
    commands,
    warnings,
    sources,
    mount: async (pod: Pod) => (await manager.mount(pod, sources)).get("d"),
  };
}

test("a pod waits for a claim that can't be used yet, and the event reports why", async () => {
  const start =
    "Unable to attach or mount volumes: unmounted volumes=[d], unattached volumes=[], failed to process volumes=[d]";
  const message = `${start}: error processing PVC n/data: PVC is not bound`;
  await assert.rejects(mounting(claim("Pending"), {}).mount(usesClaim()), {
    reason: "FailedMount",
    message,
  });
  await assert.rejects(
    mounting(undefined, {}).mount(usesClaim()),
    /persistentvolumeclaims "data" not found/,
  );
  const terminating = claim();
  terminating.metadata.deletionTimestamp = "2026-01-01T00:00:00Z";
  const { mount } = mounting(terminating, { hostPath: { path: dir } });
  await assert.rejects(mount(usesClaim()), /PVC is being deleted/);
  assert.ok(
    await mount({ ...usesClaim(), status: { phase: "Running" } }),
    "a pod that runs keeps its volume",
  );
});

test("a deleted claim that waits for its pods can still be mounted", async () => {
  const terminating = claim();
  Object.assign(terminating.metadata, {
    deletionTimestamp: "2026-01-01T00:00:00Z",
    finalizers: ["kubernetes.io/pvc-protection"],
  });
  assert.ok(await mounting(terminating, { hostPath: { path: dir } }).mount(usesClaim()));
});

test("fsGroup isn't applied to a read-only local volume", async () => {
  const modeAfter = async (readOnly: boolean) => {
    const pod = usesClaim(readOnly);
    pod.spec!.securityContext = { fsGroup: process.getgid!() };
    await mounting(claim(), { local: { path: dir } }).mount(pod);
    return (statSync(dir).mode & 0o7777).toString(8);
  };
  assert.deepEqual([await modeAfter(true), await modeAfter(false)], ["700", "2770"]);
});

test("a downwardAPI volume has directories for the volumes that are mounted in it, and an update leaves them", async () => {
  const pod = usesClaim();
  const items = [{ path: "labels", fieldRef: { fieldPath: "metadata.labels" } }];
  pod.spec!.volumes = [{ name: "d", downwardAPI: { items } }, { name: "e" }];
  pod.spec!.containers[0]!.volumeMounts!.push(
    { name: "e", mountPath: "/d/in/side/" },
    { name: "e", mountPath: "/data" },
  );
  const { mount } = mounting(undefined, {});
  await mount(pod);
  pod.metadata.labels = { a: "b" };
  const { path } = (await mount(pod))!;
  const names = readdirSync(path).filter((name) => !name.startsWith(".."));
  assert.deepEqual(names.sort(), ["in", "labels"]);
  assert.ok(statSync(join(path, "in/side")).isDirectory());
});

test("a pod keeps its volume after the ConfigMap was deleted, and an event is recorded", async () => {
  const pod = usesClaim();
  pod.spec!.volumes = [{ name: "d", configMap: { name: "settings" } }];
  const { mount, sources, warnings } = mounting(undefined, {});
  await assert.rejects(mount(pod), { reason: "FailedMount" });
  sources.objects.configMap = async () => ({ metadata: {}, data: { a: "1" } });
  const volume = await mount(pod);
  sources.objects.configMap = async () => undefined;
  assert.deepEqual(await mount(pod), volume);
  assert.ok(existsSync(join(volume!.path, "a")));
  assert.deepEqual(warnings, [
    'FailedMount MountVolume.SetUp failed for volume "d" : configmap "settings" not found',
  ]);
});

test("a failure to change the group of files doesn't fail the mount", async () => {
  await assert.doesNotReject(setOwnership(dir, 2 ** 32, "Always"));
});

test("any user can write to a provisioned directory, and a missing local directory is an error", async () => {
  const path = join(dir, "volumes/v");
  const created = mounting(
    claim(),
    { hostPath: { path, type: "DirectoryOrCreate" } },
    { "pv.kubernetes.io/provisioned-by": "x" },
  );
  assert.deepEqual(await created.mount(usesClaim(true)), { path, readOnly: true });
  assert.equal(statSync(path).mode & 0o777, 0o777);
  await assert.rejects(
    mounting(claim(), { local: { path: join(dir, "none") } }).mount(usesClaim()),
    {
      message: `MountVolume.SetUp failed for volume "v" : path "${dir}/none" does not exist`,
    },
  );
});

test("a raw block volume is a device of the node, and a missing one leads to an event", async (t) => {
  const pod: Pod = {
    ...usesClaim(),
    spec: {
      ...usesClaim().spec!,
      containers: [{ name: "c", volumeDevices: [{ name: "d", devicePath: "/dev/x" }] }],
    },
  };

  const mount = (path: string) =>
    mounting(claim(), { local: { path }, volumeMode: "Block" }).mount(pod);
  const setUp = 'MapVolume.SetUpDevice failed for volume "v" : path';
  const reason = "FailedMapVolume";
  await assert.rejects(mount(`${dir}/none`), {
    reason,
    message: `${setUp} "${dir}/none" does not exist: a volume with volumeMode Block needs a block device on this node`,
  });
  await assert.rejects(mount(dir), {
    reason,
    message: `${setUp} "${dir}" is not a block device, as volumeMode Block needs one`,
  });

  const device = readdirSync("/dev", { withFileTypes: true }).find((entry) =>
    entry.isBlockDevice(),
  );
  if (!device) return t.skip("this host shows no block device");
  symlinkSync(`/dev/${device.name}`, join(dir, "by-id"));
  const volume = await mount(join(dir, "by-id"));
  assert.deepEqual(volume, { path: `/dev/${device.name}`, readOnly: false, block: true });

  const devices = containerDevices(pod.spec!.containers[0]!, new Map([["d", volume!]]));
  assert.deepEqual(devices, [
    { containerPath: "/dev/x", hostPath: `/dev/${device.name}`, permissions: "mrw" },
  ]);
});

test("the kernel mounts an NFS share, and unsupported types of volumes are named in the error", async () => {
  const nfs = mounting(claim(), {
    nfs: { server: "10.0.0.1", path: "/export" },
    mountOptions: ["nfsvers=4.1"],
  });
  const target = `${dir}/root/pods/u/volumes/kubernetes.io~nfs/d`;
  assert.deepEqual(await nfs.mount(usesClaim()), { path: target, readOnly: false });
  assert.deepEqual(nfs.commands, [`mount -t nfs -o nfsvers=4.1 10.0.0.1:/export ${target}`]);
  const iscsi = mounting(claim(), { iscsi: { targetPortal: "t", iqn: "i", lun: 0 } });
  await assert.rejects(
    iscsi.mount(usesClaim()),
    /no volume plugin matched: this node cannot mount volumes of the type iscsi/,
  );
});

test("an emptyDir in a medium that this node doesn't have is rejected, such as the misspelled Memory", async () => {
  const pod = usesClaim();
  pod.spec!.volumes = [{ name: "d", emptyDir: { medium: "memory" } }];
  await assert.rejects(mounting(undefined, {}).mount(pod), /unknown storage medium "memory"/);
});

test("a memory-backed emptyDir is mounted again after a reboot, but not at each sync", async () => {
  const pod = usesClaim();
  pod.spec!.volumes = [{ name: "d", emptyDir: { medium: "Memory" } }];
  // Nothing is really mounted here, so the second kubelet finds a plain directory.
  for (const { mount, commands } of [mounting(undefined, {}), mounting(undefined, {})]) {
    const { path } = (await mount(pod))!;
    await mount(pod);
    assert.deepEqual(commands, [`mount -t tmpfs -onoswap tmpfs ${path}`]);
    assert.equal(await isMountPoint(path), false);
  }
  assert.equal(await isMountPoint("/proc"), true);
});

test("submounts become read-only if the pod requests it and the runtime supports it", async () => {
  const recursiveWith = async (recursiveReadOnly: string, hasRecursiveReadOnly: boolean) => {
    const container = {
      name: "c",
      volumeMounts: [{ name: "d", mountPath: "/etc/hosts", readOnly: true, recursiveReadOnly }],
    };
    const input = {
      root: dir,
      files: linuxFiles(dir),
      volumes: new Map([["d", { path: dir, readOnly: false }]]),
      env: new Map(),
      hostsFile: "",
    };
    const { mounts } = await containerMounts(usesClaim(), container as Container, {
      ...input,
      hasRecursiveReadOnly,
    });
    return mounts[0]!.recursiveReadOnly;
  };
  assert.equal(await recursiveWith("Enabled", true), true);
  assert.equal(await recursiveWith("IfPossible", true), true);
  assert.equal(await recursiveWith("IfPossible", false), false);
  assert.equal(await recursiveWith("Disabled", true), false);
});

test("a mount that must be recursively read-only is rejected if the runtime can't do it", async () => {
  const container = {
    name: "c",
    volumeMounts: [{ name: "d", mountPath: "/d", readOnly: true, recursiveReadOnly: "Enabled" }],
  };
  const input = {
    root: dir,
    files: linuxFiles(dir),
    volumes: new Map([["d", { path: dir, readOnly: false }]]),
    env: new Map(),
    hostsFile: "",
  };
  const message =
    /^failed to resolve recursive read-only mode: volume "d" requested .* not supported by the runtime$/;
  await assert.rejects(containerMounts(usesClaim(), container as Container, input), { message });
});

test("an annotation for the group of a volume is ignored if it isn't a number", async () => {
  const groupFor = async (text: string) =>
    (await mounting(
      claim(),
      { hostPath: { path: dir } },
      { "pv.beta.kubernetes.io/gid": text },
    ).mount(usesClaim()))!.group;
  assert.deepEqual(
    [await groupFor("0"), await groupFor(""), await groupFor("1e3")],
    [0, undefined, undefined],
  );
});

test("the error for a share names a missing NFS client of the kernel only if this is the cause", async () => {
  const mount = (output: string) =>
    mountNfs(
      () => Promise.reject(new Error(output)),
      { server: "s", path: "/", readOnly: false, mountOptions: [] },
      join(dir, "share"),
    );
  const lacking = " (this node's kernel has no NFS client)";
  for (const output of ["mount: /x: unknown filesystem type 'nfs'.", "mount.nfs: No such device"]) {
    await assert.rejects(mount(output), { message: `mount failed: ${output}${lacking}` });
  }
  const unresolved = "mount.nfs: Failed to resolve server s: Name or service not known";
  await assert.rejects(mount(unresolved), { message: `mount failed: ${unresolved}` });
});

test("the files of a volume get the fsGroup, but not the targets of its symlinks", async () => {
  const volume = join(dir, "v");
  const outside = join(dir, "outside");
  mkdirSync(join(volume, "sub"), { recursive: true });
  writeFileSync(join(volume, "sub/file"), "", { mode: 0o600 });
  writeFileSync(outside, "", { mode: 0o600 });
  symlinkSync(outside, join(volume, "link"));
  const gid = process.getgid!();
  await setOwnership(volume, gid, "Always");
  const mode = (path: string) => (statSync(path).mode & 0o7777).toString(8);
  assert.deepEqual(
    [mode(volume), mode(join(volume, "sub/file")), mode(outside)],
    ["2775", "660", "600"],
  );
  chmodSync(join(volume, "sub/file"), 0o600);
  await setOwnership(volume, gid, "OnRootMismatch");
  assert.equal(
    mode(join(volume, "sub/file")),
    "600",
    "the root already matches, so the recursive walk is skipped",
  );
});

test("a subPath can't escape its volume, and nothing is created outside of it", async () => {
  const volume = join(dir, "v");
  mkdirSync(join(dir, "outside"));
  mkdirSync(join(volume, "real"), { recursive: true });
  symlinkSync("real", join(volume, "inside"));
  symlinkSync("../outside", join(volume, "escape"));
  symlinkSync("/nowhere/at/all", join(volume, "dangling"));

  const container: Container = { name: "c" };
  const mount = { name: "d", mountPath: "/d" };
  const prepare = (subPath: string) => prepareSubPath(container, mount, volume, subPath);
  assert.equal(await prepare("new/deep"), join(volume, "new/deep"));
  assert.equal(await prepare("inside/x"), join(volume, "real/x"));

  const configError = { message: 'failed to prepare subPath for volumeMount "d" of container "c"' };
  for (const path of ["escape", "escape/new", "dangling", "dangling/new"]) {
    await assert.rejects(prepare(path), configError, path);
  }
  assert.equal(existsSync(join(dir, "outside/new")), false);
  await assert.rejects(prepare("/etc"), /must not be an absolute path/);
  await assert.rejects(prepare("a/../../x"), /must not contain '\.\.'/);

  const expr = { ...mount, subPathExpr: "$(POD)/$(ZONE)" };
  assert.equal(
    getSubPath(
      expr,
      new Map([
        ["POD", "p"],
        ["ZONE", "z"],
      ]),
    ),
    "p/z",
  );
  assert.throws(() => getSubPath(expr, new Map([["POD", "p"]])), {
    message: "missing value for ZONE",
  });
});

test("the runtime gets a mount of the subPath, and a symlink that a container has put there since the check is rejected", async () => {
  const volume = join(dir, "v");
  const outside = join(dir, "outside");
  const to = join(dir, "pod/volume-subpaths/d/c/0");
  mkdirSync(join(volume, "sub"), { recursive: true });
  mkdirSync(outside);

  const container: Container = { name: "c" };
  const mount = { name: "d", mountPath: "/d" };
  const path = await prepareSubPath(container, mount, volume, "sub");
  const open = () => openSubPath(container, mount, volume, path);

  const target = await open();
  renameSync(path, join(volume, "old"));
  symlinkSync(outside, path);

  const bound: string[] = [];
  await mountSubPath(
    async (from, at) => void bound.push(`${await realpath(`/proc/self/fd/${from.fd}`)} at ${at}`),
    target,
    to,
  );
  await target.close();

  assert.deepEqual(bound, [`${join(volume, "old")} at ${to}`]);
  assert.ok(statSync(to).isDirectory());
  await assert.rejects(open(), {
    message: 'failed to prepare subPath for volumeMount "d" of container "c"',
  });
});
