import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { debianRootfs, PATH } from "../../support/debian.ts";
import { ROOT } from "../../support/run.ts";
import { upSingleNode } from "../../support/single-node.ts";

const EXAMPLE = join(ROOT, "examples/databases/redis");

test("an experiment finds the writes that a real Redis loses in a split brain", async (t) => {
  const cluster = new TestCluster("smoke-redis");
  t.after(() => cluster.destroy());
  const rootfs = await debianRootfs(["redis-server"]);
  await upSingleNode(cluster);
  await cluster.flotilla(["image", "add", "redis:7.0", "--path", rootfs, "--env", `PATH=${PATH}`]);
  await cluster.kubectl("apply", "-f", join(EXAMPLE, "redis.yaml"));
  await cluster.kubectl("-n", "redis", "rollout", "status", "statefulset/redis", "--timeout=5m");

  const experiment = join(EXAMPLE, "split-brain.yaml");
  const { code, stdout, stderr } = await cluster.tryFlotilla(["chaos", "run", experiment]);

  assert.equal(code, 1, stdout + stderr);
  assert.match(stdout, /^FAILED: \d+ of \d+ acknowledged writes? (was|were) lost/m);
});
