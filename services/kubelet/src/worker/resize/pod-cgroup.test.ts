import assert from "node:assert/strict";
import { test } from "node:test";
import type { LinuxContainerResources } from "@flotilla/rpc/gen/cri/v1/api.ts";
import { makePod } from "../../testing/harness.ts";
import { PodCgroup } from "./pod-cgroup.ts";

test("a kubelet sets the cgroup of a sandbox once if it finds it at its start, and not at all if it has made it", async () => {
  const pod = makePod("a", { containers: [{ name: "c", image: "app:v1", resources: { limits: { cpu: "20m" } } }] } as never);
  const quotasAfter = async (...sandboxIds: (string | undefined)[]) => {
    const quotas: number[] = [];
    const updatePodSandboxResources = async (_: string, { cpuQuota }: LinuxContainerResources) => void quotas.push(cpuQuota);
    const cgroup = new PodCgroup();
    for (const sandboxId of sandboxIds)
      await cgroup.settle({ runtime: { updatePodSandboxResources } as never, sandboxId, isNeeded: false }, pod);
    return quotas;
  };
  assert.deepEqual([await quotasAfter("s1", "s1"), await quotasAfter(undefined, "s1")], [[2_000], []]);
});
