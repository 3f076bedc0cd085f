import assert from "node:assert/strict";
import { test } from "node:test";
import type { DeepPartial } from "@flotilla/rpc";
import {
  LinuxContainerSecurityContext,
  MountPropagation,
  NamespaceMode,
  SecurityProfile_ProfileType,
} from "@flotilla/rpc/cri";
import { boundingSet } from "./capabilities.ts";
import type { NodeFacts, SpecInput, Volume } from "./input.ts";
import { defaultProfile, fileProfile } from "./seccomp.ts";
import { containerSpec } from "./spec.ts";
import type { Spec } from "./types.ts";

const NODE: NodeFacts = {
  arch: "x64",
  cgroupV2: true,
  inUserNamespace: false,
  hasOtherUsers: true,
  readOnlyProcPaths: [],
  isSysReadOnly: false,
  capabilities: boundingSet("CapBnd:\t000001ffffffffff\n"),
  mountBinary: "/bin/mount",
};

function buildSpec(
  security: DeepPartial<LinuxContainerSecurityContext> = {},
  more: Partial<SpecInput> = {},
): Spec {
  return containerSpec({
    node: NODE,
    security: LinuxContainerSecurityContext.create({
      namespaceOptions: { pid: NamespaceMode.CONTAINER },
      ...security,
    }),
    args: ["app", "-v"],
    env: { A: "b=c" },
    cwd: "/work",
    user: { uid: 7, gid: 8, groups: [8, 9], home: "/" },
    terminal: false,
    bundle: "/bundle",
    isNodeRootfs: false,
    joins: ["net", "uts", "ipc"],
    ids: undefined,
    volumes: [],
    seccompFile: "",
    ...more,
  });
}

const volume = (at: string, more: Partial<Volume> = {}): Volume => ({
  at,
  source: "/source",
  isFile: false,
  readonly: false,
  nodev: true,
  inherited: [],
  noSymlinks: false,
  idMapped: false,
  propagation: MountPropagation.PROPAGATION_PRIVATE,
  ...more,
});
const namespaces = ({ linux }: Spec) =>
  linux.namespaces.map(({ type, path }) => (path ? `${type}=${path}` : type));
const mountAt = ({ mounts }: Spec, path: string) =>
  mounts.findLast(({ destination }) => destination === path);

test("a container gets its process, the pod's namespaces, and containerd's default mounts", () => {
  const spec = buildSpec();
  const { capabilities, ...process } = spec.process;
  assert.deepEqual(process, {
    terminal: false,
    user: { uid: 7, gid: 8, additionalGids: [8, 9] },
    args: ["app", "-v"],
    env: ["A=b=c"],
    cwd: "/work",
    noNewPrivileges: false,
  });
  assert.deepEqual(Object.keys(capabilities), ["bounding", "effective", "permitted"]);
  assert.equal(capabilities.bounding.length, 14);

  assert.deepEqual(namespaces(spec), [
    "mount",
    "pid",
    "cgroup",
    "network=/bundle/namespace-net",
    "uts=/bundle/namespace-uts",
    "ipc=/bundle/namespace-ipc",
  ]);

  assert.deepEqual(
    spec.mounts
      .filter(({ type }) => type !== "bind")
      .map(({ destination, type }) => `${destination} ${type}`),
    [
      "/sys sysfs",
      "/sys/fs/cgroup cgroup",
      "/dev tmpfs",
      "/dev/pts devpts",
      "/dev/mqueue mqueue",
      "/proc proc",
    ],
  );
  assert.ok(mountAt(spec, "/sys/fs/cgroup")?.options.includes("ro"));
});

test("only unprivileged containers on cgroup v2 get a cgroup namespace", () => {
  assert.ok(!namespaces(buildSpec({ privileged: true })).includes("cgroup"));
  assert.ok(!namespaces(buildSpec({}, { node: { ...NODE, cgroupV2: false } })).includes("cgroup"));
});

test("a container shares the PID namespace of its pod or its node", () => {
  const pids = (spec: Spec) => namespaces(spec).filter((name) => name.startsWith("pid"));
  assert.deepEqual(
    pids(buildSpec({ namespaceOptions: { pid: NamespaceMode.POD } }, { joins: ["pid"] })),
    ["pid=/bundle/namespace-pid"],
  );
  assert.deepEqual(pids(buildSpec({ namespaceOptions: { pid: NamespaceMode.NODE } })), []);
});

test("a privileged container gets the runtime's own capabilities, a writable /sys, and no masks or seccomp", () => {
  const node = { ...NODE, capabilities: ["chown", "sys_admin"] };
  const seccomp = { profileType: SecurityProfile_ProfileType.RuntimeDefault };
  const spec = buildSpec(
    { privileged: true, maskedPaths: ["/proc/kcore"], readonlyPaths: ["/proc/sys"], seccomp },
    { node },
  );
  assert.deepEqual(spec.process.capabilities.effective, ["CAP_CHOWN", "CAP_SYS_ADMIN"]);
  assert.deepEqual(
    [spec.linux.maskedPaths, spec.linux.readonlyPaths, spec.linux.seccomp, spec.hooks],
    [[], [], undefined, undefined],
  );
  assert.ok(mountAt(spec, "/sys")?.options.includes("rw"));
  assert.deepEqual(buildSpec({}, { node }).process.capabilities.bounding, ["CAP_CHOWN"]);
});

