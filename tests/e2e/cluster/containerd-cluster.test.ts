// Tests a cluster with containerd. By default this is one short test, because a third cluster with
// all suites would take too long for every run of `.ci/run`. CONTAINERD_SUITES=all runs the suites
// that clusters with Docker pass, too.
// Requires: root, docker, registry
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually, freePort } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { inNamespace } from "../../support/groups.ts";
import { BUSYBOX, buildBusybox } from "../../support/images.ts";
import { isAlive, ok } from "../../support/run.ts";
import { batchSuite } from "./suites/batch.ts";
import { diagnoseSuite } from "./suites/diagnose.ts";
import { failingPodsSuite } from "./suites/failing-pods.ts";
import { hostKernelSuite } from "./suites/host-kernel.ts";
import { wrongInputSuite } from "./suites/invalid-input.ts";
import { podFieldsSuite } from "./suites/pod-fields.ts";
import { podsSuite } from "./suites/pods.ts";
import { registrySuite } from "./suites/registry.ts";
import { storageSuite } from "./suites/storage.ts";
import { workloadsSuite } from "./suites/workloads.ts";

const missing = ["containerd", "containerd-shim-runc-v2", "runc", "ctr"].filter(
  (name) => spawnSync("which", [name]).status !== 0,
);
const skip =
  missing.length > 0
    ? `this host has no ${missing.join(", ")}`
    : process.getuid?.() !== 0 && "needs root";
const all = process.env["CONTAINERD_SUITES"] === "all";

describe("a cluster with containerd", { concurrency: 1, skip }, () => {
  const cluster = new TestCluster("e2e-containerd");
  before(async () => {
    await buildBusybox();
    const archive = join(cluster.home, "busybox.tar");
    await ok("docker", ["save", BUSYBOX, "-o", archive]);
    await cluster.flotilla([
      "up",
      `--registry=${await freePort()}`,
      "--runtime",
      "containerd",
      "--control-planes",
      "1",
      "--workers",
      all ? "2" : "1",
    ]);
    assert.equal(
      (await cluster.flotilla(["image", "load", archive])).trim(),
      `Loaded image: ${BUSYBOX}`,
    );
    rmSync(archive);
  });
  after(() => cluster.destroy());

  test("a pod runs a loaded image, and survives a kill of containerd", async () => {
    await cluster.kubectl(
      "run",
      "web",
      `--image=${BUSYBOX}`,
      "--command",
      "--",
      "sh",
      "-c",
      "echo up; sleep 3600",
    );
    await cluster.kubectl("wait", "--for=condition=Ready", "pod/web", "--timeout=5m");

    const before = (await cluster.json("get", "pod", "web")).status;
    assert.match(before.containerStatuses[0].containerID, /^containerd:\/\//);
    assert.match(before.podIP, /^10\.\d+\.\d+\.\d+$/);

    await cluster.flotilla(["kill", "containerd@worker1"]);
    await eventually("commands run in the container again", async () => {
      const { stdout } = await cluster.tryKubectl(["exec", "web", "--", "hostname"]);
      return stdout.trim() === "web";
    });

    const { containerStatuses, podIP } = (await cluster.json("get", "pod", "web")).status;
    assert.deepEqual(
      [podIP, containerStatuses[0].containerID, containerStatuses[0].restartCount],
      [before.podIP, before.containerStatuses[0].containerID, 0],
    );
    assert.equal(await cluster.kubectl("logs", "web"), "up\n");
  });

  test("the mirror requires a token that only root can read", async () => {
    const file = join(
      cluster.stateDir,
      cluster.name,
      "nodes/cp1/etc/containerd/certs.d/_default/hosts.toml",
    );
    assert.equal(statSync(file).mode & 0o777, 0o600);

    const [, mirror] = /server = "(.+)"/.exec(readFileSync(file, "utf8")) ?? [];
    const { statusText } = await fetch(`${mirror}/v2/library/busybox/manifests/1?ns=docker.io`);
    assert.match(statusText, /token is missing/);
  });

  registrySuite(cluster);
  hostKernelSuite(cluster, BUSYBOX);

  if (all) {
    podsSuite(cluster, BUSYBOX);
    failingPodsSuite(cluster, BUSYBOX);
    podFieldsSuite(cluster, BUSYBOX);
    batchSuite(cluster, BUSYBOX);
    diagnoseSuite(cluster, BUSYBOX, "containerd");
    storageSuite(cluster, BUSYBOX);
    workloadsSuite(cluster, BUSYBOX);
    inNamespace(cluster, "wrong-input", BUSYBOX, wrongInputSuite);
  }

  test("down leaves no shim, mount, cgroup or CNI result behind", async () => {
    const cgroups = existsSync("/sys/fs/cgroup/cgroup.controllers")
      ? "/sys/fs/cgroup"
      : "/sys/fs/cgroup/cpu";
    const ours = () => findPids((command) => command.includes(cluster.home));
    const pids = ours();
    assert.ok(pids.length > 0);
    await cluster.flotilla(["down"]);
    // flotillad exits shortly after it responds.
    await eventually("every process has exited", () => !pids.some(isAlive));
    assert.doesNotMatch(readFileSync("/proc/mounts", "utf8"), new RegExp(cluster.home));
    const groups = readdirSync(cgroups).filter((name) =>
      name.startsWith(`flotilla-${cluster.name}-`),
    );
    assert.deepEqual(groups, []);
    const results = "/var/lib/cni/results";
    const left = (existsSync(results) ? readdirSync(results) : []).filter((name) =>
      /^flotilla-/.test(name),
    );
    for (const name of left) {
      assert.ok(!readFileSync(join(results, name), "utf8").includes(cluster.home), name);
    }
  });
});

/**
 * Returns the processes whose command line matches. containerd's shims have its socket path in
 * theirs.
 */
function findPids(predicate: (command: string) => boolean): number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid)
    .filter((pid) => {
      try {
        return predicate(readFileSync(`/proc/${pid}/cmdline`, "utf8"));
      } catch {
        return false; // it has exited
      }
    })
    .map(Number);
}
