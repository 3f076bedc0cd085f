// The cluster of `npm test`. It runs as the current user, with or without root, and without Docker.
import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import type { Pod } from "@flotilla/api";
import { eventually, until } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { isAlive } from "../../support/run.ts";
import { addBusybox } from "../../support/single-node.ts";

const SERVER = "trap exit TERM; echo hello >/www/index.html; httpd -f -p 8080 -h /www & wait";
const EXPERIMENT = `
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: web-killed}
spec:
  proxyMode: nftables
  steadyState:
    - {name: web, ready: {kind: Deployment, namespace: default, name: web}}
  expect: {recovery: 5m}
  faults:
    entry: kill
    templates:
      - name: kill
        templateType: PodChaos
        podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {app: web}}}
`;

const cluster = new TestCluster("e2e-basics");
const listPods = () => cluster.kubectl("get", "pods", "-o", "name");

before(async () => {
  await cluster.flotilla(["up", "--runtime=process", "--control-planes=3", "--workers=1"]);
  const image = await addBusybox(cluster);
  await cluster.kubectl("create", "deploy", "web", `--image=${image}`, "--", "sh", "-c", SERVER);
  await cluster.kubectl("rollout", "status", "deploy/web", "--timeout=5m");
});
after(() => cluster.destroy());

test("a pod reaches a Service by its name", async () => {
  await cluster.kubectl("expose", "deploy/web", "--port=80", "--target-port=8080");
  const get = ["busybox", "timeout", "10", "wget", "-qO-", "http://web"];
  assert.equal(await until(() => cluster.kubectl("exec", "deploy/web", "--", ...get)), "hello\n");
});

test("an experiment kills a pod in nftables mode, and passes once it is replaced", async () => {
  const file = join(cluster.home, "experiment.yaml");
  writeFileSync(file, EXPERIMENT);
  const pods = await listPods();
  const listProxies = async (): Promise<Pod[]> =>
    (await cluster.json("get", "pods", "-n", "kube-system", "-l", "k8s-app=kube-proxy")).items;
  const oldProxies = (await listProxies()).map(({ metadata }) => metadata.uid);

  assert.match(await cluster.flotilla(["chaos", "run", file]), /^PASSED.*Proxy mode: nftables/ms);
  assert.notEqual(await listPods(), pods);

  const proxies = await listProxies();
  assert.equal(proxies.filter(({ metadata }) => !oldProxies.includes(metadata.uid)).length, 4);
  assert.doesNotMatch(JSON.stringify(proxies), /nftables/);
});

test("after etcd's leader is killed, the Deployment still exists and can be scaled", async () => {
  const { name, pid } = await cluster.waitForLeader("etcd");
  await cluster.flotilla(["kill", name]);
  await eventually("a new leader", async () => (await cluster.waitForLeader("etcd")).pid !== pid);

  await until(() => cluster.kubectl("scale", "deploy/web", "--replicas=2"));
  await until(async () => (await cluster.json("get", "deploy/web")).status.readyReplicas === 2);
});

test("down leaves no process and no state", async () => {
  const pids = (await cluster.status()).components.map(({ pid }) => pid).filter((pid) => pid > 0);
  await cluster.keepLogs();
  await cluster.flotilla(["down"]);

  assert.deepEqual(pids.filter(isAlive), []);
  assert.equal(existsSync(join(cluster.stateDir, cluster.name)), false);
});
