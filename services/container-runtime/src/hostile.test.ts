// Pods that try to escape to their node. Images that attack during the pull are in
// packages/oci/src/testing/hostile-layers.ts.
// Requires: linux, root, cluster-tools, busybox
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join, relative } from "node:path";
import { after, before, test } from "node:test";
import { addImage } from "@flotilla/cri/images.ts";
import {
  podConfig,
  runPod,
  skipReason,
  startRuntime,
  type TestRuntime,
  waitForExit,
} from "@flotilla/cri/testing/runtime.ts";
import { getProgram } from "@flotilla/testing/programs.ts";
import { HOSTILE_PODS, type HostilePod } from "./testing/hostile-pods.ts";

// Pods modify the network, so this file re-executes itself in a new network namespace.
const INNER = "FLOTILLA_TEST_INNER";
const MAIN = getProgram("container-runtime");
const skip = skipReason("root", "busybox");

if (process.env[INNER]) {
  innerTests();
} else {
  test(`${HOSTILE_PODS.length} hostile pods can't escape`, { skip }, () => {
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
    const result = spawnSync("unshare", argv, { env, encoding: "utf8", timeout: 580_000 });
    assert.equal(result.status, 0, `${result.stdout}\n${result.stderr}`);
  });
}

function innerTests(): void {
  let runtime: TestRuntime;
  before(async () => {
    execFileSync("ip", ["link", "set", "lo", "up"]);
    runtime = await startRuntime(MAIN, { isolated: false, subnet: "10.251.13.0/24" });
    await addImage(join(runtime.dir, "images"), {
      name: "component:v1",
      rootfs: "/",
      namespaces: ["kube-system"],
    });
  });
  after(async () => runtime?.stop());
  test("CVE-2021-41103: other users on the node can't enter container directories", () => {
    for (const directory of ["containers", "sandboxes"]) {
      assert.equal(lstatSync(join(runtime.dir, "root", directory)).mode & 0o777, 0o700);
    }
  });
  for (const [i, pod] of HOSTILE_PODS.entries()) {
    test(pod.name, () => runAttack(runtime, pod, `hostile-${i}`));
  }
}

/** What a pod must not change. */
function snapshotFiles(outside: string): unknown {
  const files = readdirSync(outside, { recursive: true }).map(String).sort();
  return ["", relative(outside, "/dev/null"), ...files].map((name) => {
    const { mode, uid, gid, nlink, mtimeMs, size } = lstatSync(join(outside, name));
    return { name, mode, uid, gid, nlink, mtimeMs: name.endsWith("null") ? 0 : mtimeMs, size };
  });
}

async function runAttack(runtime: TestRuntime, hostile: HostilePod, name: string): Promise<void> {
  const dir = join(runtime.dir, name);
  const paths = { outside: join(dir, "outside"), volume: join(dir, "volume") };
  for (const directory of [join(paths.outside, "dir"), join(paths.volume, "sub")]) {
    mkdirSync(directory, { recursive: true });
  }
  writeFileSync(join(paths.outside, "secret"), "the host's secret", { mode: 0o600 });
  writeFileSync(join(paths.outside, "program"), `#!/bin/sh\necho > ${paths.outside}/ran\n`, {
    mode: 0o755,
  });
  writeFileSync(join(paths.volume, "file"), "from the volume");
  const busybox = join(runtime.dir, "busybox");
  const rootfs = hostile.image ? join(dir, "rootfs") : busybox;
  if (hostile.image) cpSync(busybox, rootfs, { recursive: true, verbatimSymlinks: true });
  hostile.image?.(rootfs, paths);
  await addImage(join(runtime.dir, "images"), { name, rootfs });
  const before = snapshotFiles(paths.outside);

  const attack = async () => {
    const pod = await runPod(runtime, podConfig(runtime, hostile.pod));
    const part = hostile.container?.(paths) ?? {};
    hostile.before?.(paths);
    const script = hostile.exec ? "busybox sleep 1000" : (hostile.script ?? "true");
    const id = await pod.run({ image: { image: name }, command: ["sh", "-c", script], ...part });
    if (hostile.exec) {
      const { stdout, stderr } = await runtime.call("execSync", {
        containerId: id,
        cmd: hostile.exec,
        timeout: 60,
      });
      return `${stdout}${stderr}`;
    }
    await waitForExit(runtime, id);
    const log = join(pod.config.logDirectory, "c1/0.log");
    return existsSync(log) ? readFileSync(log, "utf8").replace(/^\S+ \w+ [FP] /gm, "") : "";
  };

  if (hostile.refused) {
    await assert.rejects(attack(), hostile.refused);
  } else {
    const output = (await attack()).replaceAll("\r", "").replace(/\n$/, "");
    if (hostile.prints instanceof RegExp) {
      assert.match(output, hostile.prints);
    } else {
      assert.equal(output, hostile.prints ?? "");
    }
    assert.doesNotMatch(output, /the host's secret/);
  }
  assert.deepEqual(snapshotFiles(paths.outside), before, "the pod has changed the host's files");
  rmSync(dir, { recursive: true });
}
