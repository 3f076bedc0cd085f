// What a cluster must do on a host with cgroup v2, however it was started. It has the nodes cp1 and
// worker1.
import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { observePowerFailure, shell } from "../../support/power-failure.ts";
import { run } from "../../support/run.ts";
import type { VmCluster } from "./cluster.ts";
import { TIMEOUT_MS } from "./vm.ts";

export const IMAGE = "busybox:1";
const MIB = 2 ** 20;

/**
 * Registers the tests of a pod's limits.
 * @param started returns the cluster, once the tests run
 */
export function podLimitTests(started: () => VmCluster): void {
  test("a container sees its limits at the root of its own cgroup namespace", async () => {
    const cluster = started();
    const resources = { limits: { memory: "32Mi", cpu: "500m" }, requests: { cpu: "10m" } };
    const command = [
      "sh",
      "-c",
      "until [ -e /tmp/grow ]; do sleep 1; done; dd if=/dev/zero of=/dev/null bs=150M count=1; sleep 9999",
    ];
    const spec = {
      nodeName: "worker1",
      restartPolicy: "Never",
      containers: [{ name: "app", image: IMAGE, command, resources }],
    };

    await cluster.apply(
      JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "limited" }, spec }),
    );
    await cluster.becomes("pod/limited", ".status.phase", "Running");

    assert.equal(
      await shell(cluster, "limited", "cat /proc/1/cgroup /proc/self/cgroup"),
      "0::/\n0::/",
    );
    const files = await shell(
      cluster,
      "limited",
      "cd /sys/fs/cgroup; cat memory.max memory.swap.max memory.oom.group cpu.max",
    );
    assert.deepEqual(files.split("\n"), [String(32 * MIB), "0", "1", "50000 100000"]);
    assert.doesNotMatch(await cluster.fastKubectl("get", "events"), /LimitsNotEnforced/);
  });

  test("the kubelet reports the container's usage", async () => {
    const metrics = () =>
      started().fastKubectl("get", "--raw", "/api/v1/nodes/worker1/proxy/metrics/cadvisor");
    await eventually("it has read the cgroup", async () =>
      /^container_memory_usage_bytes\{.*pod="limited".*\} [1-9]/m.test(await metrics()),
    );
  });

  test("a container that exceeds its memory limit is OOM-killed with all its processes, although the host has swap", async () => {
    const cluster = started();
    assert.match(await cluster.inVm("cat /proc/swaps"), /vdb/);
    await cluster.exec("limited", "touch", "/tmp/grow");
    await cluster.becomes("pod/limited", ".status.phase", "Failed");
    const { reason, exitCode } = (await cluster.json("get", "pod", "limited")).status
      .containerStatuses[0].state.terminated;
    assert.deepEqual({ reason, exitCode }, { reason: "OOMKilled", exitCode: 137 });
  });
}

/** Registers the test of a worker that has 1 GiB of memory. */
export function nodeLimitTest(started: () => VmCluster): void {
  test("a pod without limits can't use more memory than its node has", async () => {
    const cluster = started();
    assert.equal((await cluster.json("get", "node", "worker1")).status.capacity.memory, "1Gi");
    const command = ["dd", "if=/dev/zero", "of=/dev/null", "bs=1200M", "count=1"];
    const spec = {
      nodeName: "worker1",
      restartPolicy: "Never",
      containers: [{ name: "app", image: IMAGE, command }],
    };
    await cluster.apply(
      JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name: "too-big" }, spec }),
    );
    const ended = async () => {
      const { status } = await cluster.json("get", "pod", "too-big");
      return ["Failed", "Succeeded"].includes(status.phase) && JSON.stringify(status);
    };
    // The kubelet may have been faster than the kernel.
    assert.match(await eventually("the pod has ended", ended, TIMEOUT_MS), /OOMKilled|Evicted/);
  });
}

/**
 * Registers the tests of a partition and of a power failure.
 * @param hasDisks whether unsynced writes can be lost
 */
export function faultTests(started: () => VmCluster, { hasDisks }: { hasDisks: boolean }): void {
  test("no packet crosses a partition, until it is healed", async () => {
    const cluster = started();
    const address = await cluster.fastKubectl(
      "get",
      "node",
      "worker1",
      "-o",
      "jsonpath={.status.addresses[0].address}",
    );
    // curl exits with 28 if nothing answers.
    const reach = async (timeoutSeconds: number) => {
      const curl = `curl --insecure --silent --max-time ${timeoutSeconds} https://${address}:10250`;
      return (await run(...cluster.command(["ssh", "cp1", curl]), { timeoutMs: TIMEOUT_MS })).code;
    };
    await cluster.flotilla(["chaos", "inject", "partition", "worker1", "cp1", "--for", "30m"]);
    assert.equal(await reach(2), 28);
    assert.match(await cluster.flotilla(["chaos", "ls"]), /[1-9]\d* packets? lost/);
    await cluster.flotilla(["chaos", "stop", "--all"]);
    assert.equal(await reach(60), 0);
  });

  test(`in a power failure, peers hear nothing, and synced writes survive${hasDisks ? ", but no others" : ""}`, async () => {
    const cluster = started();
    const checks = await observePowerFailure(cluster, IMAGE, "worker1", "cp1");
    await shell(cluster, "server", "dd if=/dev/zero of=/data/unsynced bs=1M count=5");
    const report = await cluster.flotilla(["kill", "worker1"]);
    assert.equal(/unsynced writes were not lost/.test(report), !hasDisks, report);
    await checks.expectSilence();
    await cluster.flotilla(["start", "worker1"]);
    await eventually(
      "the server runs again",
      async () => (await cluster.exec("server", "sh", "-c", ":")).code === 0,
      TIMEOUT_MS,
      5000,
    );
    await checks.expectSyncedData();
    const size = Number(await shell(cluster, "server", "cat /data/unsynced | wc -c"));
    assert.equal(size < 5 * MIB, hasDisks, `the unsynced file has ${size} bytes`);
  });
}