test("device files that root creates in /dev or in the root file system are unusable", () => {
  assert.ok(mountAt(buildSpec(), "/dev")?.options.includes("nodev"));
  assert.ok(buildSpec().hooks?.createContainer[0]?.args.includes("remount,bind,nodev"));
  assert.ok(
    buildSpec({ readonlyRootfs: true }).hooks?.createContainer[0]?.args.includes(
      "remount,bind,nodev,ro",
    ),
  );
});

test("volumes are mounted before /proc, and a volume at /dev replaces the default mounts there", () => {
  const { mounts } = buildSpec(
    {},
    { volumes: [volume("/dev"), volume("/proc/meminfo"), volume("/data", { readonly: true })] },
  );
  assert.deepEqual(
    mounts.slice(2).map(({ destination, source }) => `${destination} ${source}`),
    ["/dev volume-0", "/data volume-2", "/proc proc", "/proc/meminfo volume-1"],
  );
  assert.deepEqual(mounts[3]?.options, ["rbind", "rprivate", "ro", "nodev"]);
});

test("rootfsPropagation follows the mount propagation of the volumes", () => {
  const of = (...all: MountPropagation[]) =>
    buildSpec({}, { volumes: all.map((propagation) => volume("/a", { propagation })) });
  const {
    PROPAGATION_PRIVATE: none,
    PROPAGATION_HOST_TO_CONTAINER: hostToContainer,
    PROPAGATION_BIDIRECTIONAL: bidirectional,
  } = MountPropagation;
  assert.deepEqual(
    [of(), of(none, hostToContainer), of(hostToContainer, bidirectional)].map(
      ({ linux }) => linux.rootfsPropagation,
    ),
    ["rprivate", "rslave", "rshared"],
  );
});

test("a pod's user namespace is joined with its ID mapping", () => {
  const spec = buildSpec({}, { joins: ["net", "user"], ids: { first: 65_536, length: 1000 } });
  assert.ok(namespaces(spec).includes("user=/bundle/namespace-user"));
  assert.deepEqual(spec.linux.uidMappings, [{ containerID: 0, hostID: 65_536, size: 1000 }]);
  assert.deepEqual(spec.linux.gidMappings, spec.linux.uidMappings);
});

test("a rootless node bind-mounts file systems that it can't mount, and omits unmapped GIDs", () => {
  const node = { ...NODE, inUserNamespace: true, hasOtherUsers: false };
  const spec = buildSpec({ namespaceOptions: { pid: NamespaceMode.NODE } }, { node, joins: [] });
  assert.deepEqual(
    ["/proc", "/sys", "/dev/mqueue"].map((path) => mountAt(spec, path)?.type),
    ["bind", "bind", undefined],
  );
  assert.ok(!mountAt(spec, "/dev/pts")?.options.includes("gid=5"));
});

test("the default seccomp profile allows common syscalls, and others only with their capability", () => {
  const allowed = (...capabilities: string[]) => {
    const { syscalls } = defaultProfile("x64", capabilities);
    return syscalls
      .filter(({ action, args }) => action === "SCMP_ACT_ALLOW" && !args)
      .flatMap(({ names }) => names);
  };
  assert.equal(defaultProfile("x64", []).defaultAction, "SCMP_ACT_ERRNO");
  for (const call of ["read", "execve", "openat2"]) assert.ok(allowed().includes(call), call);
  for (const call of ["clone", "clone3", "mount", "unshare", "settimeofday"]) {
    assert.ok(!allowed("chown").includes(call), call);
    assert.ok(allowed("sys_admin", "sys_time").includes(call), call);
  }
  for (const call of ["keyctl", "io_uring_setup", "userfaultfd", "socket", "personality"]) {
    assert.ok(!allowed(...NODE.capabilities).includes(call), call);
  }
});

test("a profile file keeps the rules for this architecture and these capabilities", () => {
  const action = "SCMP_ACT_ALLOW";
  const args = [{ index: 1, value: 255, valueTwo: 3, op: "SCMP_CMP_MASKED_EQ" }];
  const syscalls = [
    { name: "read", action, args: null },
    { names: ["ioctl"], action, args, includes: { caps: ["CAP_CHOWN"], arches: ["amd64"] } },
    { names: ["mount"], action, includes: { caps: ["CAP_SYS_ADMIN"] } },
    { names: ["open"], action, excludes: { arches: ["amd64"] } },
  ];

  const profile = fileProfile(
    "x64",
    "p.json",
    JSON.stringify({ defaultAction: "SCMP_ACT_ERRNO", defaultErrnoRet: 38, syscalls }),
    ["chown"],
  );
  assert.deepEqual(JSON.parse(JSON.stringify(profile)), {
    defaultAction: "SCMP_ACT_ERRNO",
    defaultErrnoRet: 38,
    syscalls: [
      { names: ["read"], action, args: [] },
      { names: ["ioctl"], action, args },
    ],
  });

  assert.throws(
    () => fileProfile("x64", "p.json", "{", []),
    /cannot load seccomp profile "p.json"/,
  );
  assert.throws(
    () => fileProfile("x64", "p.json", '{"defaultAction": "SCMP_ACT_NOTIFY"}', []),
    /SCMP_ACT_NOTIFY is not supported/,
  );
});
