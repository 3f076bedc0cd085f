// Requires: linux, root, cluster-tools, busybox
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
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
import { createLayer, createTestImage } from "@flotilla/oci/testing/images.ts";
import { startRegistry } from "@flotilla/oci/testing/registry.ts";
import { getProgram } from "@flotilla/testing/programs.ts";

const skip = skipReason("root", "busybox");
let runtime: TestRuntime;

before(async () => {
  if (!skip) {
    runtime = await startRuntime(getProgram("container-runtime"), {
      isolated: false,
      subnet: "10.251.12.0/24",
    });
  }
});
after(async () => runtime?.stop());

const busybox = { image: { image: "busybox" }, command: ["sleep", "600"] };
const sh = async (containerId: string, script: string) => {
  const { stdout, stderr } = await runtime.call("execSync", {
    containerId,
    cmd: ["sh", "-c", script],
    timeout: 10,
  });
  return `${stdout}${stderr}`.trim();
};

test("images are mounted as volumes, as a whole or in part, and their files stay after the image's removal", {
  skip,
}, async () => {
  const registry = await startRegistry();
  const layers = [
    await createLayer(["a/one", "1"], ["a/gone"]),
    await createLayer(["a/two", "2"], ["a/.wh.gone"]),
  ];
  registry.push("data:1", createTestImage(layers));
  const image = { image: `${registry.host}/data:1` };
  const { imageRef } = await runtime.image("pullImage", { image });
  registry.close();

  const mount = (containerPath: string, imageSubPath = "") => ({
    containerPath,
    imageSubPath,
    image: { image: imageRef },
  });
  const pod = await runPod(runtime, podConfig(runtime, {}, true));
  const id = await pod.run({
    ...busybox,
    mounts: [mount("/whole"), mount("/part", "a"), mount("/etc/two", "a/two")],
  });

  await runtime.image("removeImage", { image });
  assert.equal(
    await sh(id, "ls /whole/a /part; cat /etc/two; touch /part/new"),
    "/part:\none\ntwo\n\n/whole/a:\none\ntwo\n2touch: /part/new: Read-only file system",
  );
  await assert.rejects(pod.run({ ...busybox, mounts: [mount("/x", "b")] }), /not found|has no b/);
});

test("where overlayfs can't be used, each container gets a copy of its image", {
  skip,
}, async () => {
  const args = ["--snapshotter", "native", "--cgroup-parent", `flotilla-test-copy-${process.pid}`];
  const other = await startRuntime(getProgram("container-runtime"), {
    isolated: false,
    subnet: "10.251.6.0/24",
    args,
  });

  try {
    const pod = await runPod(other, podConfig(other, {}, true));
    const command = (script: string) => ({ ...busybox, command: ["sh", "-c", script] });
    const first = await pod.run(command("echo one > /mark; cat /mark; exit 3"));
    assert.equal((await waitForExit(other, first)).exitCode, 3);

    const readonly = { linux: { securityContext: { readonlyRootfs: true } } };
    assert.equal(
      (
        await waitForExit(
          other,
          await pod.run({ ...command("[ ! -e /mark ] && ! touch /x && exit 4"), ...readonly }),
        )
      ).exitCode,
      4,
    );
  } finally {
    await other.stop();
  }
});

test("pod-level limits apply to all of its containers together, and can be changed", {
  skip,
}, async (t) => {
  const securityContext = { namespaceOptions: { network: 2, pid: 1 } } as const;
  const linux = (memoryLimitInBytes: number) => ({
    securityContext,
    resources: { memoryLimitInBytes, cpuQuota: 50_000, cpuPeriod: 100_000 },
  });
  const config = podConfig(runtime, { linux: linux(64 * 2 ** 20) });
  const pod = await runPod(runtime, config);
  await pod.run(busybox);
  const parent = `/sys/fs/cgroup/memory/flotilla-test-${process.pid}`;
  const file = (name: string) => join(parent, `pod${config.metadata!.uid}-${pod.id}`, name);
  const limit = () => Number(readFileSync(file("memory.limit_in_bytes"), "utf8"));
  if (!existsSync(parent)) return t.skip("cgroup v1 can't be written");
  assert.equal(limit(), 64 * 2 ** 20);
  await runtime.call("updatePodSandboxResources", {
    podSandboxId: pod.id,
    resources: linux(128 * 2 ** 20).resources,
  });
  assert.equal(limit(), 128 * 2 ** 20);
  await runtime.call("removePodSandbox", { podSandboxId: pod.id });
  assert.ok(!existsSync(file("")));
});
