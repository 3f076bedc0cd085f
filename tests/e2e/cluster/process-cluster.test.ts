// Tests clusters without Docker (--runtime process), as root and without root.
// Requires: root, docker, registry
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { chmodSync, existsSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { freePort } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { GROUP_CONCURRENCY, inNamespace, type Suite } from "../../support/groups.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { isAlive } from "../../support/run.ts";
import { USERS } from "../../support/users.ts";
import { bugReportSuite } from "./suites/bug-report.ts";
import { changesSuite } from "./suites/changes.ts";
import { connectivitySuite } from "./suites/connectivity.ts";
import { dualStackSuite } from "./suites/dual-stack.ts";
import { faultsSuite } from "./suites/faults.ts";
import { fullDiskSuite } from "./suites/full-disk.ts";
import { hostKernelSuite } from "./suites/host-kernel.ts";
import { ingressSuite } from "./suites/ingress.ts";
import { listeningPortsSuite } from "./suites/listening-ports.ts";
import { networkSuite } from "./suites/network.ts";
import { nodeShellSuite } from "./suites/node-shell.ts";
import { processesSuite } from "./suites/processes.ts";
import { registrySuite } from "./suites/registry.ts";
import { sourceAddressSuite } from "./suites/source-address.ts";
import { storageSuite } from "./suites/storage.ts";

const IMAGE = "busybox:1";

describe("small clusters with the process runtime", { concurrency: USERS.length }, () => {
  for (const { who, uid, skip } of USERS) {
    describe(`by ${who}`, { concurrency: 1, skip }, () => suite(uid));
  }
});

function suite(uid: number | undefined): void {
  const cluster = new TestCluster(uid === undefined ? "e2e-process" : "e2e-rootless", uid);
  const rootfs = busyboxRootfs();
  chmodSync(rootfs, 0o755);
  // In a user namespace, only the user's own files can appear to belong to root.
  if (uid !== undefined) spawnSync("chown", ["-R", `${uid}:${uid}`, rootfs]);

  before(async () => {
    // The cluster's copy of the build takes about 220 MiB of it.
    if (uid === undefined) await cluster.useSmallDisk("480m");
    // The root cluster is dual-stack, and the rootless one IPv4-only.
    const stdin = `kind: Cluster\napiVersion: flotilla.dev/v1alpha1\nnetworking: {ipFamily: ${uid === undefined ? "dual" : "ipv4"}}\n`;
    const size = ["--control-planes", "1", "--workers", "2"];
    // The root cluster uses kube-proxy's userspace mode, and the rootless one nftables.
    const proxyMode = uid === undefined ? "userspace" : "nftables";
    // Cap the restart backoff of control plane components at one second, instead of 10 seconds and
    // more.
    const options = [
      ...size,
      `--proxy-mode=${proxyMode}`,
      "--kubelet-flag",
      "max-container-restart-period=1s",
    ];
    await cluster.flotilla(
      ["up", `--registry=${await freePort()}`, "--runtime", "process", ...options, "--config", "-"],
      { stdin },
    );
    await cluster.flotilla(["image", "add", IMAGE, "--path", rootfs]);
  });
  after(async () => {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });

  test("three nodes are Ready, and their runtime is process://", async () => {
    const rows = (await cluster.kubectl("get", "nodes", "-o", "wide", "--no-headers"))
      .trim()
      .split("\n");
    assert.equal(rows.length, 3);
    for (const row of rows) assert.match(row, /\sReady\s.*process:\/\//);
  });

  let networkLeftovers: () => Promise<string[]>;
  // These tests mostly wait, so they run concurrently.
  describe("pods, their network and their faults", { concurrency: GROUP_CONCURRENCY }, () => {
    const group = (namespace: string, ...suites: Suite[]) =>
      inNamespace(cluster, namespace, IMAGE, ...suites);
    // This one leaves a pod in the namespace "default" until the end.
    describe("processes", { concurrency: 1 }, () => processesSuite(cluster, IMAGE));
    group("reach", (scoped, image) => {
      networkLeftovers = connectivitySuite(scoped, image);
    });
    group("source-address", sourceAddressSuite);
    group("network", networkSuite, hostKernelSuite);
    // A pull must leave more space free than the root cluster's small disk has. The Compose smoke
    // test pulls as root.
    if (uid !== undefined) group("registry", registrySuite);
    group("faults", faultsSuite);
    group("storage", storageSuite, ...(uid === undefined ? [dualStackSuite, ingressSuite] : []));
  });

  test("other users can't enter the directory with the cluster's keys, data and sockets", () => {
    assert.equal(statSync(join(cluster.stateDir, cluster.name)).mode & 0o077, 0);
  });

  if (uid === undefined) listeningPortsSuite(cluster);
  bugReportSuite(cluster);
  nodeShellSuite(cluster);

  // This removes a worker, so it comes late.
  if (uid === undefined) changesSuite(cluster);

  // Only root can create a small disk. This comes last, because a node with disk pressure accepts
  // no new pods for a while.
  if (uid === undefined) fullDiskSuite(cluster);

  test("down leaves nothing behind, with pods still running", async () => {
    const pids = (await cluster.status()).components.map((c) => c.pid);
    await cluster.keepLogs();
    await cluster.flotilla(["down"]);
    assert.deepEqual(pids.filter(isAlive), [], "processes are still there");
    assert.equal(
      existsSync(join(cluster.home, "state", cluster.name)),
      false,
      "the state directory is still there",
    );
    assert.deepEqual(await networkLeftovers(), [], "network state is left on the host");
  });
}
