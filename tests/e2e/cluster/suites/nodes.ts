import assert from "node:assert/strict";
import { test } from "node:test";
import type { StatusReply } from "@flotilla/rpc/control";
import { eventually, until } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

/** Tests that there are six nodes, and that the control plane components appear as pods. */
export function nodesSuite(cluster: TestCluster, runtime: "docker" | "process"): void {
  test("six nodes are Ready, with roles, versions, addresses and runtime", async () => {
    // With --failover fast, nodes are briefly NotReady when the host is overloaded.
    await cluster.fastKubectl("wait", "--for=condition=Ready", "nodes", "--all", "--timeout=5m");
    const text = await cluster.kubectl("get", "nodes", "-o", "wide");
    const rows = text.trim().split("\n");
    assert.match(
      rows[0]!,
      /^NAME\s+STATUS\s+ROLES\s+AGE\s+VERSION\s+INTERNAL-IP\s+EXTERNAL-IP\s+OS-IMAGE\s+KERNEL-VERSION\s+CONTAINER-RUNTIME/,
    );
    const names = rows.slice(1).map((row) => row.split(/\s+/)[0]);
    assert.deepEqual(names, ["cp1", "cp2", "cp3", "worker1", "worker2", "worker3"]);
    for (const row of rows.slice(1)) {
      assert.match(row, /^\S+\s+Ready\s/);
      assert.match(row, /\sv1\.36\.\d+\+flotilla/);
      assert.match(row, /\s\d+\.\d+\.\d+\.\d+\s/);
    }
    assert.equal(rows.filter((row) => / control-plane /.test(row)).length, 3);
    assert.match(rows.at(-1)!, runtime === "docker" ? /docker:\/\// : /process:\/\//);
  });

  test("kubectl sees no version skew", async () => {
    const { stdout, stderr } = await cluster.tryKubectl(["version"]);
    assert.match(stdout, /Server Version: v1\.36/);
    assert.doesNotMatch(stderr, /WARNING: version difference/);
  });

  test("the control plane's components are static pods with logs", async () => {
    const pods = await eventually("all kube-system pods run", async () => {
      const found = await cluster.json("get", "pods", "-n", "kube-system");
      return found.items.every((pod: any) => pod.status.phase === "Running") && found;
    });

    const names: string[] = pods.items.map((pod: any) => pod.metadata.name);
    for (const part of ["etcd", "kube-apiserver", "kube-scheduler", "kube-controller-manager"]) {
      for (const node of ["cp1", "cp2", "cp3"]) {
        assert.ok(
          names.includes(`${part}-${node}`),
          `${part}-${node} is missing in ${names.join(" ")}`,
        );
      }
    }
    assert.equal(names.filter((name) => name.startsWith("kube-proxy-")).length, 6);
    assert.ok(
      names.some((name) => /dns/.test(name)),
      "no DNS pod",
    );

    const log = await cluster.kubectl(
      "logs",
      "-n",
      "kube-system",
      "kube-apiserver-cp1",
      "--tail=5",
    );
    assert.ok(log.trim().length > 0, "the API server's log is empty");
  });

  test("flotilla status lists nodes, components and one etcd leader", () =>
    // On a busy host, an etcd election may be in progress.
    until(async () => {
      const status = JSON.parse(await cluster.flotilla(["status", "-o", "json"])) as StatusReply;
      assert.equal(status.nodes.length, 6);
      assert.deepEqual(status.failoverShortcuts.slice(0, 3), [
        "early-election",
        "proposal-retry",
        "endpoint-retry",
      ]);
      const members = status.components.filter((c) => c.name.startsWith("etcd"));
      assert.equal(members.length, 3);
      assert.equal(members.filter((c) => c.leader).length, 1);
      for (const component of status.components) {
        assert.ok(component.pid > 1, `${component.name} on ${component.node} has no pid`);
      }
    }));

  test("flotilla up is idempotent", async () => {
    const before = await cluster.status();
    await cluster.flotilla(["up"]);
    const after = await cluster.status();
    const pids = (s: typeof before) =>
      s.components.map((c) => `${c.name}@${c.node}:${c.pid}`).sort();
    assert.deepEqual(pids(after), pids(before));
  });
}
