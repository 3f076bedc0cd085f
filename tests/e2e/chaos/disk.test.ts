// Injects disk faults into the volumes of real pods, and checks their effect from inside those
// pods.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { chmodSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { fuseProblem } from "@flotilla/linux/fuse/session.ts";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";

const IMAGE = "busybox:1";
const EIO = 5;

const pod = (name: string, volume: object, mount: object = {}, metadata: object = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, ...metadata },
  spec: {
    terminationGracePeriodSeconds: 0,
    securityContext: { runAsUser: 1000 },
    containers: [
      {
        name: "c",
        image: IMAGE,
        command: ["sleep", "99999"],
        volumeMounts: [{ name: "data", mountPath: "/data", ...mount }],
      },
    ],
    volumes: [{ name: "data", ...volume }],
  },
});

const OBJECTS = [
  {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "db" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "16Mi" } } },
  },
  pod("db", { persistentVolumeClaim: { claimName: "db" } }),
  pod("plain", { emptyDir: {} }),
  pod(
    "annotated",
    { emptyDir: {} },
    { subPath: "sub" },
    { annotations: { "flotilla.dev/disk-faults": "/data" } },
  ),
];

const target = (name: string) => ({
  mode: "all",
  selector: { pods: { default: [name] } },
  volumePath: "/data",
});

