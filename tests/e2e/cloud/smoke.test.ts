import assert from "node:assert/strict";
import { test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { expectHello, serveHello, upSingleNode } from "../../support/single-node.ts";

test("the cloud provider initializes a node and provisions a load balancer", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (t) => {
  const cluster = new TestCluster("smoke-cloud");
  t.after(() => cluster.destroy());
  await upSingleNode(cluster, { cloud: { region: "south", zones: ["madrid"] } });
  assert.match(
    (await cluster.json("get", "node", "cp1")).spec.providerID,
    /^flotilla:\/\/\/madrid\/i-/,
  );
  const ip = await serveHello(cluster);
  assert.ok((await cluster.flotilla(["cloud", "ls", "load-balancers"])).includes(ip));
  await expectHello(`http://${ip}/`);
});
