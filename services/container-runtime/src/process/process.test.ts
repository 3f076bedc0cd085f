// Requires: linux
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { shellQuote } from "@flotilla/base";
import { ContainerConfig, LinuxContainerSecurityContext, Mount } from "@flotilla/cri/messages.ts";
import { resolveIn } from "@flotilla/oci";
import { isAlive, parseStat, readStat } from "@flotilla/process/proc.ts";
import { resolveArgv, resolveEnv } from "./command.ts";
import { isIdentity } from "./mounts.ts";
import { capabilitySet } from "./spec/capabilities.ts";
import { resolveUser } from "./users.ts";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "flotilla-process-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const image = {
  id: "i",
  name: "i:1",
  rootfs: "/",
  entrypoint: ["/entry"],
  cmd: ["c"],
  env: ["A=image", "B=2"],
  workdir: "",
  user: "",
};

test("command and args replace entrypoint and cmd as Kubernetes documents it", () => {
  for (const [command, args, argv] of [
    [[], [], ["/entry", "c"]],
    [[], ["x"], ["/entry", "x"]],
    [["/k"], [], ["/k"]],
    [["/k"], ["x"], ["/k", "x"]],
  ] as const) {
    assert.deepEqual(
      resolveArgv(image, ContainerConfig.create({ command: [...command], args: [...args] })),
      argv,
    );
  }
  assert.throws(
    () => resolveArgv({ ...image, entrypoint: [], cmd: [] }, ContainerConfig.create({})),
    /no command specified/,
  );
});

test("the container's env vars override the image's", () => {
  const env = resolveEnv(
    image,
    ContainerConfig.create({ envs: [{ key: "A", value: "own" }], tty: true }),
    "pod",
  );
  assert.deepEqual(
    [env["A"], env["B"], env["HOSTNAME"], env["TERM"]],
    ["own", "2", "pod", "xterm"],
  );
  assert.match(env["PATH"]!, /\/usr\/bin/);
});

test("symlinks in an image can't escape its rootfs", () => {
  mkdirSync(join(dir, "run"));
  mkdirSync(join(dir, "var"));
  symlinkSync("/run", join(dir, "var/run"));
  symlinkSync("../../../../etc", join(dir, "run/up"));
  symlinkSync("loop", join(dir, "loop"));
  assert.equal(resolveIn([dir], "/var/run/secrets"), "/run/secrets");
  assert.equal(resolveIn([dir], "/run/up/x"), "/etc/x");
  assert.equal(resolveIn([dir], "/a/../../b/./c"), "/b/c");
  assert.throws(() => resolveIn([dir], "/loop"), /too many symbolic links/);
});

test("a container may run on the node's file system only if each volume has the same path as on the node", () => {
  const mount = (containerPath: string, hostPath: string) =>
    Mount.create({ containerPath, hostPath });
  assert.equal(isIdentity([mount("/etc/kubernetes/", "/etc/kubernetes")]), true);
  assert.equal(isIdentity([mount("/data", "/srv/data")]), false);
});

test("users are found by UID and name, with their groups from the image's files", () => {
  mkdirSync(join(dir, "etc"));
  writeFileSync(join(dir, "etc/passwd"), "root:x:0:0::/:\nweb:x:33:44::/:\n");
  writeFileSync(join(dir, "etc/group"), "staff:x:50:\n");
  const context = (part: object) => LinuxContainerSecurityContext.create(part);
  for (const [imageUser, part, uid, gid] of [
    ["", {}, 0, 0],
    ["web", {}, 33, 44],
    ["web:staff", {}, 33, 50],
    ["7:8", {}, 7, 8],
    ["33", {}, 33, 44],
    ["web", { runAsUser: { value: 1000 } }, 1000, 0],
    ["", { runAsUser: { value: 5 }, runAsGroup: { value: 6 } }, 5, 6],
    ["", { runAsUsername: "web" }, 33, 44],
  ] as const) {
    const user = resolveUser([dir], imageUser, context(part));
    assert.deepEqual([user.uid, user.gid], [uid, gid], JSON.stringify([imageUser, part]));
  }
  assert.throws(() => resolveUser([dir], "ghost", undefined), /unable to find user ghost/);
  assert.throws(() => resolveUser([dir], "web:ghosts", undefined), /unable to find group ghosts/);
});

test("the capabilities are Docker's defaults, without dropped ones, and with added ones", () => {
  const cap = (addCapabilities: string[], dropCapabilities: string[]) =>
    capabilitySet({ addCapabilities, dropCapabilities });
  assert.ok(cap([], []).includes("net_bind_service") && !cap([], []).includes("net_admin"));
  assert.ok(cap(["NET_ADMIN"], []).includes("net_admin"));
  assert.ok(!cap([], ["CAP_NET_RAW"]).includes("net_raw"));
  assert.deepEqual(cap(["NET_BIND_SERVICE"], ["ALL"]).sort(), ["net_bind_service"]);
  assert.ok(
    cap(["ALL"], ["SYS_BOOT"]).includes("sys_admin") &&
      !cap(["ALL"], ["SYS_BOOT"]).includes("sys_boot"),
  );
  assert.deepEqual([cap(["ALL"], ["ALL"]), cap(["SYS_ADMIN"], ["ALL", "SYS_ADMIN"])], [[], []]);
});

test("a process is identified by its PID and start time", () => {
  const stat = parseStat("42 (a (b) c) S 1 42 42 0 -1 0 0 0 0 0 5 7 0 0 20 0 1 0 9876 1000 250 0")!;
  assert.deepEqual(
    [stat.pid, stat.state, stat.ppid, stat.cpuTicks, stat.startTicks, stat.rssPages],
    [42, "S", 1, 12, "9876", 250],
  );
  const self = readStat(process.pid)!;
  assert.ok(isAlive(self));
  assert.ok(!isAlive({ ...self, startTicks: "1" }));
  assert.equal(parseStat("garbage"), undefined);
});

test("any path can be quoted for the shell", () => {
  assert.equal(shellQuote("it's"), `'it'\\''s'`);
});
