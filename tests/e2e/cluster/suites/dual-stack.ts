import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

const MANIFEST = (image: string) => `
apiVersion: v1
kind: Pod
metadata: {name: both, labels: {app: both}}
spec:
  terminationGracePeriodSeconds: 0
  containers: [{name: web, image: "${image}", command: [sh, -c, "echo hello > /www/index.html; httpd -f -p [::]:8080 -h /www"]}]
---
apiVersion: v1
kind: Service
metadata: {name: both}
spec: {ipFamilyPolicy: RequireDualStack, selector: {app: both}, ports: [{port: 80, targetPort: 8080}]}
`;

/** Tests a dual-stack cluster that runs as root. */
export function dualStackSuite(cluster: TestCluster, image: string): void {
  test("pods and Services are reachable over IPv4 and IPv6", async () => {
    await cluster.apply(MANIFEST(image));
    await cluster.fastKubectl("wait", "--for=condition=Ready", "pod/both", "--timeout=5m");
    const { podIPs } = (await cluster.json("get", "pod", "both")).status;
    const { clusterIPs } = (await cluster.json("get", "service", "both")).spec;
    assert.deepEqual([podIPs.length, clusterIPs.length], [2, 2]);
    const urls = [
      ...podIPs.map(({ ip }: { ip: string }) => [ip, 8080]),
      ...clusterIPs.map((ip: string) => [ip, 80]),
    ].map(([ip, port]) => (ip.includes(":") ? `http://[${ip}]:${port}/` : `http://${ip}:${port}/`));
    for (const url of urls) {
      await eventually(url, async () => (await (await fetch(url)).text()) === "hello\n");
    }
    await cluster.fastKubectl("delete", "pod/both", "service/both", "--now");
  });
}
