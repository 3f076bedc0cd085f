// Tests one cluster on Docker from `flotilla up` to `flotilla down`, with everything that a typical
// user does.
// Requires: root, docker, chromium, registry
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { after, before, describe, test } from "node:test";
import { freePort } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { TestCluster } from "../../support/cluster.ts";
import { GROUP_CONCURRENCY, inNamespace } from "../../support/groups.ts";
import { BUSYBOX, buildBusybox } from "../../support/images.ts";
import { isAlive, ok, run } from "../../support/run.ts";
import { batchSuite } from "./suites/batch.ts";
import { dashboardSuite } from "./suites/dashboard.ts";
import { dashboardBrowserSuite } from "./suites/dashboard-browser.ts";
import { diagnoseSuite } from "./suites/diagnose.ts";
import { dockercoinsSuite } from "./suites/dockercoins.ts";
import { failingPodsSuite } from "./suites/failing-pods.ts";
import { hostKernelSuite } from "./suites/host-kernel.ts";
import { wrongInputSuite } from "./suites/invalid-input.ts";
import { killsSuite } from "./suites/kills.ts";
import { labInOneTerminal, labSolutions, labsSuite } from "./suites/labs.ts";
import { nodesSuite } from "./suites/nodes.ts";
import { podFieldsSuite } from "./suites/pod-fields.ts";
import { podsSuite } from "./suites/pods.ts";
import { registrySuite } from "./suites/registry.ts";
import { storageSuite } from "./suites/storage.ts";
import { workloadsSuite } from "./suites/workloads.ts";

const cluster = new TestCluster("e2e-docker");
/** DockerCoins runs here until the end, because it must survive the faults. */
const coins = cluster.within("coins");

/**
 * Upstream's default lease timings. With those of `failover: fast`, a leader exits if it can't
 * renew for three seconds, which can happen repeatedly on an overloaded host.
 */
const LEASES = "{leader-elect-lease-duration: 15s, leader-elect-renew-deadline: 10s}";

/**
 * Killed control plane components restart after a second, instead of backing off for up to five
 * minutes. Pods tolerate a NotReady node for upstream's five minutes, because on an overloaded host
 * a kubelet misses the short deadline of `failover: fast`. An API server can miss a health check
 * there as well, so the load balancer keeps its connections, as it does by default.
 */
const CONFIG = `
kind: Cluster
apiVersion: flotilla.dev/v1alpha1
runtime: docker
failover: fast
flags:
  apiServer: {default-not-ready-toleration-seconds: 300, default-unreachable-toleration-seconds: 300}
  controllerManager: ${LEASES}
  scheduler: ${LEASES}
  loadBalancer: {shutdown-sessions: false}
nodes:
${"- {role: control-plane, kubeletFlags: {max-container-restart-period: 1s}}\n".repeat(3)}${"- {role: worker}\n".repeat(3)}`;

describe("a cluster on Docker", { concurrency: 1 }, () => {
  before(async () => {
    await buildBusybox();
    // Labs and the dashboard's terminals use the kubectl that `up` found.
    const env = { PATH: `${dirname(kubectl())}:${process.env["PATH"]}` };
    await cluster.flotilla(["up", `--registry=${await freePort()}`, "--config", "-"], {
      stdin: CONFIG,
      env,
    });
    cluster.prioritize();
  });
  after(() => cluster.destroy());

  nodesSuite(cluster, "docker");

  // These tests mostly wait, so they run concurrently.
  describe("what users do with a healthy cluster", { concurrency: GROUP_CONCURRENCY }, () => {
    describe("DockerCoins", { concurrency: 1 }, () => {
      before(async () => {
        await ok("sh", ["examples/dockercoins/build.sh"]);
        await coins.createNamespace();
      });
      dockercoinsSuite(coins);
    });
    // A lab changes the namespace in the cluster's main kubeconfig, so no other test may use it
    // concurrently.
    describe("labs", { concurrency: 1 }, () => {
      labSolutions(cluster, ["03", "30"]);
      labsSuite(cluster);
    });
    inNamespace(cluster, "pods", BUSYBOX, podsSuite);
    inNamespace(cluster, "failing-pods", BUSYBOX, failingPodsSuite);
    inNamespace(cluster, "pod-fields", BUSYBOX, podFieldsSuite, hostKernelSuite);
    inNamespace(cluster, "workloads", BUSYBOX, batchSuite, workloadsSuite);
    inNamespace(cluster, "tools", BUSYBOX, diagnoseSuite, storageSuite);
    inNamespace(cluster, "registry", BUSYBOX, registrySuite);
    inNamespace(cluster, "wrong-input", BUSYBOX, wrongInputSuite);
  });

  // The following tests kill components.
  dashboardSuite(cluster);
  dashboardBrowserSuite(cluster);
  labSolutions(cluster, ["13"]);
  labInOneTerminal(cluster);
  killsSuite(coins);

  test("down leaves nothing behind", async () => {
    const pids = (await cluster.status()).components.map((c) => c.pid);
    await cluster.keepLogs();
    await cluster.flotilla(["down"]);
    const containers = await ok("docker", [
      "ps",
      "-aq",
      "--filter",
      `label=flotilla.cluster=${cluster.name}`,
    ]);
    assert.equal(containers.trim(), "");
    assert.deepEqual(pids.filter(isAlive), [], "processes are still there");
    assert.doesNotMatch(await ok("ip", ["netns", "list"]), new RegExp(cluster.name));
    assert.doesNotMatch((await run("cat", ["/proc/mounts"])).stdout, new RegExp(cluster.home));
    const contexts = await cluster.tryKubectl(["config", "get-contexts", "-o", "name"]);
    assert.doesNotMatch(contexts.stdout, /flotilla-/);
  });
});
