import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Agent } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { loadKubeconfig } from "@flotilla/client";
import { until } from "@flotilla/testing";
import type { TestCluster } from "../../support/cluster.ts";
import { addBusybox } from "../../support/single-node.ts";
import { repeat, send, watch } from "./clients.ts";
import { type Observation, summarize } from "./compare.ts";
import type { Scenario, Stage } from "./scenarios.ts";

const BEFORE_MS = 1000;
const AFTER_MS = 5000;
const NODE_PORT = 30080;
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const LEASE_HOLDERS = ["kube-scheduler", "kube-controller-manager"];

/** Starts three control plane nodes and a worker, with a web server that exits on SIGTERM. */
export async function setUp(cluster: TestCluster, flags: string[]): Promise<void> {
  // Otherwise, each scenario would wait longer for its components than the one before.
  const backoff = "--kubelet-flag=max-container-restart-period=1s";
  await cluster.flotilla(["up", "--runtime=process", "--workers=1", backoff, ...flags]);

  await cluster.apply(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: ${await addBusybox(cluster)}
          command: [sh, -c, "trap exit TERM; echo >/www/index.html; httpd -f -p 80 -h /www & wait"]
          readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, nodePort: ${NODE_PORT}}]}
`);
}

/**
 * Runs a scenario once. The API's clients ask the servers in turn, because Kubernetes has no load
 * balancer of its own to compare.
 */
export async function observe(cluster: TestCluster, scenario: Scenario): Promise<Observation> {
  const { nodes } = await cluster.status();
  const { ca, cert, key } = loadKubeconfig(cluster.kubeconfig, (path) =>
    readFileSync(path, "utf8"),
  ).tls;
  const agent = new Agent({ ca, cert, key, keepAlive: true });
  const servers = nodes.flatMap(({ role, address }) =>
    role === "worker" ? [] : `https://${address}:6443`,
  );
  const worker = nodes.find(({ role }) => role === "worker")?.address;

  const getUrl = (i: number) => servers[i % servers.length] + CONFIG_MAPS;
  const body = { metadata: { generateName: "write-" } };
  const clients = {
    write: (i: number) => send(getUrl(i), { agent, method: "POST", body }),
    read: (i: number) => send(`${getUrl(i)}/kube-root-ca.crt`, { agent }),
    service: () => send(`http://${worker}:${NODE_PORT}/`, { agent: false }),
  };

  const stop = new AbortController();
  try {
    const stage = await until(async () => {
      for (const request of Object.values(clients))
        for (const i of servers.keys()) assert.equal((await request(i)).error, undefined);
      return findStage(cluster);
    });

    const watches = servers.map((server) =>
      watch(`${server}/api/v1/namespaces?watch=1`, { agent }, stop.signal),
    );
    const loads = Object.entries(clients).map(async ([name, request]) => [
      name,
      await repeat(request, stop.signal),
    ]);
    await sleep(BEFORE_MS);
    await scenario(stage);
    await sleep(AFTER_MS);
    stop.abort();

    const { figures, errors } = summarize(Object.fromEntries(await Promise.all(loads)));
    figures["closed watches"] = (await Promise.all(watches)).filter(Boolean).length;
    return { figures, errors };
  } finally {
    stop.abort();
    agent.destroy();
  }
}

/** @throws AssertionError unless the cluster is healthy */
async function findStage(cluster: TestCluster): Promise<Stage> {
  const { components } = await cluster.status();
  assert.deepEqual(
    components.filter(({ state }) => state !== "running"),
    [],
  );

  const findLeader = (name: string) =>
    components.find(({ component, leader }) => component === name && leader)?.node ??
    assert.fail(`no ${name} leads`);
  for (const name of LEASE_HOLDERS) {
    const { renewTime } = (await cluster.json("get", "lease", name, "-n", "kube-system")).spec;
    assert.ok(Date.now() - Date.parse(renewTime) < 3000, `the lease of ${name} is stale`);
  }

  const followers = components.flatMap(({ component, leader, node }) =>
    component === "etcd" && !leader ? node : [],
  );
  return {
    cluster,
    leader: findLeader("etcd"),
    followers,
    manager: findLeader("kube-controller-manager"),
  };
}
