// Nodes with their own CPU, memory and disk, and what a power failure does to them. Needs loop
// devices and cgroups.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { chmodSync, readdirSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { clusterLayout } from "@flotilla/cluster-spec";
import { readUsage } from "@flotilla/linux/cgroups.ts";
import { ownMountPoints } from "@flotilla/process/mount-table.ts";
import { joinDaemons, NodeDisk, unmountAll } from "@flotilla/supervisor";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { createClaim, observePowerFailure, pinnedPod, shell } from "../../support/power-failure.ts";
import { ok } from "../../support/run.ts";

const IMAGE = "busybox:1";
const MIB = 2 ** 20;

const config = (memory: string) => `
kind: Cluster
apiVersion: flotilla.dev/v1alpha1
runtime: process
flags:
  kubelet: {max-container-restart-period: 1s, eviction-pressure-transition-period: 1s, sync-frequency: 2s}
nodes:
- {role: control-plane}
- {role: worker, resources: {cpu: 900m, memory: ${memory}, disk: 512Mi}}
- {role: worker}
`;

describe("nodes with their own resources", {
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  const cluster = new TestCluster("power");
  const state = join(cluster.stateDir, cluster.name);
  const getDisk = (node: string) =>
    new NodeDisk(join(state, "disks", `${node}.img`), join(state, "nodes", node), silentLogger);
  const run = (name: string, node: string, script: string, claim?: string) =>
    pinnedPod(cluster, { name, node, image: IMAGE, script, claim });
  const condition = async (node: string, type: string) =>
    (await cluster.json("get", "node", node)).status.conditions.find(
      (each: { type: string }) => each.type === type,
    ).status;
  const readStats = async (node: string) =>
    JSON.parse(await cluster.kubectl("get", "--raw", `/api/v1/nodes/${node}/proxy/stats/summary`))
      .node;

  before(async () => {
    await cluster.useSparseDisk(6 * 2 ** 30);
    await cluster.flotilla(["up", "--config", "-"], { stdin: config("512Mi") });
    const rootfs = busyboxRootfs(cluster.home);
    chmodSync(rootfs, 0o755);
    await cluster.flotilla(["image", "add", IMAGE, "--path", rootfs, "--env", "PATH=/bin"]);
    await cluster.fastKubectl("wait", "--for=create", "serviceaccount/default", "--timeout=5m");
  });
  after(() => cluster.destroy());

  test("a new cluster survives a power failure of all nodes, with every acknowledged write", async () => {
    await cluster.fastKubectl("create", "configmap", "acknowledged");
    for (const node of ["cp1", "worker1", "worker2"]) {
      assert.doesNotMatch(await cluster.flotilla(["kill", node]), /not lost/);
    }
    await cluster.flotilla(["start"]);
    await cluster.fastKubectl("get", "configmap", "acknowledged");
  });

  test("in a power failure, peers hear nothing and unsynced writes are lost", async () => {
    const checks = await observePowerFailure(cluster, IMAGE, "worker1", "worker2");
    await shell(cluster, "server", "dd if=/dev/urandom of=/data/unsynced bs=1M count=5");
    await cluster.flotilla(["kill", "worker1"]);
    await checks.expectSilence();
    await cluster.flotilla(["start", "worker1"]);
    await checks.expectSyncedData();
    assert.ok(Number(await shell(cluster, "server", "cat /data/unsynced | wc -c")) < 5 * MIB);
    await checks.expectSilence();
  });

  test("a clean shutdown loses nothing, even if the power fails afterwards", async () => {
    await shell(cluster, "server", "echo kept > /data/unsynced");
    for (const command of ["stop", "start", "kill", "start"]) {
      await cluster.flotilla([command, "worker1"]);
    }
    assert.equal(await shell(cluster, "server", "cat /data/unsynced"), "kept");
    await cluster.fastKubectl("delete", "pod", "server", "client");
  });

  test("a claim has its size, and can be expanded", async () => {
    const fill = () =>
      shell(cluster, "writer", "dd if=/dev/zero of=/data/big bs=1M count=150 2>&1; rm /data/big");
    await createClaim(cluster, "small", "100Mi");
    await run("writer", "worker2", "sleep 9999", "small");
    assert.equal(await shell(cluster, "writer", "ls -A /data"), "");
    await shell(cluster, "writer", "echo kept > /data/file");
    assert.match(await fill(), /No space left on device/);

    await cluster.kubectl(
      "patch",
      "pvc",
      "small",
      "-p",
      JSON.stringify({ spec: { resources: { requests: { storage: "200Mi" } } } }),
    );
    // Without CAP_SYS_RESOURCE, the volume only grows when it is mounted again.
    const events = () =>
      cluster.kubectl("get", "events", "--field-selector=involvedObject.name=writer");
    await eventually("the kubelet has tried to expand it", async () =>
      /FileSystemResizeSuccessful|CAP_SYS_RESOURCE/.test(await events()),
    );
    if (/CAP_SYS_RESOURCE/.test(await events())) {
      await cluster.fastKubectl("delete", "pod", "writer");
      await eventually(
        "the volume is unmounted",
        () =>
          !ownMountPoints().some(
            (point) => /worker2.*~local-path/.test(point) && point.startsWith(state),
          ),
      );
      await run("writer", "worker2", "sleep 9999", "small");
    }
    await cluster.becomes("pvc/small", ".status.capacity.storage", "200Mi");
    assert.match(await fill(), /150\+0 records out/);
    assert.equal(await shell(cluster, "writer", "cat /data/file"), "kept");
  });

  test("a node's capacity is its size, and a CPU limit may exceed it", async () => {
    const { capacity } = (await cluster.json("get", "node", "worker1")).status;
    assert.deepEqual([capacity.cpu, capacity.memory], ["900m", "512Mi"]);
    assert.ok(Number.parseInt(capacity["ephemeral-storage"], 10) <= 512 * 1024);
    const resources = { requests: { cpu: "10m" }, limits: { cpu: "4" } };
    const spec = {
      nodeName: "worker1",
      restartPolicy: "Never",
      containers: [{ name: "a", image: IMAGE, command: ["true"], resources }],
    };
    await cluster.apply(
      JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "generous" }, spec }),
    );
    await cluster.becomes("pod/generous", ".status.phase", "Succeeded");
  });

  test("a node's busy daemons don't starve a pod without a CPU request", async (t) => {
    const cgroup = `${clusterLayout(state).cgroup}/workers/node-worker2`;
    const readCpuTime = () => {
      const daemonsNs = readUsage(`${cgroup}/daemons`)!.cpuNs;
      return { daemonsNs, podsNs: readUsage(cgroup)!.cpuNs - daemonsNs };
    };

    // Both compete for the first CPU.
    const spin = "exec busybox taskset 1 sh -c 'while :; do :; done'";
    await run("best-effort", "worker2", spin);
    t.after(() => cluster.fastKubectl("delete", "pod", "best-effort"));
    const daemon = spawn("sh", ["-c", spin]);
    t.after(() => daemon.kill());
    joinDaemons(cgroup, daemon.pid!);
    assert.match(readFileSync(`/proc/${daemon.pid}/cgroup`, "utf8"), /node-worker2\/daemons$/m);

    const start = readCpuTime();
    await eventually(
      "the daemons have used two seconds",
      () => readCpuTime().daemonsNs - start.daemonsNs > 2e9,
    );
    const end = readCpuTime();

    const ratio = (end.podsNs - start.podsNs) / (end.daemonsNs - start.daemonsNs);
    assert.ok(ratio > 0.5, `the pods got ${ratio} times the daemons' CPU time`);
  });

  test("memory that is used on another node doesn't count", async () => {
    await run("hog", "worker2", "dd if=/dev/zero bs=600M count=1 | sleep 9999");
    await eventually(
      "worker2 uses it",
      async () => (await readStats("worker2")).memory.workingSetBytes > 600 * MIB,
    );
    const { memory } = await readStats("worker1");
    assert.equal(memory.availableBytes + memory.workingSetBytes, 512 * MIB);
    assert.equal(await condition("worker1", "MemoryPressure"), "False");
    await cluster.fastKubectl("delete", "pod", "hog");
  });

  test("a pod without limits is OOM-killed when it outgrows its node", async () => {
    const command = ["dd", "if=/dev/zero", "of=/dev/null", "bs=600M", "count=1"];
    const spec = {
      nodeName: "worker1",
      restartPolicy: "Never",
      containers: [{ name: "a", image: IMAGE, command }],
    };
    await cluster.apply(
      JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "too-big" }, spec }),
    );
    await cluster.becomes("pod/too-big", ".status.phase", "Failed");
    // The kubelet may have been faster than the kernel.
    assert.match(
      JSON.stringify((await cluster.json("get", "pod", "too-big")).status),
      /OOMKilled|Evicted/,
    );
  });

  test("memory pressure and a full disk evict pods of that node only", async () => {
    const evicts = async (name: string, script: string, resource: string) => {
      await eventually(
        "worker1 has no pressure",
        async () => !(await cluster.json("get", "node", "worker1")).spec.taints?.length,
      );
      await run(name, "worker1", `sleep 2; ${script}; sleep 9999`);
      await cluster.becomes(`pod/${name}`, ".status.reason", "Evicted");
      assert.match(
        (await cluster.json("get", "pod", name)).status.message,
        new RegExp(`low on resource: ${resource}`),
      );
      await cluster.fastKubectl("delete", "pod", name);
    };
    const spareMib = Math.floor((await readStats("worker1")).memory.availableBytes / MIB) - 50;
    await evicts("memory", `dd if=/dev/zero bs=${spareMib}M count=1 | sleep 9999`, "memory");
    const freeMib = Math.floor((await readStats("worker1")).fs.availableBytes / MIB) - 20;
    await evicts("disk", `dd if=/dev/zero of=/tmp/big bs=1M count=${freeMib}`, "ephemeral-storage");
    assert.deepEqual(
      [await condition("worker2", "MemoryPressure"), await condition("worker2", "DiskPressure")],
      ["False", "False"],
    );
  });

  test("up changes a node's memory", async () => {
    await cluster.flotilla(["up", "--config", "-"], { stdin: config("1Gi") });
    await cluster.becomes("node/worker1", ".status.capacity.memory", "1Gi");
  });

  test("after the host's disk was suddenly full, the nodes recover with all synced writes", async () => {
    await shell(cluster, "writer", "echo synced | dd of=/data/file conv=fsync");
    // Otherwise the space of the files that earlier tests have deleted would reach the host later,
    // and make room again.
    for (const node of ["cp1", "worker1", "worker2"]) {
      await getDisk(node).sync();
      await ok("fstrim", [join(state, "nodes", node)]);
    }

    const ballast = join(cluster.stateDir, "ballast");
    const { bavail, bsize } = statfsSync(cluster.stateDir);
    // A running flotillad would limit the disks before they fail.
    const flotillad = Number(
      await ok("pgrep", ["-of", `^[^ ]*node [^ ]*flotillad.mjs --state-dir=${state}`]),
    );
    process.kill(flotillad, "SIGSTOP");

    try {
      await ok("fallocate", ["--length", String(bavail * bsize - 20 * MIB), ballast]);
      assert.notEqual(
        (
          await cluster.exec(
            "writer",
            "dd",
            "if=/dev/zero",
            "of=/data/big",
            "bs=1M",
            "count=100",
            "conv=fsync",
          )
        ).code,
        0,
      );
      await eventually("worker2's disk has failed", () => getDisk("worker2").state === "failed");
    } finally {
      rmSync(ballast, { force: true });
      process.kill(flotillad, "SIGCONT");
    }

    await shell(cluster, "writer", "rm -f /data/big; echo a | dd of=/data/other conv=fsync");
    assert.equal(await shell(cluster, "writer", "cat /data/file"), "synced");
    await cluster.fastKubectl("get", "configmap", "acknowledged");
  });

  test("start mounts the disks after a reboot of the host", async () => {
    await shell(cluster, "writer", "echo again > /data/file");
    await cluster.flotilla(["stop"]);
    await unmountAll(state, silentLogger);
    assert.deepEqual(readdirSync(join(state, "nodes/cp1")), []);
    await cluster.flotilla(["start"]);
    assert.equal(await shell(cluster, "writer", "cat /data/file"), "again");
  });

  test("a node has no more free space than the host, and a worker that fills it doesn't stop etcd", async () => {
    const ballast = join(cluster.stateDir, "ballast");
    const file = join(state, "nodes/worker1/big");
    const available = async (node: string) => (await readStats(node)).fs.availableBytes;
    const { bavail, bsize } = statfsSync(cluster.stateDir);
    await ok("fallocate", ["--length", String(bavail * bsize - 400 * MIB), ballast]);
    try {
      await eventually(
        "worker2 reports what the host has left",
        async () => (await available("worker2")) < 400 * MIB,
      );
      await assert.rejects(
        ok("dd", ["if=/dev/zero", `of=${file}`, "bs=1M", "count=450"]),
        /No space left on device/,
      );
      await getDisk("worker1").sync();
      await eventually(
        "worker2 has disk pressure",
        async () => (await condition("worker2", "DiskPressure")) === "True",
      );
      await cluster.fastKubectl("create", "configmap", "host-is-full");
      for (const node of ["cp1", "worker1", "worker2"]) {
        assert.equal(getDisk(node).state, "mounted");
      }
    } finally {
      for (const path of [ballast, file]) rmSync(path, { force: true });
    }

    await eventually(
      "worker2 has room again",
      async () => (await condition("worker2", "DiskPressure")) === "False",
    );
    await cluster.fastKubectl("delete", "pod", "writer");
    await run("reader", "worker2", "sleep 9999", "small");
    assert.equal(
      await shell(
        cluster,
        "reader",
        "echo a | dd of=/data/other conv=fsync 2>/dev/null && cat /data/file",
      ),
      "again",
    );
  });

  test("down leaves no mount or loop device behind, even if disks have failed or were deleted", async () => {
    const list = async () =>
      (await ok("losetup", ["--raw", "--output=MAJ:MIN,BACK-MAJ:MIN,BACK-FILE"]))
        .split("\n")
        .map((line) => line.replaceAll("\\x20", "").split(" "));
    const disks = (await list()).filter(([, , file]) => file?.includes(state)).map(([id]) => id);
    // A claim's file is on a node's disk, and has a path of the node.
    const ours = async () =>
      (await list()).filter(([, on, file]) => file?.includes(state) || disks.includes(on));

    assert.equal((await ours()).length, 4, "three nodes and one claim");
    getDisk("worker2").cutPower();
    rmSync(join(state, "disks/worker1.img"));
    await cluster.flotilla(["down"]);
    assert.deepEqual(
      ownMountPoints().filter((point) => point.startsWith(state)),
      [],
    );
    await eventually("the loop devices are free", async () => (await ours()).length === 0);
  });
});
