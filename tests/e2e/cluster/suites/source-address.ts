import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

const pod = (name: string, node: string, image: string, command: string) => `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, labels: {app: ${name}}}
spec:
  nodeName: ${node}
  terminationGracePeriodSeconds: 0
  containers:
  - name: c
    image: ${image}
    command:
    - sh
    - -c
    - |
      ${command}
---`;
/** Responds with the client's address. */
const SERVER = String.raw`mkdir -p /www/cgi-bin
      printf '%s\n' '#!/bin/sh' 'printf "Content-Type: text/plain\r\n\r\n$REMOTE_ADDR"' > /www/cgi-bin/ip
      chmod 755 /www/cgi-bin/ip
      exec httpd -f -p 0.0.0.0:8080 -h /www`;
const SERVICE = `
apiVersion: v1
kind: Service
metadata: {name: source}
spec: {type: NodePort, externalTrafficPolicy: Local, selector: {app: source}, ports: [{port: 80, targetPort: 8080}]}
`;

/** Tests what Kubernetes' tutorial "Using Source IP" shows. */
export function sourceAddressSuite(cluster: TestCluster, image: string): void {
  test("a pod behind a Service sees the addresses of its clients", async () => {
    const clients = ["near", "far"].map((name, i) =>
      pod(name, `worker${i + 1}`, image, "exec sleep 3600"),
    );
    await cluster.apply([pod("source", "worker1", image, SERVER), ...clients, SERVICE].join(""));
    await cluster.fastKubectl(
      "wait",
      "--for=condition=Ready",
      "pod/source",
      "pod/near",
      "pod/far",
      "--timeout=5m",
    );

    const { clusterIP, ports } = (await cluster.json("get", "service", "source")).spec;
    /**
     * Returns the source IP that the server sees. It retries, since the server and the Service may
     * not be ready yet.
     */
    const seenFrom = (name: string, address: string) =>
      eventually(`${address} responds to ${name}`, () =>
        cluster.fastKubectl("exec", name, "--", "wget", "-qO-", `http://${address}/cgi-bin/ip`),
      );
    for (const name of ["near", "far"]) {
      assert.equal(
        await seenFrom(name, clusterIP),
        (await cluster.json("get", "pod", name)).status.podIP,
        `the address of the pod "${name}"`,
      );
    }

    // No endpoint is on worker2, but the policy "Local" is only for clients outside of the cluster.
    const far = (await cluster.json("get", "pod", "far")).status;
    assert.equal(
      await seenFrom("far", `${far.hostIP}:${ports[0].nodePort}`),
      far.podIP,
      "the address of a pod that calls its own node's NodePort",
    );

    // Hairpin traffic must be masqueraded.
    const { podIP, hostIP } = (await cluster.json("get", "pod", "source")).status;
    assert.notEqual(await seenFrom("source", clusterIP), podIP);
    if (cluster.uid === undefined) {
      const address = `${hostIP}:${ports[0].nodePort}`;
      const seen = await eventually(`${address} responds to the host`, async () =>
        (await fetch(`http://${address}/cgi-bin/ip`)).text(),
      );
      assert.equal(seen, hostIP.replace(/\d+$/, "254"), "the address of this host");
    }

    await cluster.fastKubectl(
      "delete",
      "service/source",
      "pod/source",
      "pod/near",
      "pod/far",
      "--now",
    );
  });
}
