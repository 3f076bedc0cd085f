// Requires: root, loop-devices
import assert from "node:assert/strict";
import { test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { createClaim, pinnedPod, shell } from "../../support/power-failure.ts";
import { addBusybox, upSingleNode } from "../../support/single-node.ts";

test("a power failure restarts containers, and keeps acknowledged and synced writes", async (t) => {
  const cluster = new TestCluster("smoke-power");
  t.after(() => cluster.destroy());
  await upSingleNode(cluster);
  const image = await addBusybox(cluster);
  await createClaim(cluster, "db", "16Mi");
  await pinnedPod(cluster, { name: "db", node: "cp1", image, script: "sleep 9999", claim: "db" });

  await cluster.fastKubectl("create", "configmap", "acknowledged");
  await shell(cluster, "db", "touch /tmp/old; echo kept | dd of=/data/synced conv=fsync");
  assert.doesNotMatch(await cluster.flotilla(["kill", "cp1"]), /not lost/);
  await cluster.flotilla(["start"]);

  assert.equal(await shell(cluster, "db", "cat /data/synced"), "kept");
  assert.equal(await shell(cluster, "db", "ls /tmp"), "");
  await cluster.fastKubectl("get", "configmap", "acknowledged");
});
