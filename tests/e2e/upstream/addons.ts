import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "@flotilla/testing";
import type { TestCluster } from "../../support/cluster.ts";
import { createClaim, pinnedPod, shell } from "../../support/power-failure.ts";
import { expectHello, serveHello } from "../../support/single-node.ts";

/** Tests the addons of upstream's components. They leave the Deployment `web` and the pod `db`. */
export function testAddons(cluster: TestCluster): void {
  test("a LoadBalancer Service and an Ingress reach a pod", async () => {
    await expectHello(`http://${await serveHello(cluster)}/`);

    await cluster.kubectl("create", "ingress", "web", "--rule=/*=web:80");
    const address = await until(
      async () => (await cluster.json("get", "ingress/web")).status.loadBalancer.ingress[0].ip,
    );
    await expectHello(`http://${address}/`);
  });

  test("a claim is provisioned", async () => {
    await createClaim(cluster, "db", "16Mi");
    await pinnedPod(cluster, {
      name: "db",
      node: "cp1",
      image: "busybox:1",
      script: "sleep 9999",
      claim: "db",
    });
    assert.equal(await shell(cluster, "db", "echo x >/data/file; cat /data/file"), "x");
  });

  test("a NetworkPolicy blocks a Service's clients", async () => {
    const get = "busybox timeout 3 wget -qO- http://web";
    assert.equal(await shell(cluster, "db", get), "hello");

    await cluster.apply(`
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: deny}
spec: {podSelector: {matchLabels: {app: web}}, policyTypes: [Ingress]}
`);
    await shell(cluster, "db", `! ${get}`);
  });

  test("kubectl top measures nodes and pods", async () => {
    await until(async () => assert.match(await cluster.kubectl("top", "nodes"), /^cp1 +\d+m/m));
    await until(async () => assert.match(await cluster.kubectl("top", "pod", "db"), /^db +\d+m/m));
  });
}
