import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { test } from "node:test";
import type { Pod, Stored } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";
import { BUSYBOX } from "../../../support/images.ts";
import { observePowerFailure } from "../../../support/power-failure.ts";
import { expectHashesToIncrease, hashes } from "./dockercoins.ts";

interface Victim {
  what: string;
  /** The prefix of the component's name, and whether its leader must be killed. */
  component: string;
  leader: boolean;
}

const VICTIMS: Victim[] = [
  { what: "the etcd leader", component: "etcd", leader: true },
  { what: "an API server", component: "kube-apiserver", leader: false },
  { what: "the active scheduler", component: "kube-scheduler", leader: true },
  { what: "the active controller manager", component: "kube-controller-manager", leader: true },
  { what: "a kubelet", component: "kubelet", leader: false },
  { what: "a kube-proxy", component: "kube-proxy", leader: false },
];

/** Kills each component once while DockerCoins runs. */
export function killsSuite(cluster: TestCluster): void {
  let url = "";

  for (const victim of VICTIMS) {
    test(`SIGKILL of ${victim.what}: DockerCoins keeps mining, writes succeed, and the component restarts`, async () => {
      url ||= (
        await cluster.flotilla(["service", "webui", "--namespace", cluster.namespace, "--url"])
      ).trim();
      const acknowledged: string[] = [];
      const anyOf = async () =>
        (await cluster.status()).components.find(({ name }) => name.startsWith(victim.component))!;
      const target = await (victim.leader ? cluster.waitForLeader(victim.component) : anyOf());
      const before = await eventually("the page responds", () => hashes(url));
      process.kill(target.pid, "SIGKILL");

      const marker = `kill-${victim.component}-${target.pid}`;
      await eventually("kubectl writes again", async () => {
        const result = await cluster.tryKubectl([
          "create",
          "configmap",
          marker,
          "--request-timeout=5s",
        ]);
        if (result.code === 0 || /already exists/.test(result.stderr)) acknowledged.push(marker);
        return acknowledged.length > 0;
      });
      await eventually("the hash count increases", async () => (await hashes(url)) > before + 2);
      await eventually(`${target.name} is back`, async () => {
        const now = (await cluster.status()).components.find(
          (c) => c.name === target.name && c.node === target.node,
        );
        return now !== undefined && now.pid !== target.pid && now.state === "running";
      });
      if (acknowledged.length > 0) await cluster.fastKubectl("get", "configmap", ...acknowledged);
    });
  }

  const EXPERIMENTS = [
    {
      name: "etcd-leader",
      proof: /killed etcd-cp\d \(pid \d+\), the leader/,
      judged: /etcd: linearizable, watches complete and in order/,
    },
    {
      name: "etcd-leader-hangs",
      proof: /paused etcd-cp\d \(pid \d+\)/,
      judged: /etcd: linearizable/,
    },
    {
      name: "api-server-killed",
      proof: /killed kube-apiserver-cp\d/,
      judged: /API server watches: watches complete and in order/,
    },
    {
      name: "dockercoins/coins-page-killed",
      proof: /webui-/,
      judged: /; [1-9]\d* of \d+ HTTP requests of the load visitors failed/,
    },
  ];
  for (const { name, proof, judged } of EXPERIMENTS) {
    test(`the experiment ${name} confirms its fault, judges its load, and passes`, async () => {
      const dir = mkdtempSync(join(tmpdir(), "flotilla-chaos-"));
      try {
        // The examples' limits assume an otherwise idle host.
        const example = readFileSync(
          join(import.meta.dirname, `../../../../examples/chaos/${name}.yaml`),
          "utf8",
        );
        const file = join(dir, "experiment.yaml");
        const relaxed = example.replaceAll(
          /(election|firstWrite|longestGap|rescheduling|recovery): \d+[sm]$/gm,
          "$1: 5m",
        );
        writeFileSync(
          file,
          relaxed.replaceAll(/(namespaces?: \[?)default/g, `$1${cluster.namespace}`),
        );

        const printed = await cluster.flotilla([
          "chaos",
          "run",
          file,
          "--runs",
          "1",
          "--report",
          dir,
        ]);
        assert.match(printed, proof);
        assert.match(printed, judged);
        assert.match(printed, /Failover shortcuts: early-election, /);

        const report = readdirSync(dir).find(
          (each) => each.startsWith(basename(name)) && each.endsWith(".json"),
        )!;
        assert.equal(JSON.parse(readFileSync(join(dir, report), "utf8")).verdict, "passed");
      } finally {
        rmSync(dir, { recursive: true });
      }
    });
  }

  test("a worker that loses power goes silent, its pods are replaced after the timeouts, and its synced data survives", async () => {
    const pods = await cluster.json("get", "pods", "-l", "app=worker");
    const victim: string = pods.items[0].spec.nodeName;
    const checks = await observePowerFailure(
      cluster,
      BUSYBOX,
      victim,
      victim === "worker1" ? "worker2" : "worker1",
    );
    await shortenTolerations(cluster, victim);

    await cluster.flotilla(["kill", victim]);
    await cluster.fastKubectl(
      "wait",
      `node/${victim}`,
      "--for=condition=Ready=Unknown",
      "--timeout=5m",
    );
    assert.match(await cluster.kubectl("get", "nodes"), new RegExp(`${victim}\\s+NotReady`));

    await eventually(
      "as many workers run elsewhere",
      async () => {
        const now = await cluster.json(
          "get",
          "pods",
          "-l",
          "app=worker",
          "--field-selector=status.phase=Running",
        );
        return (
          now.items.filter((p: any) => p.spec.nodeName !== victim && !p.metadata.deletionTimestamp)
            .length >= pods.items.length
        );
      },
      300_000,
    );
    await eventually("the page responds", () => hashes(url));
    await expectHashesToIncrease(url);
    await checks.expectSilence();

    await cluster.flotilla(["start", victim]);
    await cluster.fastKubectl("wait", `node/${victim}`, "--for=condition=Ready", "--timeout=5m");
    await checks.expectSyncedData();
    await cluster.fastKubectl("delete", "pod", "server", "client", "--wait=false");
  });

  test("pause and resume of the etcd leader", async () => {
    const leader = await cluster.waitForLeader("etcd");
    await cluster.flotilla(["pause", `etcd-${leader.node}`]);
    try {
      // A request that timed out may still have created the object.
      await eventually("kubectl writes again", async () => {
        const { code, stderr } = await cluster.tryKubectl([
          "create",
          "configmap",
          "paused",
          "--request-timeout=5s",
        ]);
        if (code === 0 || /configmaps "paused" already exists/.test(stderr)) return true;
        throw new Error(stderr);
      });
    } catch (error) {
      throw new Error(`${(error as Error).message}\n${await cluster.flotilla(["status"])}`);
    } finally {
      await cluster.flotilla(["resume", `etcd-${leader.node}`]);
    }
    await cluster.kubectl("get", "configmap", "paused");
  });

  test("stop and start bring everything back with its data", async () => {
    await cluster.kubectl("create", "configmap", "kept", "--from-literal=a=b");
    await cluster.flotilla(["stop"]);
    await cluster.flotilla(["start"]);
    assert.equal((await cluster.json("get", "configmap", "kept")).data.a, "b");
    await cluster.kubectl("rollout", "status", "deploy/webui", "--timeout=5m");
    await cluster.kubectl("rollout", "status", "deploy/worker", "--timeout=5m");
    url = (
      await cluster.flotilla(["service", "webui", "--namespace", cluster.namespace, "--url"])
    ).trim();
    await eventually(
      "the hash count is positive again",
      async () => (await hashes(url)) > 0,
      300_000,
    );
  });
}

/**
 * Lets the pods on a node be evicted ten seconds after it has failed. Those that tolerate that
 * forever stay.
 */
async function shortenTolerations(cluster: TestCluster, node: string): Promise<void> {
  const { items } = await cluster.json(
    "get",
    "pods",
    "--all-namespaces",
    `--field-selector=spec.nodeName=${node}`,
  );

  for (const { metadata, spec } of items as Stored<Pod>[]) {
    if (metadata.deletionTimestamp || !spec.tolerations?.some((each) => each.tolerationSeconds)) {
      continue;
    }
    const tolerations = spec.tolerations.map((each) =>
      each.tolerationSeconds ? { ...each, tolerationSeconds: 10 } : each,
    );
    const patch = JSON.stringify({ spec: { tolerations } });

    const { code, stderr } = await cluster.tryFastKubectl([
      "patch",
      "pod",
      metadata.name,
      `--namespace=${metadata.namespace}`,
      "--type=merge",
      "-p",
      patch,
    ]);
    assert.ok(code === 0 || /NotFound/.test(stderr), stderr);
  }
}
