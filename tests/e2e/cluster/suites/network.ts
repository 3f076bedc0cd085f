import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

const policy = (ingress: string) => `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec: {podSelector: {matchLabels: {app: guarded}}, policyTypes: [Ingress], ingress: ${ingress}}
`;

/**
 * Tests NetworkPolicies between pods of one node, between nodes, and through a Service. Then it
 * changes the DNS configuration.
 */
export function networkSuite(cluster: TestCluster, image: string): void {
  test("a NetworkPolicy blocks traffic to pods and Services until it allows the client", async () => {
    const pod = (name: string, node: string, app: string, command: string) => `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, labels: {app: ${app}}}
spec:
  nodeName: ${node}
  terminationGracePeriodSeconds: 0
  containers: [{name: c, image: "${image}", command: [${command}]}]
---`;

    await cluster.apply(
      [
        pod("near", "worker1", "guarded", 'httpd, -f, -p, "8080", -h, /etc'),
        pod("far", "worker2", "guarded", 'httpd, -f, -p, "8080", -h, /etc'),
        pod("visitor", "worker1", "visitor", 'sleep, "3600"'),
      ].join(""),
    );
    await cluster.kubectl(
      "expose",
      "pod",
      "near",
      "--name=guarded",
      "--port=80",
      "--target-port=8080",
      "--selector=app=guarded",
    );
    await cluster.fastKubectl(
      "wait",
      "--for=condition=Ready",
      "pod/near",
      "pod/far",
      "pod/visitor",
      "--timeout=5m",
    );

    const ips = await Promise.all(
      ["near", "far"].map(async (name) => (await cluster.json("get", "pod", name)).status.podIP),
    );
    const addresses = [
      ...ips.map((ip) => `${ip} 8080`),
      `${(await cluster.json("get", "service", "guarded")).spec.clusterIP} 80`,
    ];

    /**
     * Returns the indexes of the addresses that respond, probing all concurrently. nc's own timeout
     * only covers connecting, and a policy that takes effect afterwards stalls the connection for
     * minutes.
     */
    const reached = async () => {
      const tries = addresses.map(
        (address, i) =>
          `(printf 'GET /hosts HTTP/1.0\\r\\n\\r\\n' | timeout 3 nc -w 1 ${address} 2>/dev/null | grep -q HTTP && echo ${i}) &`,
      );
      const response = await cluster.fastKubectl(
        "exec",
        "visitor",
        "--",
        "sh",
        "-c",
        `${tries.join(" ")} wait`,
      );
      return response.trim().split(/\s+/).filter(Boolean).sort().join("");
    };

    const becomes = (expected: string) =>
      eventually(
        `the visitor reaches "${expected}" of ${addresses.join(", ")}`,
        async () => (await reached()) === expected,
      );

    await becomes("012");
    await cluster.apply(policy("[]"));
    await becomes("");

    await cluster.apply(
      policy("[{from: [{podSelector: {matchLabels: {app: visitor}}}], ports: [{port: 8080}]}]"),
    );
    await becomes("012");
    const { items } = await cluster.json("get", "events", "--field-selector=reason=NotEnforced");
    assert.deepEqual(items, []);

    await cluster.fastKubectl(
      "delete",
      "networkpolicy/web",
      "service/guarded",
      "pod/near",
      "pod/far",
      "--now",
    );
  });

  test("a change of the ConfigMap coredns takes effect without a restart", async () => {
    const read = async () =>
      (await cluster.json("get", "configmap", "coredns", "-n", "kube-system")).data
        .Corefile as string;
    const write = (Corefile: string) =>
      cluster.kubectl(
        "patch",
        "configmap",
        "coredns",
        "-n",
        "kube-system",
        "--type=merge",
        "-p",
        JSON.stringify({ data: { Corefile } }),
      );

    const before = await read();
    await write(
      before.replace(
        "    ready\n",
        "    ready\n    hosts {\n      192.0.2.7 fixed.example\n      fallthrough\n    }\n",
      ),
    );
    const response = await eventually("the new name resolves", async () => {
      const { stdout } = await cluster.exec("visitor", "nslookup", "fixed.example");
      return stdout.includes("192.0.2.7") ? stdout : undefined;
    });
    // Another cluster on this host may have the default CIDR.
    assert.match(response, /Address:\s+(10\.\d+\.0\.10\b|\[fd00:10:\d+::a\])/);

    await write(before);
    await eventually("other names still resolve", () =>
      cluster.fastKubectl(
        "exec",
        "visitor",
        "--",
        "nslookup",
        "kubernetes.default.svc.cluster.local",
      ),
    );
    await cluster.fastKubectl("delete", "pod/visitor", "--now");
  });
}
