// The ways in which people start a cluster on a Linux host.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { shellQuote } from "@flotilla/base";
import { eventually } from "@flotilla/testing";
import { dockerEngineTests } from "../../support/docker-engines.ts";
import type { ClusterUnderTest } from "../../support/kernel-features.ts";
import { ok } from "../../support/run.ts";
import { faultTests, IMAGE, nodeLimitTest, podLimitTests } from "./checks.ts";
import { VmCluster } from "./cluster.ts";
import { type Architecture, USER } from "./debian.ts";
import { IMAGE_CHANGES, INSTALL_DIR } from "./install.ts";
import { boot, IMAGE_DEVICE, TIMEOUT_MS, type Vm } from "./vm.ts";
import { wreckTests } from "./wreck.ts";

const SMALLEST = ["--control-planes=1", "--workers=1"];
const IN_VM = {
  prefix: "FLOTILLA_HOME=~/.flotilla",
  flotilla: `node ${INSTALL_DIR}/dist/cli.mjs`,
};

/** Writes a root file system with busybox to stdout, as a tar file. */
const BUSYBOX_TAR = `(cd "$(mktemp -d)"; chmod 755 .; mkdir bin tmp etc; cp /bin/busybox bin
  for name in sh cat dd grep nc sleep touch wc; do ln -s busybox bin/$name; done; tar -c .)`;

/** Registers all tests for a VM of this architecture. */
export function vmSuite(architecture: Architecture): void {
  describe(`Debian 13 on ${architecture.debian}`, {
    skip: process.getuid?.() !== 0 && "making a Debian system needs root",
  }, () => {
    let booted: Awaited<ReturnType<typeof boot>>;
    before(async () => {
      booted = await boot(architecture);
    });
    after(() => booted?.stop());

    test("it has systemd and cgroup v2", async (t) => {
      const { vm } = booted;
      assert.equal(
        await vm.run("root", "stat --file-system --format=%T /sys/fs/cgroup"),
        "cgroup2fs",
      );
      t.diagnostic(
        await vm.run(
          "root",
          "uname -rm; node --version; dpkg-query --show systemd crun docker.io docker-compose",
        ),
      );
    });
    for (const way of [rootWithProcesses, rootless, rootWithDocker, compose]) way(() => booted.vm);
  });
}

export function rootWithProcesses(vm: () => Vm): void {
  describe("as root, with the process runtime", () => {
    let cluster: VmCluster;
    before(async () => {
      cluster = new VmCluster(vm(), { user: "root", ...IN_VM });
      await up(cluster, "--runtime=process");
      await cluster.connect();
      await cluster.inVm(`${BUSYBOX_TAR} > busybox.tar`);
      await cluster.flotilla(["image", "add", IMAGE, "--path=busybox.tar", "--env=PATH=/bin"]);
    });
    after(() => remove(cluster));

    wreckTests(() => cluster);
  });
}

export function rootless(vm: () => Vm): void {
  describe("without root", () => {
    let cluster: VmCluster;
    const scopes = () => cluster.inVm("systemctl --user list-units --all --no-legend 'flotilla-*'");
    before(async () => {
      cluster = new VmCluster(vm(), { user: USER, ...IN_VM });
      assert.doesNotMatch(await up(cluster, "--memory=1Gi"), /not enforced/);
      await cluster.connect();
      await cluster.inVm(`${BUSYBOX_TAR} > busybox.tar`);
      await cluster.flotilla(["image", "add", IMAGE, "--path=busybox.tar", "--env=PATH=/bin"]);
    });
    after(() => remove(cluster));

    test("systemd has delegated a cgroup", async () => {
      assert.match(await cluster.flotilla(["doctor"]), /delegated by systemd/);
      assert.match(await scopes(), /^\s*flotilla-flotilla-\w+\.scope +loaded active running .*$/);
    });

    test("the cluster outlives the user's last login", async () => {
      // logind stops the user's systemd instance ten seconds after the last session has ended.
      await vm().run("root", `sleep 15; systemctl is-active user@$(id -u ${USER}).service`);
      await cluster.fastKubectl("get", "nodes");
    });

    // The tests that follow thereby check that a restarted agent still enforces limits.
    test("an agent joins the scope again after it has died together with flotillad and the watchdog", async () => {
      const agent =
        "$(cat ~/.flotilla/flotilla/run/agent-worker1.json | grep -oP '\"pid\": ?\\K\\d+')";
      await cluster.inVm(
        `kill -KILL ${agent} $(pgrep --uid ${USER} --full 'dist/(flotillad|watchdog)[.]mjs')`,
      );
      await cluster.flotilla(["start"]);
      assert.match(await cluster.inVm(`cat /proc/${agent}/cgroup`), /\.scope\/agents$/);
    });

    podLimitTests(() => cluster);
    nodeLimitTest(() => cluster);
    faultTests(() => cluster, { hasDisks: false });

    test("down removes the scope", async () => {
      await down(cluster);
      assert.equal(await scopes(), "");
    });
  });
}

