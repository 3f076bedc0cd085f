// Requires: linux, root, docker
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import {
  busyboxRoot,
  podConfig,
  runPod,
  skipReason,
  startRuntime,
  type TestRuntime,
} from "@flotilla/cri/testing/runtime.ts";
import { getProgram } from "@flotilla/testing/programs.ts";

const skip = skipReason("root", "docker", "busybox");
const [BUSYBOX, DATA] = ["busybox", "data"].map(
  (name) => `flotilla-test/${name}-volumes:${process.pid}`,
) as [string, string];
const docker = (...args: string[]) =>
  execFileSync("docker", args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] }).trim();
const group = `flotilla-test-${process.pid}`;
let runtime: TestRuntime;

function build(name: string, directory: string): void {
  writeFileSync(join(directory, "Dockerfile"), "FROM scratch\nCOPY . /\n");
  docker("build", "-q", "-t", name, directory);
}

before(async () => {
  if (skip) return;
  const args = ["--handlers", "docker"];
  runtime = await startRuntime(getProgram("container-runtime"), {
    isolated: false,
    subnet: "10.251.5.0/24",
    args,
  });
  build(BUSYBOX, await busyboxRoot(join(runtime.dir, "scratch")));
  mkdirSync(join(runtime.dir, "data/a"), { recursive: true });
  writeFileSync(join(runtime.dir, "data/a/one"), "1");
  build(DATA, join(runtime.dir, "data"));
});
after(async () => {
  if (skip) return;
  await runtime.stop();
  docker("rmi", "-f", BUSYBOX, DATA);
  execFileSync("sh", [
    "-c",
    `rmdir /sys/fs/cgroup/*/${group}/docker /sys/fs/cgroup/*/${group} 2>/dev/null || :`,
  ]);
});

const busybox = { image: { image: BUSYBOX }, command: ["sleep", "600"] };
const securityContext = { namespaceOptions: { network: 2, pid: 1 } } as const;

test("images are mounted as volumes, and their files are removed with the last container that uses them", {
  skip,
}, async () => {
  const mount = (containerPath: string, imageSubPath = "") => ({
    containerPath,
    imageSubPath,
    image: { image: DATA },
  });

  const pod = await runPod(runtime, podConfig(runtime, {}, true), "docker");
  const containerId = await pod.run({
    ...busybox,
    mounts: [mount("/whole"), mount("/etc/one", "a/one")],
  });

  const script = "ls -A /whole; cat /etc/one; touch /whole/new";
  const { stdout, stderr } = await runtime.call("execSync", {
    containerId,
    cmd: ["sh", "-c", script],
    timeout: 60,
  });
  assert.match(
    `${stdout}${stderr}`,
    /^Dockerfile\na\n1touch: \/whole\/new: Read-only file system\n$/,
  );
  await assert.rejects(pod.run({ ...busybox, mounts: [mount("/x", "b")] }), /the image has no b/);

  const copies = () => readdirSync(join(runtime.dir, "root/docker-images")).length;
  assert.equal(copies(), 1);
  await runtime.call("removePodSandbox", { podSandboxId: pod.id });
  assert.equal(copies(), 0);
});

test("pod-level limits apply to the parent cgroup of its containers", { skip }, async (t) => {
  const resources = (memoryLimitInBytes: number) => ({ memoryLimitInBytes });
  const config = podConfig(runtime, {
    linux: { securityContext, resources: resources(64 * 2 ** 20) },
  });
  const pod = await runPod(runtime, config, "docker");
  const id = await pod.run(busybox);
  const parent = `/sys/fs/cgroup/memory/${group}/docker`;
  if (!existsSync(parent)) return t.skip("Docker doesn't use cgroup v1 with the cgroupfs driver");
  const directory = join(parent, `pod${config.metadata!.uid}-${pod.id}`);
  const limit = () => Number(readFileSync(join(directory, "memory.limit_in_bytes"), "utf8"));
  assert.deepEqual([limit(), existsSync(join(directory, id))], [64 * 2 ** 20, true]);
  await runtime.call("updatePodSandboxResources", {
    podSandboxId: pod.id,
    resources: resources(128 * 2 ** 20),
  });
  assert.equal(limit(), 128 * 2 ** 20);
  await runtime.call("removePodSandbox", { podSandboxId: pod.id });
  assert.ok(!existsSync(directory));
});