describe("disk faults", { skip: fuseProblem() }, () => {
  const cluster = new TestCluster("disk-faults");
  const rootfs = busyboxRootfs();
  let faults = 0;

  /** Resolves to what a script has printed, including its errors. */
  async function sh(name: string, script: string): Promise<string> {
    const { stdout, stderr } = await cluster.exec(
      name,
      "sh",
      "-c",
      `exec 2>&1; cd /data; ${script}`,
    );
    return (stdout + stderr).trim();
  }
  const countRestarts = async (name: string): Promise<number> =>
    (await cluster.json("get", "pod", name)).status.containerStatuses[0].restartCount;

  /** Resolves to a function that heals the fault. */
  async function inject(name: string, spec: object): Promise<() => Promise<unknown>> {
    const metadata = { name: `fault-${++faults}` };
    await cluster.apply(
      JSON.stringify({
        apiVersion: "chaos-mesh.org/v1alpha1",
        kind: "IOChaos",
        metadata,
        spec: { ...target(name), ...spec },
      }),
    );
    await cluster.fastKubectl(
      "wait",
      "--for=condition=AllInjected",
      `iochaos/${metadata.name}`,
      "--timeout=5m",
    );
    await eventually(`${name} runs`, async () => (await sh(name, "echo up")) === "up");
    return () => cluster.fastKubectl("delete", `iochaos/${metadata.name}`);
  }

  /** Starts a process that waits for the file system until the fault is healed. */
  async function blockOnDisk(name: string): Promise<() => Promise<unknown>> {
    await sh(name, "rm -f blocked");
    const heal = await inject(name, {
      action: "latency",
      delay: "1h",
      path: "/data/blocked",
      methods: ["write"],
    });
    await sh(name, "(echo late >blocked) >/dev/null 2>&1 &");
    await eventually(
      "the write waits",
      async () => (await sh(name, "busybox stat -c %s blocked")) === "0",
    );
    return heal;
  }

  before(async () => {
    chmodSync(rootfs, 0o755);
    await cluster.flotilla([
      "up",
      "--runtime",
      "process",
      "--control-planes",
      "1",
      "--workers",
      "1",
    ]);
    await cluster.flotilla(["image", "add", IMAGE, "--path", rootfs]);
    await cluster.flotilla(["chaos", "install"]);
    await cluster.fastKubectl("wait", "--for=create", "serviceaccount/default", "--timeout=5m");
    for (const object of OBJECTS) await cluster.apply(JSON.stringify(object));
    await cluster.fastKubectl(
      "wait",
      "--for=condition=Ready",
      "pod/db",
      "pod/plain",
      "pod/annotated",
      "--timeout=5m",
    );
  });
  after(async () => {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });

  test("the first fault restarts the container, and then hits only its path and methods", async () => {
    assert.equal(await sh("db", "mkdir -p wal; echo kept >wal/0"), "");
    const heal = await inject("db", {
      action: "fault",
      errno: EIO,
      path: "/data/wal/*",
      methods: ["fsync"],
    });
    assert.match(await sh("db", "busybox sync wal/0"), /Input\/output error/);
    assert.equal(
      await sh("db", "echo a >wal/1; echo b >other; busybox sync other; cat wal/0 wal/1"),
      "kept\na",
    );
    await heal();
    assert.equal(await sh("db", "busybox sync wal/0"), "");
    await cluster.becomes("pod/db", ".status.containerStatuses[0].restartCount", 1);
  });

  test("faults overlap, and an annotated pod needs no restart", async () => {
    await sh(
      "annotated",
      "printf x | busybox tee unreadable mistaken modes >/dev/null; chmod 644 modes",
    );
    const mistake = { filling: "zero", maxOccurrences: 1, maxLength: 1 };
    const heals = await Promise.all([
      inject("annotated", {
        action: "fault",
        errno: EIO,
        path: "**/unreadable",
        methods: ["READ"],
      }),
      inject("annotated", {
        action: "fault",
        errno: 30,
        path: "/data/half",
        methods: ["write"],
        percent: 50,
      }),
      inject("annotated", {
        action: "latency",
        delay: "2s",
        path: "/data/slow",
        methods: ["write"],
      }),
      inject("annotated", { action: "mistake", mistake, path: "/data/mistaken" }),
      inject("annotated", { action: "attrOverride", attr: { perm: 72 }, path: "/data/modes" }),
    ]);

    const observe = `cat unreadable; busybox od -An -tx1 mistaken; busybox stat -c %a modes`;
    assert.match(await sh("annotated", observe), /Input\/output error\s+00\s+110$/);
    assert.ok(
      Number(
        await sh("annotated", "start=$(date +%s); echo >slow; echo $(($(date +%s) - start))"),
      ) >= 2,
    );

    const written = Number(
      await sh(
        "annotated",
        "for i in $(seq 100); do printf x; done >half 2>/dev/null; wc -c <half",
      ),
    );
    // seven standard deviations
    assert.ok(written > 15 && written < 85, `${written} of 100 writes succeeded`);

    await Promise.all(heals.map((heal) => heal()));
    assert.match(await sh("annotated", observe), /^x\s+78\s+644$/);
    assert.equal(await countRestarts("annotated"), 0);
  });

  test("a full disk has no room until it is healed", async () => {
    const heal = await inject("db", { action: "full" });
    assert.match(
      await sh("db", "echo a >new; busybox df /data"),
      /No space left on device.* 0 +100% \/data/s,
    );
    await heal();
    assert.equal(await sh("db", "echo a >new"), "");
  });

  test("files are corrupted and truncated without a restart, but never through a symlink", async () => {
    const outside = join(cluster.home, "outside");
    writeFileSync(outside, "intact");
    for (const name of ["plain", "db"]) {
      await sh(
        name,
        `printf 12345 >a.cut; printf 1 >a.flip; busybox ln -s ${outside} b.cut; busybox ln -s ${cluster.home} home`,
      );
      await Promise.all([
        inject(name, { action: "truncate", path: "/data/**/*.cut", bytes: 2 }),
        inject(name, { action: "corrupt", path: "/data/*.flip" }),
      ]);
      assert.equal(
        await sh(
          name,
          "cat a.cut; wc -c <a.flip; printf 1 | busybox cmp -s - a.flip || echo differs",
        ),
        "1231\ndiffers",
      );
    }
    assert.equal(readFileSync(outside, "utf8"), "intact");
    assert.equal(await countRestarts("plain"), 0);
  });

  test("an experiment prepares its targets, and its fault is healed when it is killed", async (t) => {
    const file = join(cluster.home, "experiment.yaml");
    const ioChaos = { ...target("plain"), action: "fault", errno: EIO, methods: ["write"] };
    const spec = {
      faults: {
        entry: "io",
        templates: [{ name: "io", templateType: "IOChaos", deadline: "1h", ioChaos }],
      },
    };
    writeFileSync(
      file,
      JSON.stringify({
        apiVersion: "flotilla.dev/v1alpha1",
        kind: "Experiment",
        metadata: { name: "io" },
        spec,
      }),
    );

    const env = { ...process.env, ...cluster.environment };
    const runner = spawn(...cluster.command(["chaos", "run", file, "--name", cluster.name]), {
      env,
      cwd: cluster.home,
      detached: true,
    });
    const kill = () =>
      runner.pid &&
      runner.exitCode === null &&
      runner.signalCode === null &&
      process.kill(-runner.pid, "SIGKILL");
    t.after(kill);

    let printed = "";
    for (const stream of [runner.stdout, runner.stderr]) {
      stream.on("data", (text) => (printed += text));
    }
    await eventually("writes fail", async () => {
      assert.equal(runner.exitCode, null, printed);
      return (await sh("plain", "echo a >file")).includes("Input/output error");
    });
    assert.match(printed, /default\/plain: restarted container c to prepare the volume/);

    kill();
    await eventually("writes succeed", async () => (await sh("plain", "echo a >file")) === "");
  });

  test("a blocked write survives a restart of the kubelet, and completes when it is healed", async () => {
    const heal = await blockOnDisk("db");
    await cluster.flotilla(["restart", "kubelet@worker1"]);
    await eventually(
      "the write still waits",
      async () => (await sh("db", "busybox stat -c %s blocked")) === "0",
    );
    await heal();
    await eventually("the write completes", async () => (await sh("db", "cat blocked")) === "late");
  });

  test("a snapshot has the files of a prepared volume that is in use", async () => {
    await sh(
      "db",
      "echo saved >state; (while echo busy >busy; do sleep 0.01; done) >/dev/null 2>&1 &",
    );
    await cluster.flotilla(["snapshot", "save", "prepared"]);
    await sh("db", "echo later >state");
    await cluster.flotilla(["snapshot", "restore", "prepared"]);
    await eventually("the file is restored", async () => (await sh("db", "cat state")) === "saved");
    await eventually(
      "the annotation applies",
      async () => (await sh("annotated", "grep -c fuse.faultfs /proc/mounts")) === "1",
    );
  });

  test("a power failure loses only unsynced writes, and the fault continues afterward", async () => {
    await blockOnDisk("db");
    await inject("db", { action: "fault", errno: EIO, path: "/data/failing", methods: ["write"] });
    const script =
      "echo old >unsynced; echo new >synced; busybox sync unsynced synced .; echo new 1<>unsynced; cat unsynced";
    assert.equal(await sh("db", script), "new");
    await cluster.flotilla(["kill", "worker1"]);
    await cluster.flotilla(["start", "worker1"]);
    await eventually("writes fail again", async () =>
      (await sh("db", "echo a >failing")).includes("Input/output error"),
    );
    assert.equal(await sh("db", "cat synced unsynced"), "new\nold");
  });

  test("deleting a pod and the cluster leaves no mount behind", async () => {
    const mounts = (text: string) =>
      readFileSync("/proc/self/mountinfo", "utf8")
        .split("\n")
        .filter((line) => line.includes(text));
    const { uid } = (await cluster.json("get", "pod", "annotated")).metadata;
    await eventually("it runs", async () => (await sh("annotated", "echo up")) === "up");
    assert.ok(mounts(`${uid}/faultfs`).length > 0);
    await cluster.fastKubectl("delete", "pod", "annotated");
    await eventually("its volume is unmounted", async () => mounts(uid).length === 0);
    await blockOnDisk("plain");
    await cluster.flotilla(["down"]);
    assert.deepEqual(mounts(cluster.home), []);
  });
});
