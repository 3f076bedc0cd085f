// The npm package must work where nothing else of this repository is.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { openPage } from "../../support/page-access.ts";
import { ok, ROOT } from "../../support/run.ts";

test("the npm package brings up a cluster from an empty folder, with its page, labs and experiments", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "flotilla-package-test-"));
  const cluster = new TestCluster("package");
  t.after(async () => {
    await cluster.destroy();
    rmSync(folder, { recursive: true, force: true });
  });
  const file = (
    await ok(process.execPath, [join(ROOT, "tools/build/main.ts"), "packages", "--to", folder, "flotilla"], { cwd: folder })
  ).trim();
  await ok("npm", ["install", "--silent", join(folder, file)], { cwd: folder });
  const packages = readdirSync(join(folder, "node_modules")).filter((name) => !name.startsWith("."));
  assert.deepEqual(packages, ["flotilla", `node-linux-${process.arch}`]);
  const notices = readFileSync(join(folder, "node_modules/flotilla/dist/THIRD_PARTY_NOTICES.txt"), "utf8");
  assert.match(notices, /^preact .*^yaml /ms);
  cluster.program = join(folder, "node_modules/.bin/flotilla");
  const inFolder = { cwd: folder };

  const said = await cluster.flotilla(["up", "--runtime", "process", "--control-planes", "1", "--workers", "1"], inFolder);
  const { url, headers } = await openPage(/http:\S+\?token=\S+/.exec(said)![0]);
  assert.match(await (await fetch(url, { headers })).text(), /<title>/);
  assert.match(await cluster.kubectl("get", "nodes"), /worker1 +Ready/);
  assert.match(await cluster.flotilla(["lab", "ls"], inFolder), /leader-election/);
  // The experiment allows no request to take longer than two seconds, which an overloaded machine can't promise.
  const { stdout, stderr } = await cluster.tryFlotilla(["chaos", "run", "kubelet-killed"], inFolder);
  assert.match(stdout + stderr, /killed kubelet-worker1.*^(PASSED$|INCONCLUSIVE\n {2}the host was busy)/ms);
});
