// Requires: root, fuse
import assert from "node:assert/strict";
import { test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { createClaim, pinnedPod, shell } from "../../support/power-failure.ts";
import { addBusybox, upSingleNode } from "../../support/single-node.ts";

test("an IOChaos fails a pod's writes until it is deleted", async (t) => {
  const cluster = new TestCluster("smoke-chaos");
  t.after(() => cluster.destroy());
  await upSingleNode(cluster, { flags: { kubelet: { "max-container-restart-period": "1s" } } });
  const image = await addBusybox(cluster);
  await cluster.flotilla(["chaos", "install"]);
  await createClaim(cluster, "db", "16Mi");
  await pinnedPod(cluster, { name: "db", node: "cp1", image, script: "sleep 9999", claim: "db" });
  const write = () => shell(cluster, "db", "echo x | dd of=/data/file conv=fsync 2>&1; true");

  await cluster.apply(`
apiVersion: chaos-mesh.org/v1alpha1
kind: IOChaos
metadata: {name: eio}
spec: {action: fault, errno: 5, volumePath: /data, mode: all, selector: {pods: {default: [db]}}}
`);
  await cluster.fastKubectl("wait", "--for=condition=AllInjected", "iochaos/eio", "--timeout=5m");
  assert.match(await write(), /Input\/output error/);

  await cluster.fastKubectl("delete", "iochaos/eio");
  assert.match(await write(), /0\+1 records out/);
});
