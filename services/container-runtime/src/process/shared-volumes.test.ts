// Requires: linux, root, cluster-tools, busybox
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import {
  podConfig,
  runPod,
  skipReason,
  startRuntime,
  waitForExit,
} from "@flotilla/cri/testing/runtime.ts";
import { MountPropagation } from "@flotilla/rpc/cri";
import { getProgram } from "@flotilla/testing/programs.ts";

const skip = skipReason("root", "busybox");

test("a mount in a volume with Bidirectional propagation appears on the node, and stays there", {
  skip,
}, async () => {
  const directory = mkdtempSync(join(tmpdir(), "shared-volumes-"));
  const volume = join(directory, "volume");
  mkdirSync(join(volume, "inner"), { recursive: true });
  const runtime = await startRuntime(getProgram("container-runtime"), {
    isolated: false,
    subnet: "10.251.13.0/24",
  });

  try {
    const mounts = [
      {
        containerPath: "/data",
        hostPath: volume,
        propagation: MountPropagation.PROPAGATION_BIDIRECTIONAL,
      },
    ];
    const run = (pod: Awaited<ReturnType<typeof runPod>>, script: string) =>
      pod.run({
        image: { image: "busybox" },
        command: ["sh", "-c", script],
        mounts,
        linux: { securityContext: { privileged: true } },
      });

    const pod = await runPod(runtime, podConfig(runtime, {}, true));
    await assert.rejects(run(pod, "true"), /is mounted on ".*" but it is not a shared mount/);

    execFileSync("mount", ["--bind", volume, volume]);
    execFileSync("mount", ["--make-shared", volume]);
    const writer = await run(
      pod,
      "mount -t tmpfs tmpfs /data/inner && echo hello > /data/inner/file && exit 5",
    );
    assert.equal((await waitForExit(runtime, writer)).exitCode, 5);
    assert.equal(readFileSync(join(volume, "inner/file"), "utf8"), "hello\n");

    const readonly = [{ containerPath: "/data", hostPath: volume, readonly: true }];
    const reader = await pod.run({
      image: { image: "busybox" },
      command: [
        "sh",
        "-c",
        "grep -q hello /data/inner/file && ! touch /data/inner/x && ! touch /data/x && exit 4",
      ],
      mounts: readonly,
    });
    assert.equal(
      (await waitForExit(runtime, reader)).exitCode,
      4,
      "what is mounted inside of a read-only volume is visible, and read-only, too",
    );

    const other = await run(pod, "grep -q hello /data/inner/file && umount /data/inner && exit 6");
    assert.equal((await waitForExit(runtime, other)).exitCode, 6);
    assert.deepEqual(readdirSync(join(volume, "inner")), []);
  } finally {
    await runtime.stop();
    execFileSync("sh", ["-c", `umount -l "$0/inner" 2>/dev/null; umount -l "$0"`, volume]);
    rmSync(directory, { recursive: true });
  }
});
