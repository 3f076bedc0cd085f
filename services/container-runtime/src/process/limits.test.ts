// Requires: linux, root, cluster-tools, busybox
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { LinuxContainerResources } from "@flotilla/cri/messages.ts";
import {
  podConfig,
  runPod,
  skipReason,
  startRuntime,
  type TestRuntime,
  waitForExit,
} from "@flotilla/cri/testing/runtime.ts";
import { eventually } from "@flotilla/testing";
import { getProgram } from "@flotilla/testing/programs.ts";

const skip = skipReason("root", "busybox");
let runtime: TestRuntime;

before(async () => {
  if (!skip) {
    runtime = await startRuntime(getProgram("container-runtime"), {
      isolated: false,
      subnet: "10.251.14.0/24",
    });
  }
});
after(async () => runtime?.stop());

const host = () => runPod(runtime, podConfig(runtime, {}, true));
const image = { image: { image: "host:v1" } };

test("limits and usage are those of the container's cgroup", { skip }, async () => {
  const { status } = await runtime.call("status", {});
  const enforced = status.conditions.find(
    (c: { type: string }) => c.type === "ProcessLimitsEnforced",
  ).status;
  const pod = await host();
  const resources = { memoryLimitInBytes: 64 * 1024 * 1024, cpuShares: 200 };
  const hog = ["dd", "if=/dev/zero", "of=/dev/null", "bs=200M", "count=1"];
  const id = await pod.run({ ...image, command: hog, linux: { resources } });
  if (!enforced) return runtime.call("stopContainer", { containerId: id, timeout: 0 });
  const terminated = await waitForExit(runtime, id);
  assert.equal(terminated.exitCode, 137);
  assert.equal(terminated.reason, "OOMKilled");
  const idle = await pod.run({
    ...image,
    command: ["sh", "-c", "i=0; while [ $i -lt 20000 ]; do i=$((i+1)); done; sleep 1000"],
  });
  await eventually("CPU time is seen", async () => {
    const { stats } = await runtime.call("containerStats", { containerId: idle });
    return stats.cpu.usageCoreNanoSeconds.value > 0 && stats.memory.workingSetBytes.value > 0;
  });
});

test("a container finds its limit where the JVM looks for it, even if it is privileged", {
  skip,
}, async (t) => {
  if (!(await limitedPod())) return t.skip("cgroups can't be written");
  // With cgroup v1, the JVM ignores all limits unless cpuset is mounted, too.
  const v1 = "test -e cpuset/cpuset.cpus && cat memory/memory.limit_in_bytes";
  const cmd = [
    "sh",
    "-c",
    `cd /sys/fs/cgroup; ${v1} || cat ./$(busybox cut -d: -f3 /proc/self/cgroup)/memory.max`,
  ];
  for (const privileged of [false, true]) {
    const linux = { resources: { memoryLimitInBytes: 2 ** 26 }, securityContext: { privileged } };
    const containerId = await (await host()).run({
      image: { image: "busybox" },
      command: ["sleep", "1000"],
      linux,
    });
    assert.equal(
      String((await runtime.call("execSync", { containerId, cmd, timeout: 60 })).stdout),
      `${2 ** 26}\n`,
    );
  }
});

/** Starts a pod with half a CPU. Returns undefined if cgroups aren't writable. */
async function limitedPod() {
  const config = podConfig(runtime, {}, true);
  config.linux!.resources = LinuxContainerResources.create({ cpuQuota: 50_000 });
  const pod = await runPod(runtime, config);
  // Other tests remove their cgroups meanwhile, so the exit code of find is ignored.
  const found = spawnSync("find", ["/sys/fs/cgroup", "-name", `pod*${pod.id}`], {
    encoding: "utf8",
  });
  const directories = found.stdout.split("\n").filter(Boolean);
  const limitFile = directories
    .flatMap((directory) => ["cpu.cfs_quota_us", "cpu.max"].map((file) => join(directory, file)))
    .find(existsSync);
  return (
    limitFile && {
      ...pod,
      directories,
      quota: () => Number.parseInt(readFileSync(limitFile, "utf8"), 10),
    }
  );
}

test("a pod's CPU limit can be lowered below that of an exited container", { skip }, async (t) => {
  const pod = await limitedPod();
  if (!pod) return t.skip("cgroups can't be written");
  await waitForExit(
    runtime,
    await pod.run({ ...image, command: ["true"], linux: { resources: { cpuQuota: 50_000 } } }),
  );
  await runtime.call("updatePodSandboxResources", {
    podSandboxId: pod.id,
    resources: { cpuQuota: 20_000 },
  });
  assert.equal(pod.quota(), 20_000);
});

test("a pod in the host's network gets its limits back if a reboot has removed its cgroups", {
  skip,
}, async (t) => {
  const pod = await limitedPod();
  if (!pod) return t.skip("cgroups can't be written");
  for (const directory of pod.directories) rmdirSync(directory);
  await waitForExit(runtime, await pod.run({ ...image, command: ["true"] }));
  assert.equal(pod.quota(), 50_000);
});
