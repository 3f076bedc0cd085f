// Requires: root
import assert from "node:assert/strict";
import { existsSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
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

test("a running cluster with another format is refused, and the named command deletes it", async (t) => {
  const cluster = new TestCluster("smoke-format");
  const state = join(cluster.stateDir, cluster.name);
  t.after(() => cluster.destroy());
  await upSingleNode(cluster);

  const file = join(state, "cluster.json");
  writeFileSync(file, readFileSync(file, "utf8").replace(/"format": \d+/, '"format": 1'));
  const { stderr } = await cluster.tryFlotilla(["up", "--update-build"]);
  assert.match(stderr, /^flotilla: .* another version .* down --name smoke-format.*\n$/);
  assert.equal((await cluster.json("get", "nodes")).items.length, 1);

  await cluster.flotilla(["down"]);
  assert.equal(existsSync(state), false);
});
