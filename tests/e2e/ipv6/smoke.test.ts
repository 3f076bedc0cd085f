import assert from "node:assert/strict";
import { isIPv6 } from "node:net";
import { test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { expectHello, serveHello, upSingleNode } from "../../support/single-node.ts";

test("an IPv6-only cluster serves a pod through a Service", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (t) => {
  const cluster = new TestCluster("smoke-ipv6");
  t.after(() => cluster.destroy());
  await upSingleNode(cluster, { networking: { ipFamily: "ipv6" } });
  const ip = await serveHello(cluster);
  assert.ok(isIPv6(ip), ip);
  await expectHello(`http://[${ip}]/`);
});
