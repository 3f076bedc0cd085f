// Requires: root
import assert from "node:assert/strict";
import { test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";

test("hollow nodes register, and each runs the pod of a DaemonSet", async (t) => {
  const cluster = new TestCluster("smoke-hollow");
  t.after(() => cluster.destroy());
  const size = ["--control-planes=1", "--workers=0", "--hollow-nodes=5"];
  await cluster.flotilla(["up", "--runtime=process", ...size]);

  await cluster.apply(`
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      nodeSelector: {flotilla.dev/hollow: "true"}
      tolerations: [{operator: Exists}]
      containers: [{name: agent, image: "any:1"}]
`);

  await cluster.becomes("daemonset/agent", ".status.numberReady", 5);
  await assert.rejects(cluster.kubectl("logs", "daemonset/agent"), /this is a hollow node/);
});
