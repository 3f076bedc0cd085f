// Requires: root
import assert from "node:assert/strict";
import { existsSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { ownMountPoints } from "@flotilla/process/mount-table.ts";
import { TestCluster } from "../../support/cluster.ts";
import { upSingleNode } from "../../support/single-node.ts";

test("up names a damaged state file, and down still deletes the cluster", async (t) => {
  const cluster = new TestCluster("smoke-damage");
  const state = join(cluster.stateDir, cluster.name);
  t.after(() => cluster.destroy());
  await upSingleNode(cluster);
  await cluster.flotilla(["stop"]);

  truncateSync(join(state, "cluster.json"));
  await assert.rejects(cluster.flotilla(["up"]), /cluster\.json is damaged/);

  await cluster.flotilla(["down"]);
  assert.equal(existsSync(state), false);
  assert.deepEqual(
    ownMountPoints().filter((point) => point.startsWith(state)),
    [],
  );
});
