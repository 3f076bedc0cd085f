// Requires: linux, root
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { systemClock } from "@flotilla/process";
import type { Pod } from "../pods/pod.ts";
import { FaultFs } from "./faultfs.ts";

const mountTmpfs = (path: string) => execFileSync("mount", ["-t", "tmpfs", "tmpfs", path]);

test("a pod gets 8 prepared volumes and a node 32, also if pods start concurrently", async (t) => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-faultfs-"));
  mountTmpfs(root);
  t.after(() => {
    execFileSync("umount", ["--lazy", root]);
    rmSync(root, { recursive: true });
  });

  for (let i = 0; i < 31; i++) {
    const path = join(root, `pods/old-${Math.floor(i / 8)}/faultfs/other/${i}/mount`);
    mkdirSync(path, { recursive: true });
    mountTmpfs(path);
  }

  const program = join(root, "faultfs.cjs");
  writeFileSync(
    program,
    'require("child_process").execSync("mount -t tmpfs tmpfs mount"); console.log()',
  );
  const faultFs = new FaultFs(root, { clock: systemClock, exec: () => assert.fail(), program });
  const prepare = (uid: string) => {
    const mount = { name: "data", mountPath: "/data" };
    const container = { name: "app", volumeMounts: [mount] };
    const metadata = { uid, annotations: { "flotilla.dev/disk-faults": "/data" } };
    const pod = { metadata, spec: { containers: [container] } } as unknown as Pod;
    return faultFs.mount(pod, container, mount, root, false);
  };

  await assert.rejects(prepare("old-0"), /a pod may have at most 8 /);

  const results = await Promise.allSettled(["a", "b", "c"].map(prepare));
  const refusals = results.filter((result) => result.status === "rejected");
  assert.equal(refusals.length, 2);
  for (const { reason } of refusals) assert.match(reason.message, /a node may have at most 32 /);
});
