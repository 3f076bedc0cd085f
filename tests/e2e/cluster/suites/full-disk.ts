import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";
import { run } from "../../../support/run.ts";

/** Tests a full disk. The cluster's state directory must be a small, separate file system. */
export function fullDiskSuite(cluster: TestCluster): void {
  test("once disk space is freed, the cluster recovers automatically with all acknowledged writes", async () => {
    const before = (await cluster.status()).components;
    const ballast = join(cluster.stateDir, "ballast");
    const acknowledged: string[] = [];
    let writes = 0;

    const write = async (name: string) => {
      const { code } = await cluster.tryKubectl([
        "create",
        "configmap",
        name,
        "--request-timeout=10s",
      ]);
      if (code === 0) acknowledged.push(name);
      return code === 0;
    };

    try {
      await run("dd", ["if=/dev/zero", `of=${ballast}`, "bs=64k"]);
      // The supervisors are killed, too, so that they have to restart on the full disk.
      const kubelet = before.find((c) => c.name === "kubelet-worker1")!;
      for (const pid of [await flotilladPid(cluster), kubelet.pid]) process.kill(pid, "SIGKILL");
      await eventually("etcd can't write any more", async () => !(await write(`full-${writes++}`)));
    } finally {
      rmSync(ballast, { force: true });
    }

    // A request whose response was lost may have created its object, so each attempt uses a new
    // name.
    await eventually("kubectl writes again", () => write(`room-${writes++}`), 300_000);
    // The test hasn't run the CLI so far, because that would itself have restarted flotillad.
    assert.ok((await flotilladPid(cluster)) > 0);
    if (acknowledged.length > 0) await cluster.fastKubectl("get", "configmap", ...acknowledged);
    await cluster.fastKubectl("wait", "--for=condition=Ready", "nodes", "--all", "--timeout=5m");
  });
}

async function flotilladPid(cluster: TestCluster): Promise<number> {
  const { stdout } = await run("pgrep", [
    "-f",
    `^[^ ]*node [^ ]*flotillad.mjs --state-dir=${cluster.stateDir}/`,
  ]);
  return Number(stdout.trim().split("\n")[0]);
}
