// Tests the cluster of docker-compose.yml: faults are injected with Docker's and Flotilla's
// commands, and it leaves nothing behind. `npm test -- --suite compose` runs thorough.test.ts,
// which takes longer.
import assert from "node:assert/strict";
import { lstatSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import type { StartedFlotillaContainer } from "@flotilla/testcontainers";
import { eventually, freePorts } from "@flotilla/testing";
import { dockerEngineTests } from "../../support/docker-engines.ts";
import { type ClusterUnderTest, kernelFeatureTests } from "../../support/kernel-features.ts";
import { ok, ROOT, run } from "../../support/run.ts";
import { killLeaderFromDashboard } from "../cluster/suites/dashboard-browser.ts";
import { registrySuite } from "../cluster/suites/registry.ts";
import {
  areReady,
  buildDesktopImage,
  changeVariables,
  compose,
  dashboardCluster,
  flotillaFromHost,
  kubectl,
  PROJECT,
  relaxedExperiment,
  removeCluster,
  STARTUP_TIMEOUT_MS,
  startCluster,
  workspace,
} from "./cluster.ts";

/** Most users have Docker Desktop, so all of these tests do without what its kernels lack. */
const DESKTOP_IMAGE = `${PROJECT}/desktop:1`;

let cluster: StartedFlotillaContainer;
const fetchNodeState = async (node: string) => {
  const { nodes } = JSON.parse(await cluster.flotilla("status", "-o", "json")) as {
    nodes: { name: string; state: string }[];
  };
  return nodes.find(({ name }) => name === node)?.state;
};

describe("a cluster in Docker", { concurrency: 1 }, () => {
  before(async () => {
    await buildDesktopImage(DESKTOP_IMAGE);
    cluster = await startCluster({ FLOTILLA_IMAGE: DESKTOP_IMAGE });
  });
  after(async () => {
    await removeCluster();
    await run("docker", ["rmi", DESKTOP_IMAGE]);
  });

  test("it has neither Docker's socket nor the host's processes, and no container is privileged", async () => {
    const ids = (await compose("ps", "-q")).trim().split("\n");
    const containers = JSON.parse(await ok("docker", ["inspect", ...ids])) as {
      Name: string;
      HostConfig: { Privileged: boolean; PidMode: string; NetworkMode: string };
      Mounts: { Type: string; Name: string; Source: string }[];
    }[];
    assert.equal(containers.length, 7);
    for (const { Name: container, HostConfig, Mounts } of containers) {
      assert.equal(HostConfig.Privileged, false);
      assert.equal(HostConfig.PidMode, "");
      assert.notEqual(HostConfig.NetworkMode, "host");
      const hostPaths = Mounts.filter(({ Type }) => Type !== "volume").map(({ Source }) => Source);
      assert.deepEqual(
        hostPaths,
        container.endsWith("_flotilla_1") ? [workspace] : [],
        "no other file of the host is needed",
      );
      for (const { Name } of Mounts.filter(({ Type }) => Type === "volume")) {
        assert.ok(
          Name.startsWith(PROJECT),
          "docker-compose down would leave a volume without a name",
        );
      }
    }
  });

  registrySuite({ kubectl });

  const underTest = (): ClusterUnderTest => ({
    nodes: ["worker1", "worker2"],
    tryFlotilla: dashboardCluster(() => cluster).tryFlotilla,
    kubectl: (...args) => kubectl("--request-timeout=0", ...args),
    async share(name, content) {
      await cluster.copyContentToContainer([{ target: `/tmp/${name}`, content }]);
      return `/tmp/${name}`;
    },
  });
  dockerEngineTests(underTest, 300_000);
  kernelFeatureTests(underTest, 300_000);

  test("every example of the repository is in the image", async () => {
    const examples = await ok("git", ["ls-files", "examples"], { cwd: ROOT });
    const files = await compose(
      "exec",
      "-T",
      "-w",
      "/opt/flotilla",
      "flotilla",
      "find",
      "examples",
    );
    const inImage = new Set(files.split("\n"));
    const missing = examples
      .trim()
      .split("\n")
      .filter((file) => !inImage.has(file));
    assert.deepEqual(missing, []);
  });

  test("./flotilla without Node.js takes paths in the workspace and in the examples", async () => {
    const saved = join(workspace, "timeline.html");
    await flotillaFromHost("timeline", "--since=10s", `--save=${saved}`);
    assert.match(readFileSync(saved, "utf8"), /<html/);
    const report = await flotillaFromHost("doctor", "--config", "examples/clusters/nodes.yaml");
    assert.match(report, /✓ kernel-features/);
  });

  killLeaderFromDashboard(dashboardCluster(() => cluster));

  test("Docker's commands power off, freeze and restart a node", async () => {
    await compose("kill", "cp2");
    await eventually("cp2 is dead", async () => (await fetchNodeState("cp2")) === "dead");
    // A request that timed out may still have created the object.
    const write = () =>
      kubectl("create", "configmap", "meanwhile").catch((error) =>
        /already exists/.test(error.message),
      );
    await eventually("kubectl still writes", write);
    await ok("docker", ["pause", `${PROJECT}_worker_2`]);
    await eventually(
      "worker2 is paused",
      async () => (await fetchNodeState("worker2")) === "paused",
    );
    await eventually("two nodes are not Ready", () => areReady(4), STARTUP_TIMEOUT_MS);
    await ok("docker", ["unpause", `${PROJECT}_worker_2`]);
    await compose("up", "-d");
    await eventually("six nodes are Ready again", () => areReady(6), STARTUP_TIMEOUT_MS);
  });

  test("an experiment verifies that the cluster recovers", async () => {
    const printed = await cluster.flotilla(
      "chaos",
      "run",
      await relaxedExperiment(cluster, "etcd-leader"),
      "--runs",
      "1",
    );
    assert.match(printed, /killed etcd-cp\d \(pid \d+\), the leader/);
    assert.match(printed, /PASSED/);
    assert.match(readdirSync(join(workspace, "reports")).join(), /etcd-leader-\w+\.html/);
  });

  test("whatever the container's tools write to the workspace belongs to its owner", async () => {
    const script =
      "helm create chart; git init chart; jq -n 1 >one; nano --version; ln -s /etc/passwd link; stat -c owner=%u /etc/passwd";
    assert.match(
      await compose("exec", "-T", "flotilla", "sh", "-ec", script),
      /^owner=0$/m,
      "a link's target keeps its owner",
    );

    const owner = statSync(workspace);
    const files = readdirSync(workspace, { recursive: true, encoding: "utf8" });
    assert.ok(files.includes("chart/Chart.yaml"));
    for (const file of files) {
      const { uid, gid } = lstatSync(join(workspace, file));
      assert.deepEqual([uid, gid], [owner.uid, owner.gid], file);
    }
    assert.equal(statSync(join(workspace, "kubeconfig.yaml")).mode & 0o777, 0o600);
  });

  test("kubectl works in a node's container", async () => {
    assert.match(await compose("exec", "-T", "worker", "kubectl", "get", "nodes"), /^worker1 /m);
  });

  test("a variable that can't take effect fails the start, and the cluster stays available", async () => {
    assert.equal(await changeVariables({ FLOTILLA_CONTROL_PLANES: "1" }), "unhealthy");
    assert.match(await compose("logs", "flotilla"), /--control-planes is 3 and cannot become 1/);
    await eventually("six nodes are Ready", () => areReady(6));
  });

  test("another API port and fewer workers take effect, and a user's kubeconfig.yaml is kept", async () => {
    const [port] = await freePorts(1);
    const usersFile = "contexts:\n- name: production\n";
    writeFileSync(join(workspace, "kubeconfig.yaml"), usersFile);
    await compose("stop", "flotilla");
    await ok("docker", ["rm", "--force", `${PROJECT}_worker_3`]);

    assert.equal(
      await changeVariables({
        FLOTILLA_CONTROL_PLANES: "3",
        FLOTILLA_WORKERS: "2",
        FLOTILLA_API_PORT: `${port}`,
      }),
      "healthy",
    );

    const nodes = await kubectl(
      `--kubeconfig=${workspace}/kubeconfig-compose-${PROJECT}.yaml`,
      "get",
      "nodes",
      "--output=name",
    );
    assert.deepEqual(nodes.match(/worker\d/g), ["worker1", "worker2"]);
    assert.equal(readFileSync(join(workspace, "kubeconfig.yaml"), "utf8"), usersFile);
  });

  test("behind a firewall that drops the nodes' packets, a start fails with the reason and a remedy", async () => {
    const rules =
      'table ip firewall { chain input { type filter hook input priority 0; iifname "eth0" drop; }; }';
    await compose("exec", "-T", "flotilla", "nft", rules);
    try {
      await assert.rejects(
        compose("exec", "-T", "flotilla", "flotilla", "start"),
        /node-network: no node responds.*iptables -I FORWARD/s,
      );
    } finally {
      await compose("exec", "-T", "flotilla", "nft", "delete table ip firewall");
    }
  });

  test("down leaves nothing behind", async () => {
    assert.equal(await removeCluster(), "");
  });
});
