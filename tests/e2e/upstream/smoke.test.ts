// Requires: root, micromamba
import assert from "node:assert/strict";
import { once } from "node:events";
import { get } from "node:https";
import { after, before, test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { CURRENT_RELEASE, mirrorRelease } from "../../support/releases.ts";
import { upSingleNode } from "../../support/single-node.ts";
import { testAddons } from "./addons.ts";

const cluster = new TestCluster("smoke-up");

before(async () => {
  const registry = await mirrorRelease(cluster, CURRENT_RELEASE);
  await upSingleNode(cluster, { upstream: CURRENT_RELEASE }).finally(() => registry.close());
});
after(() => cluster.destroy());

test("the cluster runs the binaries of the images, and says so", async () => {
  const { gitVersion } = JSON.parse(await cluster.kubectl("get", "--raw", "/version"));
  assert.equal(gitVersion, `v${CURRENT_RELEASE}`);
  assert.match(await cluster.flotilla(["status"]), /^Components: upstream Kubernetes 1\./m);
});

testAddons(cluster);

test("resource-metrics requires a client certificate", async () => {
  const [{ address: host }] = (await cluster.json("get", "node/cp1")).status.addresses;
  const request = get({ host, port: 10251, rejectUnauthorized: false });

  await assert.rejects(once(request, "response"), /certificate required/);
});
