import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once, setMaxListeners } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { loadKubeconfig } from "@flotilla/client";
import type { Component } from "@flotilla/rpc/control";
import { until } from "@flotilla/testing";
import type { TestCluster } from "../../support/cluster.ts";
import { DNS_PORT, deploy, installApplication } from "./application.ts";
import {
  type Client,
  open,
  ping,
  repeat,
  resolve,
  SERVICE_TIMEOUT_MS,
  send,
  watch,
} from "./clients.ts";
import { type Observation, round, summarize } from "./compare.ts";
import {
  API_SERVER_ENDPOINTS,
  describeLease,
  type Subject,
  trackStates,
  WORKLOAD_SUBJECTS,
} from "./milestones.ts";
import { type ClientName, LEASE_HOLDERS, type Scenario, type Stage } from "./scenarios.ts";

const BEFORE_MS = 1000;
/** kube-proxy's minimum sync period, so that it knows both replicas. */
const SETTLE_MS = 1000;
/** Each client with long-lived connections has this many, so that both replicas get some. */
const CONNECTION_COUNT = 10;
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

/** Starts three control plane nodes and two workers, with these flags of `flotilla up`. */
export type Build = (cluster: TestCluster, flags: string[]) => Promise<unknown>;

const upTestbed: Build = (cluster, flags) =>
  cluster.flotilla(["up", "--runtime=process", "--workers=2", ...flags]);

export async function setUp(
  cluster: TestCluster,
  flags: string[],
  build = upTestbed,
): Promise<void> {
  await build(cluster, flags);
  cluster.prioritize();
  await installApplication(cluster);
}

/** Waits until the cluster is healthy, and runs a scenario once. */
export async function observe(cluster: TestCluster, scenario: Scenario): Promise<Observation> {
  const stage = await prepareStage(cluster, scenario);
  const connections = await connect(stage);
  let observation: Observation;
  try {
    await until(async () => {
      for (const name of scenario.clients.filter((each) => each !== "aggregated")) {
        for (let i = 0; i < CONNECTION_COUNT; i++) {
          assert.equal(await connections.clients[name](i), undefined, name);
        }
      }
    });
    await scenario.prepare?.(stage);
    observation = await record(stage, scenario, connections);
  } finally {
    connections.close();
  }

  await until(() => scenario.cleanUp?.(stage));
  return observation;
}

async function prepareStage(cluster: TestCluster, scenario: Scenario): Promise<Stage> {
  await until(() => cluster.fastKubectl("delete", "deploy,service", "web", "--ignore-not-found"));
  const components = await until(() => checkHealth(cluster));

  const findLeader = (name: string) =>
    components.find(({ component, leader }) => component === name && leader)?.node;
  const nodes = components.flatMap(({ component, node }) => (component === "etcd" ? node : []));
  const target =
    scenario.leader && scenario.leader !== "etcd"
      ? findLeader(scenario.leader)
      : nodes.find((node) => !LEASE_HOLDERS.map(findLeader).includes(node));
  assert.ok(target);

  const others = nodes.filter((node) => node !== target);
  const candidates = scenario.leader === "etcd" ? [target] : others;
  await until(() => moveEtcdLeader(cluster, candidates));
  if (!scenario.application) return { cluster, target, others };

  const nodePort = await deploy(cluster, scenario.application);
  await sleep(SETTLE_MS);
  const { items } = await cluster.json("get", "pods", "--field-selector=spec.nodeName=worker2");
  return { cluster, target, others, pod: items[0].metadata.name, nodePort };
}

/** @throws AssertionError until the cluster has recovered from the previous run */
async function checkHealth(cluster: TestCluster): Promise<Component[]> {
  const { nodes, components } = await cluster.status();
  for (const { name, state } of [...nodes, ...components]) assert.equal(state, "running", name);

  for (const name of LEASE_HOLDERS) {
    const { spec } = await cluster.json("get", "lease", name, "-n", "kube-system");
    const leader = components.find(({ component, leader }) => component === name && leader);
    assert.ok(Date.now() - Date.parse(spec.renewTime) < 2500, `the lease of ${name} is stale`);
    assert.ok(spec.holderIdentity.startsWith(leader?.node), `${name} has a new leader`);
  }

  const { subsets } = await cluster.json("get", "endpoints", "kubernetes");
  assert.equal(subsets[0].addresses.length, 3, "endpoints of the API");
  assert.deepEqual((await cluster.json("get", "pods")).items, []);
  const taints = await cluster.fastKubectl("get", "nodes", "-o=jsonpath={..taints[*].key}");
  assert.doesNotMatch(taints, /node\.kubernetes\.io/);
  return components;
}

/** Resolves to true if one of these nodes leads already. */
async function moveEtcdLeader(cluster: TestCluster, nodes: string[]): Promise<boolean> {
  if (nodes.includes((await cluster.waitForLeader("etcd")).node)) return true;

  const { stdout } = await cluster.etcdctl(["member", "list"]);
  const id = new RegExp(`^(\\w+), started, ${nodes[0]},`, "m").exec(stdout)?.[1];
  await cluster.etcdctl(["move-leader", id ?? assert.fail(stdout)]);
  return false;
}

type Connections = Awaited<ReturnType<typeof connect>>;

