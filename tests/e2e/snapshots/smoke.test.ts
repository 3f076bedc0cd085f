import assert from "node:assert/strict";
import { test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { createClaim, pinnedPod, shell } from "../../support/power-failure.ts";
import { addBusybox, upSingleNode } from "../../support/single-node.ts";

test("a restore undoes changes to objects and to a claim's files", async (t) => {
  const cluster = new TestCluster("smoke-snap");
  t.after(() => cluster.destroy());
  await upSingleNode(cluster);
  const image = await addBusybox(cluster);
  await createClaim(cluster, "db", "16Mi");
  await pinnedPod(cluster, { name: "db", node: "cp1", image, script: "sleep 9999", claim: "db" });

  await shell(cluster, "db", "echo saved >/data/marker");
  await cluster.fastKubectl("create", "configmap", "saved");
  await cluster.flotilla(["snapshot", "save", "base"]);

  await shell(cluster, "db", "echo changed | dd of=/data/marker conv=fsync");
  await cluster.fastKubectl("delete", "configmap", "saved");
  await cluster.fastKubectl("create", "configmap", "later");
  await cluster.flotilla(["snapshot", "restore", "base", "--timeout", "600"]);

  assert.equal(await shell(cluster, "db", "cat /data/marker"), "saved");
  await cluster.fastKubectl("get", "configmap", "saved");
  await assert.rejects(cluster.fastKubectl("get", "configmap", "later"), /not found/);
});
