import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readNamespaceId } from "@flotilla/process/proc.ts";
import { eventually } from "@flotilla/testing";
import { nodeProcesses } from "./node-processes.ts";

const skip = process.getuid?.() === 0 ? false : "needs root";

test("a pod's processes are found through its pause process, without the container runtime", {
  skip,
}, async () => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-everything-"));
  const pause = join(dir, "pause");
  copyFileSync("/bin/sleep", pause);
  const pod = spawn("unshare", ["--net", "sh", "-c", `sleep 600 & exec ${pause} 600`], {
    detached: true,
    stdio: "ignore",
  });
  const hostProcess = spawn(pause, ["600"], { stdio: "ignore" });

  try {
    await eventually(
      "the pod has its own network",
      async () => readNamespaceId(pod.pid!, "net") !== readNamespaceId("self", "net"),
    );
    const found = await eventually("both processes", async () => {
      const pids = nodeProcesses(undefined, dir).map(({ pid }) => pid);
      return pids.length === 2 && pids;
    });
    assert.ok(found.includes(pod.pid!));
    assert.ok(
      !found.includes(hostProcess.pid!) && !found.includes(process.pid),
      "processes in the host's network stay",
    );
  } finally {
    process.kill(-pod.pid!, "SIGKILL");
    hostProcess.kill("SIGKILL");
    rmSync(dir, { recursive: true });
  }
});
