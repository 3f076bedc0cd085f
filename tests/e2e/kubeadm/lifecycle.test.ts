// A cluster on blank nodes is an ordinary cluster, until kubeadm takes it apart.
// Requires: root
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX, busyboxRootfs } from "../../support/images.ts";
import { ROOT } from "../../support/run.ts";
import { buildCluster, createShells, init, runOn } from "./blank-nodes.ts";

const cluster = new TestCluster("kubeadm");
const tryFlotilla = runOn(cluster);
const { flotilla, on, kubectl, fail, becomes, status } = createShells(tryFlotilla);

const KEY = "ab".repeat(32);
const canary = join(cluster.home, "mounted/canary");

const CONFIG = `
kind: Cluster
apiVersion: flotilla.dev/v1alpha1
runtime: process
nodes:
- {role: control-plane}
- {role: control-plane}
- role: worker
  extraMounts:
  - {hostPath: ${cluster.home}/mounted, containerPath: /etc/kubernetes/pki/mine, readOnly: true}
  - {hostPath: ${cluster.home}/mounted, containerPath: /mnt/mine}
- {role: worker}
`;

const getLoadBalancer = async () => (await on("cp1", "ip route show default")).split(" ")[2];
const getJoinCommand = async () =>
  (await on("cp1", "kubeadm token create --print-join-command")).trim();
const LIST_MEMBERS =
  "cd /etc/kubernetes/pki/etcd && etcdctl --cacert=ca.crt --cert=server.crt --key=server.key member list";
const countMembers = async () => (await on("cp1", LIST_MEMBERS)).trim().split("\n").length;

describe("a cluster on blank nodes", { concurrency: 1 }, () => {
  before(async () => {
    mkdirSync(join(cluster.home, "mounted"));
    writeFileSync(canary, "mine");
    const { code, stderr } = await tryFlotilla(
      ["up", "--blank", "--config=-", "--allow-host-access"],
      CONFIG,
    );
    assert.equal(code, 0, stderr);
  });
  after(() => cluster.destroy());

  buildCluster(
    tryFlotilla,
    () => flotilla("image", "add", BUSYBOX, "--path", busyboxRootfs(cluster.home)),
    async () =>
      `--control-plane-endpoint ${await getLoadBalancer()} --upload-certs --certificate-key ${KEY}`,
  );

  test("any node can join the control plane, whatever it was created as", async () => {
    for (const node of ["cp2", "worker2"]) {
      await on(node, `${await getJoinCommand()} --control-plane --certificate-key ${KEY}`);
      await becomes(node, "control-plane");
    }
    assert.equal(await countMembers(), 3);
  });

  test("up adds the cluster to the kubeconfig, and leaves its flags to kubeadm", async () => {
    await flotilla("up");
    await cluster.kubectl("wait", "--for=condition=Ready", "nodes", "--all", "--timeout=2m");
    assert.match(await fail("up", "--kubelet-flag=max-pods=9"), /kubeadm writes the nodes' files/);
    assert.match(
      await fail("up", "--workers=1"),
      /worker2 can only be removed after: kubeadm reset/,
    );
  });

  test("an experiment kills the etcd leader, and the timeline has the election", async () => {
    const example = readFileSync(join(ROOT, "examples/chaos/etcd-leader.yaml"), "utf8");
    const file = join(cluster.home, "experiment.yaml");
    writeFileSync(
      file,
      example
        .replaceAll(/(election|firstWrite): \d+s/g, "$1: 1m")
        .replace("  runs: 3", "  runs: 1\n  proxyMode: nftables"),
    );
    assert.match(await flotilla("chaos", "run", file), /PASSED[\s\S]*Proxy mode: nftables/);
    assert.match(await flotilla("timeline"), /leader/);
    assert.match(await flotilla("timeline"), /pod\/default\/web/);
  });

  test("a partition cuts the pod network", async () => {
    const address = await kubectl("get pod web -o jsonpath={.status.podIP}");
    const get = `crictl exec $(crictl ps -q --name client) busybox timeout 3 wget -qO- ${address}`;
    await eventually("the Service responds", () => on("cp1", get));
    await flotilla("chaos", "inject", "partition", "cp1", "worker1", "--for=1m");
    await fail("ssh", "cp1", get);
    await flotilla("chaos", "stop", "--all");
    await eventually("it responds again", () => on("cp1", get));
  });

  test("a snapshot brings a node back after a reset, and so do stop and start", async () => {
    await flotilla("snapshot", "save", "built");
    await on("worker1", "rm -rf /var/lib/etcd && ln -s /mnt/mine /var/lib/etcd");
    await on("worker1", "kubeadm reset --force");
    await becomes("worker1", "blank");
    assert.equal(readFileSync(canary, "utf8"), "mine");

    await flotilla("snapshot", "restore", "built");
    await flotilla("stop");
    await flotilla("start");
    await becomes("worker1", "worker");
    await eventually("the pod runs", () => kubectl("exec web -- echo"));
  });

  test("reset takes a member out of etcd, and a second init doesn't disturb the cluster", async () => {
    await on("worker2", "kubeadm reset --force");
    await becomes("worker2", "blank");
    assert.equal(await countMembers(), 2);

    await on("worker2", "kubeadm init");
    await becomes("worker2", "other-cluster");
    for (let i = 0; i < 6; i++) await cluster.kubectl("get", "pod", "web");
  });

  test("after all nodes are reset, Flotilla follows the next cluster", async () => {
    for (const node of ["worker2", "worker1", "cp2", "cp1"]) {
      await on(node, "kubeadm reset --force");
    }
    await becomes("cp1", "blank");
    assert.match(await fail("snapshot", "save", "nothing"), /no cluster yet/);

    await on("cp1", "kubeadm config print init-defaults >/root/kubeadm.yaml");
    assert.match(
      await fail("ssh", "cp1", "kubeadm init --config /root/kubeadm.yaml --token-ttl 1h"),
      /can not mix/,
    );
    await on(
      "cp1",
      "sed -i 's/ttl: .*/ttl: 0s/' /root/kubeadm.yaml; kubeadm init --config /root/kubeadm.yaml",
    );
    assert.match(await on("cp1", "kubeadm token list"), /<forever>/);
    await on("cp1", "kubeadm reset --force");
    await init(tryFlotilla);

    await flotilla("up");
    assert.equal(await cluster.kubectl("get", "nodes", "-o", "name"), "node/cp1\n");
    await eventually("etcd has a leader", async () =>
      (await status()).components.some(({ name, leader }) => name === "etcd-cp1" && leader),
    );
    assert.match(
      await fail("ssh", "cp2", `${await getJoinCommand()} --control-plane`),
      /doesn't have a stable controlPlaneEndpoint/,
    );
  });
});
