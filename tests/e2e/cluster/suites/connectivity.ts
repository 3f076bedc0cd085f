// Tests egress from pods to the host, and access from the host to the cluster.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { createServer, type IncomingMessage, request } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { joinHostPort } from "@flotilla/base";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";
import { run } from "../../../support/run.ts";

const has = (program: string): boolean =>
  spawnSync("sh", ["-c", `command -v ${program}`]).status === 0;

const POD = (image: string) => `
apiVersion: v1
kind: Pod
metadata: {name: reach, labels: {app: reach}}
spec:
  terminationGracePeriodSeconds: 0
  containers:
  - name: web
    image: ${image}
    command: [sh, -c, "echo from inside > /www/index.html; exec httpd -f -p 8080 -h /www"]
    ports: [{containerPort: 8080, hostPort: 8081}]
---
apiVersion: v1
kind: Service
metadata: {name: reach}
spec: {type: NodePort, selector: {app: reach}, ports: [{port: 80, targetPort: 8080}]}
`;

/**
 * Adds the tests for a cluster.
 * @returns a function that lists where the host's network still mentions the cluster, for the time
 *   after `down`
 */
export function connectivitySuite(cluster: TestCluster, image: string): () => Promise<string[]> {
  const isRoot = cluster.uid === undefined;
  const skip = !isRoot && !has("slirp4netns") && !has("pasta") && "needs slirp4netns or pasta";
  let link = "";

  test("pods reach the host by its name, and its loopback address only without root", {
    skip,
  }, async () => {
    await cluster.apply(POD(image));
    await cluster.fastKubectl("wait", "--for=condition=Ready", "pod/reach", "--timeout=5m");
    const server = createServer((_request, response) => response.end("from the host"));
    await new Promise<void>((resolve) => server.listen(0, resolve));
    const local = createServer((_request, response) => response.end("from its loopback"));
    await once(local.listen(0, "127.0.0.1"), "listening");

    try {
      const address = await eventually("the name resolves", async () => {
        const { stdout } = await cluster.exec("reach", "nslookup", "host.flotilla.internal");
        return /Name:\s+host\.flotilla\.internal\s+Address: (\S+)/.exec(stdout)?.[1];
      });
      const url = `http://${joinHostPort(address, (server.address() as AddressInfo).port)}/`;
      const reply = await eventually("the host responds", () =>
        cluster.fastKubectl("exec", "reach", "--", "wget", "-qO-", url),
      );
      assert.equal(reply, "from the host");

      const localAddress = joinHostPort(address, (local.address() as AddressInfo).port);
      const { stdout, stderr } = await cluster.exec(
        "reach",
        "wget",
        "-qO-",
        `http://${localAddress}/`,
      );
      assert.match(stdout + stderr, isRoot ? /Connection refused/ : /^from its loopback$/);
    } finally {
      server.close();
      local.close();
    }
  });

  test("one host port routes to every Service, also without root", async () => {
    await cluster.apply(POD(image));
    const port = (await cluster.status()).config!.servicesPort;
    const get = async () => {
      // fetch() uses the system resolver for *.localhost, which not every system resolves.
      const host = `reach.${cluster.namespace}.svc.localhost`;
      const [reply] = (await once(request({ port, headers: { host } }).end(), "response")) as [
        IncomingMessage,
      ];
      return Buffer.concat(await reply.toArray()).toString();
    };
    assert.equal(
      await eventually("the Service responds", async () => /^from inside/.exec(await get())?.[0]),
      "from inside",
    );
  });

  test("the host reaches pods, services, node ports and host ports", {
    skip: !isRoot && "the host has no routes into a rootless cluster",
  }, async () => {
    const pod = await cluster.json("get", "pod", "reach");
    const service = await cluster.json("get", "service", "reach");
    const { hostIP, podIP } = pod.status;
    const addresses = [
      joinHostPort(podIP, 8080),
      joinHostPort(service.spec.clusterIP, 80),
      joinHostPort(hostIP, service.spec.ports[0].nodePort),
      joinHostPort(hostIP, 8081),
    ];
    for (const address of addresses) {
      const get = async () =>
        (await fetch(`http://${address}/`, { signal: AbortSignal.timeout(5000) })).text();
      assert.equal(await eventually(`${address} responds`, get), "from inside\n");
    }
    link = /\bdev (\S+)/.exec((await run("ip", ["route", "get", hostIP])).stdout)![1]!;
    assert.match(link, /^flt-/);
  });

  return async () => {
    if (!link) return [];
    const commands = ["ip link", "ip route show table all", "iptables-save", "nft list ruleset"];
    const texts = await Promise.all(commands.map((command) => run("sh", ["-c", command])));
    return commands.filter((_, i) => new RegExp(link.replace("-", "[-_]")).test(texts[i]!.stdout));
  };
}
