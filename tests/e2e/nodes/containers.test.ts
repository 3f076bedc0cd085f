// The node contract for docker-compose.yml, and what Docker's own commands do to a node.
// Requires: docker, image-tools
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { busyboxRootfs } from "../../support/images.ts";
import { ok, run } from "../../support/run.ts";
import {
  areReady,
  compose,
  dir,
  kubectl,
  PROJECT,
  removeCluster,
  STARTUP_TIMEOUT_MS,
  startCluster,
} from "../compose/cluster.ts";
import {
  type ContractCluster,
  connect,
  createCommands,
  nodeContract,
  terminalCommand,
} from "./contract.ts";

const FLOTILLA = `${PROJECT}_flotilla_1`;
const WORKER = `${PROJECT}_worker_1`;
const NETWORK = `${PROJECT}_default`;

const DATABASE = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: database}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 16Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: database}
spec:
  terminationGracePeriodSeconds: 0
  containers: [{name: app, image: "busybox:1", command: [sleep, "8888"], volumeMounts: [{name: data, mountPath: /data}]}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: database}}]
`;

const docker = (...args: string[]) => ok("docker", args);
const contract: ContractCluster = {
  worker: "worker1",
  controlPlane: "cp1",
  flotilla: (args, stdin) =>
    run("docker", ["exec", "-i", FLOTILLA, "flotilla", ...args], { stdin }),
  inTerminal: (args, stdin) =>
    run("docker", ["exec", "-i", FLOTILLA, "script", ...terminalCommand(["flotilla", ...args])], {
      stdin,
    }),
  kubectl: (...args) => kubectl("--request-timeout=0", ...args),
};
const { flotilla, node, component } = createCommands(contract);
const becomes = (name: string, state: string | undefined) =>
  eventually(
    `${name} is ${state ?? "gone"}`,
    async () => (await node(name))?.state === state,
    STARTUP_TIMEOUT_MS,
  );
const isReachable = async () => (await connect(contract, "cp1", "worker1", 10)) === 0;
const inPod = (script: string) =>
  eventually(
    "the pod runs",
    async () => `${await kubectl("exec", "database", "--", "sh", "-c", script)}.`,
  );
const inspectHealth = async (container: string) =>
  (await docker("inspect", "--format={{.State.Health.Status}}", container)).trim();

describe("nodes as containers", { concurrency: 1 }, () => {
  before(() =>
    startCluster({
      FLOTILLA_WORKERS: "1",
      FLOTILLA_WORKER_MEMORY: "1g",
      FLOTILLA_WORKER_CPUS: "1.5",
    }),
  );
  after(removeCluster);

  test("when all containers are healthy, all nodes are Ready", async () => {
    assert.ok(await areReady(4));
  });

  test("mem_limit and cpus are the node's capacity", async () => {
    assert.equal(
      await kubectl(
        "get",
        "node",
        "worker1",
        "--output=jsonpath={.status.capacity.cpu} {.status.capacity.memory}",
      ),
      "1500m 1Gi",
    );
  });

  test("logs, top and exec show the node", async () => {
    assert.match(await compose("logs", "worker"), /"component":"kubelet"/);
    assert.match(await compose("top", "cp1"), /apiserver\.mjs/);
    assert.doesNotMatch(await compose("top", "worker", "flotilla"), /apiserver\.mjs/);
    const script =
      "hostname; ls /etc/kubernetes/manifests; ls /var/lib; systemctl is-active kubelet; cd /etc/kubernetes/pki/etcd; etcdctl --cacert=ca.crt --cert=server.crt --key=server.key endpoint health 2>&1";
    assert.match(
      await compose("exec", "-T", "cp2", "sh", "-c", script),
      /^cp2\netcd\.yaml\n.*\nkubelet\n.*active\n.* is healthy/s,
    );
  });

  nodeContract(contract);

  test("a claim has its size, and loses exactly its unsynced writes in a power failure", async () => {
    await docker("cp", busyboxRootfs(dir), `${FLOTILLA}:/tmp/rootfs`);
    await flotilla("image", "add", "busybox:1", "--path", "/tmp/rootfs", "--env", "PATH=/bin");
    writeFileSync(join(dir, "database.yaml"), DATABASE);
    await kubectl("apply", "-f", join(dir, "database.yaml"));
    assert.match(
      await inPod("dd if=/dev/zero of=/data/big bs=1M count=20 2>&1; rm /data/big"),
      /No space left on device/,
    );

    await inPod("echo kept > /data/before-shutdown");
    for (const command of ["stop", "start"]) await flotilla(command, "worker1");
    await inPod("echo kept | dd of=/data/synced conv=fsync; echo lost > /data/unsynced");
    assert.match(await flotilla("kill", "worker1"), /other than any to claims/);
    await flotilla("start", "worker1", "--timeout", "600");
    assert.equal(await inPod("cat /data/*"), "kept\nkept\n.");
  });

  test("a removed container loses its Node, but finds its claims again when it is recreated", async () => {
    await compose("rm", "--stop", "--force", "worker");
    await becomes("worker1", undefined);
    await compose("up", "-d", "--no-recreate");
    await kubectl("delete", "pod", "database", "--force", "--ignore-not-found", "--wait=false");
    await kubectl("apply", "-f", join(dir, "database.yaml"));
    assert.equal(await inPod("cat /data/synced"), "kept\n.");
    await kubectl("delete", "-f", join(dir, "database.yaml"));
  });

  test("network disconnect partitions a node, which keeps its address and its routes to pods and Services", async () => {
    // The pods' bridge is "linkdown" once the pod of the previous test is gone.
    const routes = async () =>
      (await docker("exec", WORKER, "ip", "route", "show", "root", "10.0.0.0/8")).replace(
        / dev eth\d+| linkdown/g,
        "",
      );
    const before = await eventually(
      "three routes lead to pods",
      async () =>
        (await routes()).match(/proto 213/g)?.length === 3 &&
        /10\.96\./.test(await routes()) &&
        routes(),
    );
    await docker("network", "disconnect", NETWORK, WORKER);
    assert.equal(await isReachable(), false);
    assert.equal((await component("kubelet-worker1"))?.state, "running");
    await eventually("worker1 is not Ready", () => areReady(3), STARTUP_TIMEOUT_MS);
    await docker("network", "connect", NETWORK, WORKER);
    await eventually("worker1 is reachable", isReachable);
    assert.equal(await routes(), before);
    await eventually("worker1 is Ready", () => areReady(4), STARTUP_TIMEOUT_MS);
  });

  test("pause freezes a node, kill powers it off, and stop shuts it down", async () => {
    await compose("pause", "worker");
    await becomes("worker1", "paused");
    await compose("unpause", "worker");
    await becomes("worker1", "running");
    for (const command of ["kill", "stop"]) {
      await compose(command, "worker");
      await becomes("worker1", "dead");
      await compose("start", "worker");
      await becomes("worker1", "running");
      await eventually("worker1 is reachable", isReachable);
    }
    assert.match(await compose("logs", "worker"), /"state":"OFF"/);
  });

  test("nodes keep running while flotillad's container restarts", async () => {
    const before = await component("kubelet-cp1");
    await compose("restart", "flotilla");
    await eventually(
      "it is healthy",
      async () => (await inspectHealth(FLOTILLA)) === "healthy",
      STARTUP_TIMEOUT_MS,
    );
    assert.deepEqual(await component("kubelet-cp1"), before);
    assert.doesNotMatch(await compose("logs", "flotilla"), /Warning: subnets/);
  });

  test("scaling adds and removes nodes, but a stopped container keeps its node", async () => {
    const scale = (count: number) =>
      compose("up", "-d", "--no-recreate", "--scale", `worker=${count}`);
    await scale(3);
    await eventually("six nodes are Ready", () => areReady(6), STARTUP_TIMEOUT_MS);
    await docker("stop", `${PROJECT}_worker_2`);
    await docker("rm", "--force", `${PROJECT}_worker_3`);
    await becomes("worker3", undefined);
    assert.equal((await node("worker2"))?.state, "dead");
    await scale(2);
    await becomes("worker2", "running");
    await scale(1);
    await becomes("worker2", undefined);
    assert.doesNotMatch(await kubectl("get", "nodes"), /worker[23]/);
  });
});
