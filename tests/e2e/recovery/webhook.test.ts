import assert from "node:assert/strict";
import { after, test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { upSingleNode } from "../../support/single-node.ts";

/** Like a policy engine whose pod hasn't started yet. */
const WEBHOOK = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: down}
webhooks:
  - name: down.example.com
    sideEffects: None
    admissionReviewVersions: [v1]
    clientConfig: {service: {name: missing, namespace: default}}
    rules:
      - apiGroups: ["*"]
        apiVersions: ["*"]
        operations: ["*"]
        resources: [configmaps, secrets, daemonsets, deployments]
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes]}
`;

const cluster = new TestCluster("e2e-webhook");
after(() => cluster.destroy());

test("a cluster restarts and is restored while a webhook that fails closed is down", async () => {
  await upSingleNode(cluster);
  await cluster.apply(WEBHOOK);
  await cluster.flotilla(["snapshot", "save", "blocked"]);

  await cluster.flotilla(["stop"]);
  await cluster.flotilla(["start"]);
  await cluster.flotilla(["snapshot", "restore", "blocked", "--timeout=600"]);

  await assert.rejects(cluster.kubectl("create", "configmap", "a"), /failed calling webhook/);
});