export function rootWithDocker(vm: () => Vm): void {
  describe("as root, with pods in Docker", () => {
    let cluster: VmCluster;
    before(async () => {
      cluster = new VmCluster(vm(), { user: "root", ...IN_VM });
      await cluster.inVm(`${BUSYBOX_TAR} | docker import --change='ENV PATH=/bin' - ${IMAGE}`);
      assert.match(await up(cluster), /Runtime: docker/);
      await cluster.connect();
    });
    after(() => remove(cluster));

    podLimitTests(() => cluster);
    faultTests(() => cluster, { hasDisks: true });

    test("down leaves no container, slice or loop device behind", async () => {
      await down(cluster);
      assert.equal(
        await cluster.inVm("docker ps --all --quiet; systemctl list-units --no-legend 'flotilla*'"),
        "",
      );
      await eventually(
        "the loop devices are free",
        async () => (await cluster.inVm("losetup --list")) === "",
      );
    });
  });
}

const IN_CONTAINER = "docker exec -i flotilla-flotilla-1";

function dockerCompose(vm: Vm, command: string): Promise<string> {
  const variables = `FLOTILLA_CONTROL_PLANES=1 FLOTILLA_WORKERS=1 FLOTILLA_WORKER_MEMORY=1g FLOTILLA_API_PORT=${vm.apiPort}`;
  return vm.run(
    "root",
    `cd ${INSTALL_DIR}; mkdir -p workspace; FLOTILLA_TIMEOUT=1800 ${variables} docker compose ${command}`,
  );
}

/** Gives the VM's Docker the image flotilla/node:dev. */
export async function importImage(vm: Vm): Promise<void> {
  const changes = IMAGE_CHANGES.map(shellQuote).join(" ");
  await vm.run("root", `docker import ${changes} - flotilla/node:dev < ${IMAGE_DEVICE}`);
}

/** Starts the smallest cluster of docker-compose.yml. */
export async function startComposeCluster(vm: Vm): Promise<VmCluster> {
  const cluster = new VmCluster(vm, { user: "root", prefix: IN_CONTAINER, flotilla: "flotilla" });
  try {
    await dockerCompose(vm, "up --wait flotilla cp1 worker");
    await cluster.connect();
  } catch (error) {
    await removeComposeCluster(cluster);
    throw error;
  }
  return cluster;
}

export async function removeComposeCluster(cluster: VmCluster): Promise<void> {
  await cluster.keepLogs();
  await dockerCompose(cluster.vm, "down --volumes");
  cluster.release();
}

/** Adapts the result of `startComposeCluster` for the tests that also run outside of a VM. */
export const describeComposeCluster = (cluster: VmCluster): ClusterUnderTest => ({
  nodes: ["worker1", "cp1"],
  tryFlotilla: (args) => cluster.tryFlotilla(args),
  kubectl: (...args) => cluster.fastKubectl(...args),
  async share(name, content) {
    const path = `${INSTALL_DIR}/workspace/${name}`;
    await ok(...cluster.vm.ssh("root", `cat >${path}`), { stdin: content });
    return `/workspace/${name}`;
  },
});

export function compose(vm: () => Vm): void {
  describe("with Docker Compose", () => {
    let cluster: VmCluster;
    before(async () => {
      await importImage(vm());
      cluster = await startComposeCluster(vm());
      await cluster.inVm(`${BUSYBOX_TAR} | ${IN_CONTAINER} sh -c 'cat > /tmp/busybox.tar'`);
      await cluster.flotilla(["image", "add", IMAGE, "--path=/tmp/busybox.tar", "--env=PATH=/bin"]);
    });
    after(() => cluster && removeComposeCluster(cluster));

    podLimitTests(() => cluster);
    nodeLimitTest(() => cluster);
    faultTests(() => cluster, { hasDisks: true });
    dockerEngineTests(() => describeComposeCluster(cluster), TIMEOUT_MS);

    test("a command runs in a node's container, which has delegated its cgroup", async () => {
      assert.equal(await dockerCompose(vm(), "exec -T worker cat /proc/self/cgroup"), "0::/init");
    });
  });
}

/** Starts the smallest cluster, and returns the progress and warnings that `up` has printed. */
async function up(cluster: VmCluster, ...flags: string[]): Promise<string> {
  const args = ["up", ...SMALLEST, `--api-port=${cluster.vm.apiPort}`, ...flags];
  const { code, stderr } = await cluster.tryFlotilla(args);
  assert.equal(code, 0, stderr);
  return stderr;
}

/**
 * Deletes a cluster that `flotilla up` has started, and checks that none of its cgroups and
 * processes is left.
 */
async function down(cluster: VmCluster): Promise<void> {
  await cluster.keepLogs();
  await cluster.flotilla(["down"]);
  const left = await cluster.vm.run(
    "root",
    "find /sys/fs/cgroup -name 'flotilla*'; pgrep --list-full --full '[.]mjs|slirp[4]' || true",
  );
  assert.equal(left, "");
}

/** Makes room for the next cluster, even if a test has failed. */
async function remove(cluster: VmCluster): Promise<void> {
  await cluster.keepLogs();
  await cluster.tryFlotilla(["down"]);
  cluster.release();
}
