// The npm package must work without the rest of this repository.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { openDashboard } from "../../support/dashboard-access.ts";
import { ok, ROOT } from "../../support/run.ts";

test("the npm package creates a cluster from an empty directory, with dashboard, labs and experiments", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-package-test-"));
  const cluster = new TestCluster("package");
  t.after(async () => {
    await cluster.destroy();
    rmSync(dir, { recursive: true, force: true });
  });
  const file = (
    await ok(
      process.execPath,
      [join(ROOT, "tools/build/main.ts"), "packages", "--to", dir, "flotilla"],
      { cwd: dir },
    )
  ).trim();
  await ok("npm", ["install", "--silent", join(dir, file)], { cwd: dir });
  const packages = readdirSync(join(dir, "node_modules")).filter((name) => !name.startsWith("."));
  assert.deepEqual(packages, ["flotilla", `node-linux-${process.arch}`]);
  const notices = readFileSync(
    join(dir, "node_modules/flotilla/dist/THIRD_PARTY_NOTICES.txt"),
    "utf8",
  );
  assert.match(notices, /^koffi .*^preact .*^yaml /ms);
  const addons = readdirSync(join(dir, "node_modules/flotilla/dist")).filter((name) =>
    name.endsWith(".node"),
  );
  assert.deepEqual(addons, ["koffi-linux-arm64.node", "koffi-linux-x64.node"]);
  cluster.program = join(dir, "node_modules/.bin/flotilla");
  const inDir = { cwd: dir };

  const output = await cluster.flotilla(
    ["up", "--runtime", "process", "--control-planes", "1", "--workers", "1"],
    inDir,
  );
  const { url, headers } = await openDashboard(/http:\S+\?token=\S+/.exec(output)![0]);
  assert.match(await (await fetch(url, { headers })).text(), /<title>/);
  assert.match(await cluster.kubectl("get", "nodes"), /worker1 +Ready/);
  assert.match(await cluster.flotilla(["lab", "ls"], inDir), /leader-election/);
  const unknownLab = await cluster.tryFlotilla(["lab", "start", "99", "--language=en"], inDir);
  assert.match(unknownLab.stderr, /^flotilla: lab "99" not found/);

  // The experiment limits request latency to two seconds, which an overloaded host can't guarantee.
  const { stdout, stderr } = await cluster.tryFlotilla(["chaos", "run", "kubelet-killed"], inDir);
  assert.match(
    stdout + stderr,
    /killed kubelet-worker1.*^(PASSED: |INCONCLUSIVE: the host was too busy)/ms,
  );
});
