// Requires: linux, root, cluster-tools, busybox
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import {
  podConfig,
  runPod,
  skipReason,
  startRuntime,
  type TestRuntime,
  waitForExit,
} from "@flotilla/cri/testing/runtime.ts";
import { NamespaceMode } from "@flotilla/rpc/cri";
import { getProgram } from "@flotilla/testing/programs.ts";
import { supportsUserNamespaces } from "./user-namespace.ts";

// Pod networking modifies the node's network, so this file re-executes itself in a new network
// namespace.
const INNER = "FLOTILLA_TEST_INNER";
const MAIN = getProgram("container-runtime");
const FIRST = 655_360;
const skip =
  skipReason("root", "busybox") || (supportsUserNamespaces() ? false : "needs Linux 5.19 and root");

test("kernels before 5.19 don't support user namespaces for pods", () => {
  assert.deepEqual(["5.18.9-x", "5.4.0"].map(supportsUserNamespaces), [false, false]);
});

if (process.env[INNER]) {
  innerTests();
} else {
  test("pods with user namespaces", { skip }, () => {
    const env: NodeJS.ProcessEnv = { ...process.env, [INNER]: "1" };
    delete env["NODE_TEST_CONTEXT"];
    const argv = [
      "--net",
      "--",
      process.execPath,
      "--test",
      "--test-reporter=spec",
      import.meta.filename,
    ];
    const result = spawnSync("unshare", argv, { env, encoding: "utf8", timeout: 220_000 });
    assert.equal(result.status, 0, `${result.stdout}\n${result.stderr}`);
    assert.match(result.stdout, /pass [1-9]/);
  });
}

function innerTests(): void {
  let runtime: TestRuntime;
  before(async () => {
    runtime = await startRuntime(MAIN, { isolated: false, subnet: "10.251.9.0/24", args: [] });
  });
  after(async () => runtime?.stop());

  const ids = [{ hostId: FIRST, containerId: 0, length: 65_536 }];
  const namespaceOptions = {
    network: NamespaceMode.POD,
    pid: NamespaceMode.CONTAINER,
    ipc: NamespaceMode.POD,
    targetId: "",
    usernsOptions: { mode: NamespaceMode.POD, uids: ids, gids: ids },
  };
  const busybox = { image: { image: "busybox" } };
  const userNamespaceConfig = () =>
    podConfig(runtime, { linux: { securityContext: { namespaceOptions } } });
  const sh = async (containerId: string, script: string) => {
    const { stdout, stderr } = await runtime.call("execSync", {
      containerId,
      cmd: ["sh", "-c", script],
      timeout: 10,
    });
    return `${stdout}${stderr}`.trim();
  };

  test("root in the pod owns its files and volumes, but is unprivileged on the node", async () => {
    const pod = await runPod(runtime, userNamespaceConfig());
    const volume = join(runtime.dir, "volume");
    mkdirSync(volume);
    writeFileSync(join(volume, "before"), "x");

    const mounts = [
      { containerPath: "/data", hostPath: volume, uidMappings: ids, gidMappings: ids },
    ];
    const script = "touch /new /data/after; echo out; sleep 1000";
    const container = await pod.run({
      ...busybox,
      mounts,
      workingDir: "/made/here",
      command: ["sh", "-c", script],
      linux: { securityContext: { namespaceOptions } },
    });

    assert.match(await sh(container, "cat /proc/self/uid_map"), new RegExp(`^0 +${FIRST} +65536$`));
    await sh(container, "until test -e /data/after; do sleep 0.1; done");
    assert.equal(
      await sh(container, "id -u; stat -c %u /new /bin /data/before /data/after /made/here /dev"),
      "0\n0\n0\n0\n0\n0\n0",
    );
    assert.equal(
      statSync(join(volume, "after")).uid,
      0,
      "on the node, the volume keeps the UIDs that the pod has used",
    );

    const { info } = await runtime.call("containerStatus", {
      containerId: container,
      verbose: true,
    });
    const status = readFileSync(`/proc/${JSON.parse(info["info"]!).pid}/status`, "utf8");
    assert.match(status, new RegExp(`^Uid:\t${FIRST}\t`, "m"));
    assert.match(
      await sh(container, "hostname other; mount -t tmpfs none /data"),
      /(permission denied|not permitted)/i,
    );
  });

  test("non-root users, supplemental groups and a shared PID namespace", async () => {
    const shared = { ...namespaceOptions, pid: NamespaceMode.POD };
    const pod = await runPod(
      runtime,
      podConfig(runtime, { linux: { securityContext: { namespaceOptions: shared } } }),
    );
    const security = {
      namespaceOptions: shared,
      runAsUser: { value: 1000 },
      runAsGroup: { value: 2000 },
      supplementalGroups: [3000],
    };
    const container = await pod.run({
      ...busybox,
      command: ["sleep", "1000"],
      linux: { securityContext: security },
    });
    assert.equal(
      await sh(container, "id -u; id -g; id -G; ps -o args | grep -c '^/pause'"),
      "1000\n2000\n2000 3000\n1",
    );
  });

  test("a container with the capability SYS_ADMIN mounts file systems in its own user namespace", async () => {
    const pod = await runPod(runtime, userNamespaceConfig());
    const security = {
      namespaceOptions,
      capabilities: { addCapabilities: ["SYS_ADMIN"], dropCapabilities: [] },
    };
    const script = "mount -t tmpfs none /mnt && grep -c ' /mnt ' /proc/mounts";
    const container = await pod.run({
      ...busybox,
      command: ["sh", "-c", `mkdir -p /mnt; ${script}`],
      linux: { securityContext: security },
    });
    assert.equal((await waitForExit(runtime, container)).exitCode, 0);
  });
}