async function connect({ cluster, target, others, nodePort }: Stage) {
  const { nodes, server } = await cluster.status();
  const findAddress = (node: string) => nodes.find(({ name }) => name === node)?.address;
  const servers = [target, ...others].map((node) => `https://${findAddress(node)}:6443`);
  const entry = findAddress("worker1");

  const { ca, cert, key } = loadKubeconfig(cluster.superAdminKubeconfig, (path) =>
    readFileSync(path, "utf8"),
  ).tls;
  const agent = new https.Agent({ ca, cert, key, keepAlive: true });
  const length = CONNECTION_COUNT;
  const pools = Array.from({ length }, () => new http.Agent({ keepAlive: true }));
  // A refusal may arrive when no ping is waiting for it.
  const sockets = Array.from({ length }, () => createSocket("udp4").on("error", () => {}));
  if (nodePort) {
    for (const socket of sockets) socket.connect(nodePort, entry);
    await Promise.all(sockets.map((socket) => once(socket, "connect")));
  }

  const pick = <T>(items: T[], index: number) => items[index % items.length] as T;
  const body = { metadata: { generateName: "write-" } };
  const configMap = `${CONFIG_MAPS}/kube-root-ca.crt`;
  const get = (pool: http.Agent | false) =>
    send(`http://${entry}:${nodePort}/`, { agent: pool, timeoutMs: SERVICE_TIMEOUT_MS });

  // Most clients of the API ask its servers in turn, so that no load balancer hides their errors.
  const clients: Record<ClientName, Client> = {
    write: (i) => send(pick(servers, i) + CONFIG_MAPS, { agent, method: "POST", body }),
    read: (i) => send(pick(servers, i) + configMap, { agent }),
    aggregated: (i) => send(`${pick(servers, i)}/apis/example.com/v1`, { agent }),
    readyz: () => send(`${servers[0]}/readyz`, { agent }),
    "load-balancer": () => send(server + configMap, { agent: false, ca, cert, key }),
    service: () => get(false),
    "keep-alive": (i) => get(pick(pools, i)),
    udp: (i) => ping(pick(sockets, i), i),
    dns: () => resolve(`${entry}:${DNS_PORT}`, "empty.default.svc.cluster.local"),
  };

  function close(): void {
    for (const each of [agent, ...pools]) each.destroy();
    for (const socket of sockets) socket.close();
  }

  return { clients, agent, targetUrl: pick(servers, 0), witnessUrl: pick(servers, 1), close };
}

async function record(
  stage: Stage,
  scenario: Scenario,
  connections: Connections,
): Promise<Observation> {
  // If one leader is the target, the other is on that node in some runs only.
  const leaders = LEASE_HOLDERS.filter(
    (name) => !scenario.leader || scenario.leader === "etcd" || scenario.leader === name,
  );
  const subjects = {
    "kubernetes Service": API_SERVER_ENDPOINTS,
    ...Object.fromEntries(leaders.map((name) => [name, describeLease(name)])),
    ...(scenario.application && WORKLOAD_SUBJECTS),
  };

  const stop = new AbortController();
  setMaxListeners(0, stop.signal);
  const before = (await stage.cluster.status()).components;
  const sightings = await watchSubjects(subjects, connections, stop.signal);
  const loads = scenario.clients.map(async (name) => [
    name,
    await repeat(connections.clients[name], stop.signal),
  ]);

  await sleep(BEFORE_MS);
  const startMs = performance.now();
  await scenario.run(stage).finally(() => stop.abort());

  const after = (await stage.cluster.status()).components;
  const exits = ["etcd", "kube-apiserver", ...leaders].filter((name) =>
    before.some(
      ({ component, pid }) => component === name && !after.some((now) => now.pid === pid),
    ),
  );

  const milestones: Observation["milestones"] = {};
  for (const { name, atMs } of sightings.sort((a, b) => a.revision - b.revision)) {
    if (atMs >= startMs) milestones[name] ??= round((atMs - startMs) / 1000);
  }

  const { figures, errors } = summarize(Object.fromEntries(await Promise.all(loads)));
  return { figures, errors: [...errors, ...exits.map((name) => `${name}: exits`)], milestones };
}

/**
 * Watches the subjects on a healthy API server, and an idle collection on the target's. Resolves to
 * a list that grows until `signal` aborts.
 */
async function watchSubjects(
  subjects: Record<string, Subject>,
  { agent, targetUrl, witnessUrl }: Connections,
  signal: AbortSignal,
) {
  const sightings: { name: string; atMs: number; revision: number }[] = [];
  const see = (name: string, revision = Number.MAX_SAFE_INTEGER) => {
    if (!signal.aborted) sightings.push({ name, revision, atMs: performance.now() });
  };

  for (const [name, subject] of Object.entries(subjects)) {
    const url = `${witnessUrl}${subject.path}?fieldSelector=${subject.fieldSelector ?? ""}`;
    const { items, metadata }: any = await json(await open(url, { agent }));
    const enter = trackStates(subject, items);
    const watchUrl = `${url}&watch=1&resourceVersion=${metadata.resourceVersion}`;
    void watch(watchUrl, { agent, signal }, (event) => {
      const revision = Number(event.object.metadata.resourceVersion);
      for (const state of enter(event)) see(`${name}: ${state}`, revision);
    }).then((end) => see(`watch on another server: ${end}`));
  }

  void watch(`${targetUrl}/api/v1/namespaces?watch=1`, { agent, signal }, ({ type, object }) => {
    if (type === "ERROR") see(`watch: ${object.code} ${object.reason}`);
  }).then((end) => see(`watch: ${end}`));
  return sightings;
}
