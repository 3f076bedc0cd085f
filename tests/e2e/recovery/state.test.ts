// A cluster whose state is damaged, or lies at an unusual path, must recover where it can, and
// `flotilla down` must always delete it.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { after, describe, test } from "node:test";
import { ignoreErrorCodes } from "@flotilla/base";
import { ownMountPoints } from "@flotilla/process/mount-table.ts";
import { commandLine, isAlive, readStat, signal } from "@flotilla/process/proc.ts";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { ok } from "../../support/run.ts";

const skip = process.getuid?.() === 0 ? false : "needs root";
const SMALL = ["up", "--runtime", "process", "--control-planes", "1", "--workers", "1"];

/** The processes whose arguments mention a path. */
const processesIn = (path: string) =>
  readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name) && commandLine(Number(name)).includes(path))
    .flatMap((name) => readStat(Number(name)) ?? [])
    .filter(isAlive);

const mountsIn = (path: string) => ownMountPoints().filter((point) => point.startsWith(path));

describe("a cluster behind a symbolic link, at a path with special characters", { skip }, () => {
  const cluster = new TestCluster("r");
  const real = join(cluster.home, "ü b'=(&;*");
  const state = join(real, cluster.name);
  after(() => cluster.destroy());

  test("up is idempotent", async () => {
    mkdirSync(real);
    symlinkSync(real, cluster.stateDir);
    await cluster.flotilla(SMALL);
    await cluster.flotilla(["up"]);
    assert.equal((await cluster.json("get", "nodes")).items.length, 2);
  });

  test("logs --previous shows the log of a killed component", async () => {
    assert.match(
      (await cluster.tryFlotilla(["logs", "kubelet@cp1", "--previous"])).stderr,
      /omit --previous/,
    );
    const scheduler = async () =>
      (await cluster.status()).components.find(({ component }) => component === "kube-scheduler");
    const before = await eventually("the scheduler has logged", () =>
      cluster.flotilla(["logs", "scheduler@cp1"]),
    );
    const { pid } = (await scheduler())!;
    await cluster.flotilla(["kill", "scheduler@cp1"]);
    await eventually(
      "the scheduler runs again",
      async () => ![0, pid, undefined].includes((await scheduler())?.pid),
      300_000,
    );
    assert.ok((await cluster.flotilla(["logs", "scheduler@cp1", "--previous"])).startsWith(before));
  });

  test("down on a copy of the state directory leaves the original's processes alone", async () => {
    const backup = join(cluster.home, "backup");
    const records = [
      "run/relay.json",
      "run/watchdog.json",
      "run/ns/processes/cp1.json",
      "nodes/cp1/run/kubelet.json",
    ];
    for (const file of [".flotilla-cluster", "cluster.json", ...records]) {
      cpSync(join(state, file), join(backup, cluster.name, file));
    }
    const processes = records.map((file) => JSON.parse(readFileSync(join(state, file), "utf8")));
    await cluster.flotilla(["down", "--state-dir", backup]);
    assert.deepEqual(readdirSync(backup), []);
    assert.ok(processes.every(isAlive));
    await cluster.fastKubectl("get", "nodes");
  });

  test("stop doesn't wait for a node that can't become Ready", async () => {
    await cluster.flotilla(["pause", "cp1"]);
    await cluster.flotilla(["kill", "worker1"]);
    const starting = cluster.tryFlotilla(["start", "worker1"]);
    await eventually(
      "the start has begun",
      async () => !JSON.parse(readFileSync(join(state, "cluster.json"), "utf8")).down.length,
    );
    await cluster.flotilla(["stop"]);
    assert.match((await starting).stderr, /startup was aborted/);
  });

  test("up names a damaged file that it needs", async () => {
    const file = join(state, "cluster.json");
    const text = readFileSync(file);
    truncateSync(file);
    const { code, stderr } = await cluster.tryFlotilla(["up"]);
    writeFileSync(file, text);
    assert.notEqual(code, 0);
    assert.match(stderr, /cluster\.json is damaged/);
  });

  test("up replaces the other damaged files, and moves the API if its port was taken", async (t) => {
    const { spec } = JSON.parse(readFileSync(join(state, "cluster.json"), "utf8"));
    // If the port is already in use, that serves the same purpose.
    const squatter = createServer((socket) => socket.destroy()).listen(spec.apiPort, "127.0.0.1");
    t.after(() => void squatter.close());
    await once(squatter, "listening").catch(ignoreErrorCodes("EADDRINUSE"));
    const files = [
      "dashboard.json",
      "proxies.json",
      "kubeconfigs.json",
      "run/faults.json",
      "nodes/cp1/etc/kubernetes/manifests.json",
    ];
    for (const file of files) writeFileSync(join(state, file), "");
    await cluster.flotilla(["start"]);
    await cluster.flotilla(["up"]);
    assert.equal((await cluster.json("get", "nodes")).items.length, 2);
  });

  test("down deletes it with a hung flotillad, no intact file and a foreign mount inside", async () => {
    const foreign = join(cluster.home, "foreign");
    mkdirSync(foreign);
    writeFileSync(join(foreign, "thesis.tex"), "");
    mkdirSync(join(state, "mounted"));
    await ok("mount", ["--bind", foreign, join(state, "mounted")]);
    const components = (await cluster.status()).components.flatMap(
      ({ pid }) => readStat(pid) ?? [],
    );
    const links = async () =>
      (await ok("ip", ["-o", "link"])).includes(
        `flt-${createHash("sha1").update(state).digest("hex").slice(0, 8)}`,
      );
    assert.ok(await links());

    for (const id of processesIn(cluster.home)) {
      if (commandLine(id.pid).includes("flotillad.mjs\0")) signal(id, "SIGSTOP");
    }
    const fileSystems = [state, join(state, "nodes/cp1"), join(state, "nodes/worker1")];
    await ok("find", [
      ...fileSystems,
      "-xdev",
      "-type",
      "f",
      "-name",
      "*.json",
      "-exec",
      "truncate",
      "--size=0",
      "{}",
      "+",
    ]);
    rmSync(join(state, "logs"), { recursive: true });
    writeFileSync(join(state, "logs"), "");
    await cluster.flotilla(["down"]);

    assert.deepEqual(components.filter(isAlive), []);
    assert.deepEqual(processesIn(cluster.home), []);
    assert.deepEqual(mountsIn(cluster.home), []);
    assert.ok(!(await links()));
    assert.deepEqual(readdirSync(real), []);
    assert.ok(existsSync(join(foreign, "thesis.tex")));
    assert.ok(!existsSync(cluster.kubeconfig));
  });
});

for (const uid of [undefined, 65534]) {
  test(`down doesn't wait for the start of a node, ${uid ? "without" : "with"} root`, {
    skip,
  }, async (t) => {
    const cluster = new TestCluster("busy", uid);
    t.after(() => cluster.destroy());
    await cluster.flotilla(SMALL);
    await cluster.flotilla(["pause", "cp1"]);
    await cluster.flotilla(["kill", "worker1"]);
    const starting = cluster.tryFlotilla(["start", "worker1"]);
    const file = join(cluster.stateDir, cluster.name, "cluster.json");
    await eventually(
      "the start has begun",
      async () => !JSON.parse(readFileSync(file, "utf8")).down.length,
    );
    await cluster.flotilla(["down"]);
    assert.match((await starting).stderr, /flotillad exited unexpectedly/);
    assert.deepEqual(processesIn(cluster.home), []);
    assert.deepEqual(readdirSync(cluster.stateDir), []);
  });
}
