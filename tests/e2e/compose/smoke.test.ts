// Tests the cluster of docker-compose.yml: faults are injected with Docker's and Flotilla's commands, and it leaves nothing behind. `npm
// test -- --suite compose` runs thorough.test.ts, which takes longer.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { StartedFlotillaContainer } from "@flotilla/testcontainers";
import { eventually } from "@flotilla/testing";
import { ok } from "../../support/run.ts";
import { killLeaderFromDashboard } from "../cluster/suites/dashboard-browser.ts";
import { registrySuite } from "../cluster/suites/registry.ts";
import {
  areReady,
  compose,
  dashboardCluster,
  kubectl,
  PROJECT,
  relaxedExperiment,
  removeCluster,
  STARTUP_TIMEOUT_MS,
  startCluster,
} from "./cluster.ts";

let cluster: StartedFlotillaContainer;
const stateOf = async (node: string) => {
  const { nodes } = JSON.parse(await cluster.flotilla("status", "-o", "json")) as { nodes: { name: string; state: string }[] };
  return nodes.find(({ name }) => name === node)?.state;
};

describe("a cluster in Docker", { concurrency: 1 }, () => {
  before(async () => void (cluster = await startCluster()));
  after(removeCluster);

  test("it has neither Docker's socket nor the host's processes, and no container is privileged", async () => {
    const ids = (await compose("ps", "-q")).trim().split("\n");
    const containers = JSON.parse(await ok("docker", ["inspect", ...ids])) as {
      HostConfig: { Privileged: boolean; PidMode: string; NetworkMode: string };
      Mounts: { Type: string; Name: string }[];
    }[];
    assert.equal(containers.length, 7);
    for (const { HostConfig, Mounts } of containers) {
      assert.equal(HostConfig.Privileged, false);
      assert.equal(HostConfig.PidMode, "");
      assert.notEqual(HostConfig.NetworkMode, "host");
      assert.deepEqual(new Set(Mounts.map(({ Type }) => Type)), new Set(["volume"]), "nothing of the host's files is needed");
      for (const { Name } of Mounts) assert.ok(Name.startsWith(PROJECT), "docker-compose down would leave a volume without a name");
    }
  });

  registrySuite({ kubectl });

  killLeaderFromDashboard(dashboardCluster(() => cluster));

  test("Docker's commands power off, freeze and restart a node", async () => {
    await compose("kill", "cp2");
    await eventually("cp2 is dead", async () => (await stateOf("cp2")) === "dead");
    // A request that timed out may still have created the object.
    const write = () => kubectl("create", "configmap", "meanwhile").catch((error) => /AlreadyExists/.test(error.message));
    await eventually("kubectl still writes", write);
    await ok("docker", ["pause", `${PROJECT}_worker_2`]);
    await eventually("worker2 is paused", async () => (await stateOf("worker2")) === "paused");
    await eventually("two nodes are not Ready", () => areReady(4), STARTUP_TIMEOUT_MS);
    await ok("docker", ["unpause", `${PROJECT}_worker_2`]);
    await compose("up", "-d");
    await eventually("six nodes are Ready again", () => areReady(6), STARTUP_TIMEOUT_MS);
  });

  test("an experiment verifies that the cluster recovers", async () => {
    const printed = await cluster.flotilla("chaos", "run", await relaxedExperiment(cluster, "etcd-leader"), "--runs", "1");
    assert.match(printed, /killed etcd-cp\d \(pid \d+\), the leader/);
    assert.match(printed, /PASSED/);
  });

  test("down leaves nothing behind", async () => {
    assert.equal(await removeCluster(), "");
  });
});
