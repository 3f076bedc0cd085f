import assert from "node:assert/strict";
import { test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { upSingleNode } from "../../support/single-node.ts";

const POLICY = `apiVersion: policy.karmada.io/v1alpha1
kind: PropagationPolicy
metadata: {name: settings}
spec:
  resourceSelectors: [{apiVersion: v1, kind: ConfigMap, name: settings}]
  placement: {clusterAffinity: {clusterNames: [smoke-member]}}
`;

test("a federation propagates an object to a member, and unjoin only removes that", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (t) => {
  const fleet = new TestCluster("smoke-fleet");
  const member = fleet.sibling("smoke-member");
  t.after(async () => {
    await member.tryFlotilla(["down"]);
    await fleet.destroy();
  });
  await upSingleNode(member);
  await fleet.flotilla(["up", "--federation", "--runtime", "process"]);
  await member.fastKubectl("create", "configmap", "local");
  await fleet.flotilla(["federation", "join", member.name]);
  await fleet.fastKubectl("create", "configmap", "settings", "--from-literal=color=green");
  await fleet.apply(POLICY);
  await member.fastKubectl("wait", "--for=create", "configmap/settings", "--timeout=5m");
  assert.deepEqual((await member.json("get", "configmap", "settings")).data, { color: "green" });

  await fleet.flotilla(["federation", "unjoin", member.name]);
  await member.fastKubectl("wait", "--for=delete", "configmap/settings", "--timeout=5m");
  await member.fastKubectl("get", "configmap", "local");
});
