// Snapshots of a cluster of `flotilla up`, with and without root: save, restore, interruptions,
// export and clone.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  chmodSync,
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { packDirectory } from "@flotilla/oci/pack-directory.ts";
import { commandLine, readStat } from "@flotilla/process/proc.ts";
import { allPids } from "@flotilla/supervisor";
import { eventually, until } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { createClaim, pinnedPod, shell } from "../../support/power-failure.ts";
import { ok, run } from "../../support/run.ts";
import { USERS } from "../../support/users.ts";

const LOADED = "loaded:1";
const ADDED = "added:1";
const CONFIG = `
kind: Cluster
apiVersion: flotilla.dev/v1alpha1
runtime: process
nodes: [{role: control-plane, taints: []}, {role: worker}]
`;
/** A hostPath volume without node affinity, as in the tutorial of kubernetes.io. */
const UNPINNED_VOLUME = `
apiVersion: v1
kind: PersistentVolume
metadata: {name: unpinned}
spec: {storageClassName: manual, accessModes: [ReadWriteOnce], capacity: {storage: 8Mi}, hostPath: {path: /mnt/unpinned}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: unpinned}
spec: {storageClassName: manual, accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Mi}}}
`;

/**
 * Appends to two volumes in turn and never syncs, until it restarts. In any real state, the first
 * has as many lines or one more.
 */
const WRITER = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "writer" },
  spec: {
    nodeSelector: { "kubernetes.io/hostname": "worker1" },
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: "app",
        image: LOADED,
        command: [
          "sh",
          "-c",
          "test -e /data/lines && sleep 9999; while :; do echo >>/data/lines; echo >>/scratch/lines; usleep 2000; done",
        ],
        volumeMounts: [
          { name: "data", mountPath: "/data" },
          { name: "scratch", mountPath: "/scratch" },
        ],
      },
    ],
    volumes: [
      { name: "data", persistentVolumeClaim: { claimName: "writer" } },
      { name: "scratch", emptyDir: {} },
    ],
  },
};

const isOneAhead = (first: string, second: string) =>
  Number(second) > 0 && [0, 1].includes(Number(first) - Number(second));
const findPid = (...words: string[]) =>
  allPids().find((pid) => words.every((word) => commandLine(pid).includes(`${word}\0`))) ??
  Number.NaN;

for (const { who, uid, skip } of USERS) {
  describe(`snapshots as ${who}`, { skip }, () => {
    const cluster = new TestCluster("snap", uid);
    const state = join(cluster.stateDir, cluster.name);
    const onNode = (node: string, path: string) => join(state, "nodes", node, path);
    const claims = (node: string) => readdirSync(onNode(node, "var/lib/volumes")).length;
    const marker = (of = cluster) => shell(of, "db", "cat /data/marker");
    const snapshots = async () =>
      JSON.parse(await cluster.flotilla(["snapshot", "ls", "-o", "json"])).map(
        (each: { name: string }) => each.name,
      );
    const restore = (of = cluster) =>
      of.flotilla(["snapshot", "restore", "base", "--discard", "--timeout", "600"]);
    const background = (...args: string[]) =>
      spawn(...cluster.command([...args, "--name", cluster.name]), {
        env: { ...process.env, ...cluster.environment },
        stdio: "ignore",
      });
    const onWorker = (script: string) =>
      ok(...cluster.command(["ssh", "--name", cluster.name, "worker1", script]), {
        env: cluster.environment,
      });
    const flotillad = () => findPid("flotillad.mjs", `--state-dir=${state}`);
    const agent = (node: string) =>
      findPid("node-agent.mjs", `--name=${node}`, `--socket-dir=${state}/run/agents`);

    async function loadImage(version: string): Promise<string> {
      const rootfs = busyboxRootfs(cluster.home);
      const archive = join(cluster.home, "image.tar");
      chmodSync(rootfs, 0o755);
      writeFileSync(join(rootfs, "version"), version);
      await ok("ln", ["-s", "busybox", join(rootfs, "bin/usleep")]);
      await packDirectory(
        rootfs,
        { name: LOADED, cmd: ["sh"], env: { PATH: "/bin" } },
        archive,
        process.arch,
      );
      await cluster.flotilla(["image", "load", archive]);
      return rootfs;
    }

    before(async () => {
      if (uid === undefined) await cluster.useSparseDisk(8 * 2 ** 30);
      await cluster.flotilla(["up", "--config", "-"], { stdin: CONFIG });
      const archive = join(cluster.home, "rootfs.tar");
      await ok("tar", ["-C", await loadImage("first"), "-cf", archive, "."]);
      await cluster.flotilla(["image", "add", ADDED, "--path", archive, "--env", "PATH=/bin"]);
      await cluster.fastKubectl("wait", "--for=create", "serviceaccount/default", "--timeout=5m");
      for (const name of ["db", "writer"]) await createClaim(cluster, name, "16Mi");
      await pinnedPod(cluster, {
        name: "db",
        node: "cp1",
        image: ADDED,
        script: "sleep 9999",
        claim: "db",
      });
      await shell(
        cluster,
        "db",
        "echo saved >/data/marker; chmod 640 /data/marker; busybox ln -s /etc/passwd /data/link",
      );
      await cluster.apply(JSON.stringify(WRITER));
      await cluster.fastKubectl("wait", "--for=condition=Ready", "pod/writer", "--timeout=5m");
    });
    after(() => cluster.destroy());

    test("a save under writes leaves the cluster running", async () => {
      let saved = false;

      const count = async (n: number) => {
        await shell(cluster, "db", `echo ${n} >/data/next; busybox mv /data/next /data/count`);
        await cluster.apply(
          JSON.stringify({
            apiVersion: "v1",
            kind: "ConfigMap",
            metadata: { name: "count" },
            data: { n: `${n}` },
          }),
        );
      };

      await count(1);
      const counting = (async () => {
        for (let n = 2; !saved; n++) await count(n);
      })();
      await cluster.flotilla(["snapshot", "save", "base"]).finally(() => (saved = true));
      await counting;

      assert.deepEqual(await snapshots(), ["base"]);
      assert.match(
        (await cluster.tryFlotilla(["snapshot", "save", "base"])).stderr,
        /snapshot "base" exists/,
      );

      const lines = await shell(cluster, "writer", "wc -l </data/lines");
      await eventually(
        "the writer goes on",
        async () => (await shell(cluster, "writer", "wc -l </data/lines")) !== lines,
      );
    });

    test("a restore undoes changes to objects, volumes, images, files and nodes, and revisions go forward", async () => {
      const kubeletConfig = onNode("worker1", "var/lib/kubelet/config.yaml");
      const original = readFileSync(kubeletConfig, "utf8");
      appendFileSync(kubeletConfig, "maxPods: 17\n");
      await shell(cluster, "db", "echo later >/data/marker; touch /data/new");
      await createClaim(cluster, "later", "16Mi");
      await pinnedPod(cluster, {
        name: "later",
        node: "worker1",
        image: ADDED,
        script: "sleep 987654",
        claim: "later",
      });
      await cluster.fastKubectl("delete", "pod", "writer");
      await loadImage("second");
      await cluster.flotilla(["image", "rm", ADDED]);
      await cluster.flotilla(["up", "--workers", "2"]);
      const revision = (await cluster.json("create", "configmap", "later")).metadata
        .resourceVersion;

      await restore();

      const pods = (await cluster.json("get", "pods")).items;
      assert.deepEqual(
        pods.map((pod: any) => [
          pod.metadata.name,
          pod.status.containerStatuses[0].ready,
          pod.status.containerStatuses[0].restartCount,
        ]),
        [
          ["db", true, 1],
          ["writer", true, 1],
        ],
      );
      assert.equal(
        await shell(cluster, "db", "cat /data/marker /version; ls /data | grep -c new; true"),
        "saved\nfirst0",
      );
      assert.equal(await shell(cluster, "writer", "cat /version"), "first");
      assert.equal(readFileSync(kubeletConfig, "utf8"), original);
      assert.deepEqual(
        [claims("worker1"), findPid("sleep", "987654"), existsSync(onNode("worker2", ""))],
        [1, Number.NaN, false],
      );
      assert.equal(
        await cluster.fastKubectl("get", "nodes", "-o", "name"),
        "node/cp1\nnode/worker1\n",
      );
      const maps = (await cluster.json("get", "configmaps")).items;
      assert.deepEqual(
        maps.map((map: any) => [
          map.metadata.name,
          Number(map.metadata.resourceVersion) > Number(revision),
        ]),
        [
          ["count", true],
          ["kube-root-ca.crt", true],
        ],
      );
      const watch = await cluster.kubectl(
        "get",
        "--raw",
        `/api/v1/configmaps?watch=1&resourceVersion=${revision}&timeoutSeconds=60`,
      );
      assert.equal(JSON.parse(watch).object.code, 410);
    });

    test("the snapshot is from one instant, across volumes and etcd", async () => {
      const [claim = "", scratch = ""] = (
        await shell(cluster, "writer", "wc -l </data/lines; wc -l </scratch/lines")
      ).split("\n");
      assert.ok(isOneAhead(claim, scratch), `${claim} and ${scratch} lines`);
      const inVolume = await shell(cluster, "db", "cat /data/count");
      const inEtcd = (await cluster.json("get", "configmap", "count")).data.n;
      assert.ok(isOneAhead(inVolume, inEtcd), `${inVolume} in the volume, ${inEtcd} in etcd`);
    });

    for (const victim of ["the CLI", "the node's agent", "flotillad"]) {
      test(`a frozen node resumes if ${victim} is killed`, async () => {
        const apiServer =
          (await cluster.status()).components.find(({ name }) => name === "kube-apiserver-cp1")
            ?.pid ?? 0;
        const isFrozen = () => readStat(apiServer)?.state === "T";

        // The save waits for this agent, with the other node frozen.
        const slow = agent("worker1");
        process.kill(slow, "SIGSTOP");
        const cli = background("snapshot", "save", "interrupted");
        const exited = once(cli, "exit");
        try {
          await until(isFrozen);
          process.kill(
            { "the CLI": cli.pid, flotillad: flotillad() }[victim] ?? agent("cp1"),
            "SIGKILL",
          );
          await until(() => !isFrozen());
        } finally {
          process.kill(slow, "SIGCONT");
        }

        assert.notEqual((await exited)[0], 0);
        await eventually(
          "nothing is left of it",
          () => readdirSync(join(state, "snapshots")).join() === "base",
        );
        await cluster.flotilla(["up"]); // it waits for the new agent or flotillad
        assert.equal(await shell(cluster, "writer", "echo running"), "running");
      });
    }

    test("a full disk fails a save and a restore, and changes nothing", {
      skip: uid !== undefined && "needs its own disk",
    }, async () => {
      await shell(cluster, "db", "echo current >/data/marker");
      const filler = join(cluster.stateDir, "filler");
      const { bavail, bsize } = statfsSync(state);
      await ok("fallocate", ["-l", String(bavail * bsize - 300 * 2 ** 20), filler]);
      try {
        assert.match(
          (await cluster.tryFlotilla(["snapshot", "save", "full"])).stderr,
          /is too full/,
        );
        assert.match(
          (await cluster.tryFlotilla(["snapshot", "restore", "base"])).stderr,
          /is too full.*The cluster is unchanged/,
        );
      } finally {
        rmSync(filler);
      }
      assert.deepEqual([await snapshots(), await marker()], [["base"], "current"]);
    });

    test("a file system that the user has mounted is saved with its cached writes, but can't hold a claim", {
      skip: uid !== undefined && "needs loop devices",
    }, async () => {
      const mount = "mkdir -p /mnt/disk && mount -o loop /opt/disk.img /mnt/disk";
      await onWorker(`truncate -s 16M /opt/disk.img && mkfs.ext4 -q /opt/disk.img && ${mount}`);
      await onWorker("echo unsynced >/mnt/disk/file");
      await cluster.flotilla(["snapshot", "save", "mounted"]);

      const image = join(state, "snapshots/mounted/nodes/worker1/opt/disk.img");
      const copy = join(cluster.home, "disk.img");
      copyFileSync(image, copy);
      await run("e2fsck", ["-y", copy]); // replays the journal
      assert.equal(await ok("debugfs", ["-R", "cat /file", copy]), "unsynced\n");
      await cluster.flotilla(["snapshot", "rm", "mounted"]);

      await cluster.apply(`
apiVersion: v1
kind: PersistentVolume
metadata: {name: mounted}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 8Mi}
  claimRef: {namespace: default, name: mounted}
  hostPath: {path: /mnt/disk/data}
`);
      await assert.rejects(
        cluster.flotilla(["snapshot", "restore", "base"]),
        /worker1: a PersistentVolume is on the file system that is mounted at \/mnt\/disk.*Nothing was erased/,
      );
    });

    test("a claim that contains a user's mount below /usr is refused too", async () => {
      await cluster.fastKubectl("delete", "pv", "mounted", "--ignore-not-found");
      await onWorker("mkdir -p /usr/local/data/disk && mount -t tmpfs tmpfs /usr/local/data/disk");
      await cluster.apply(`
apiVersion: v1
kind: PersistentVolume
metadata: {name: below-usr}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 8Mi}
  claimRef: {namespace: default, name: below-usr}
  hostPath: {path: /usr/local/data}
`);
      await assert.rejects(
        cluster.flotilla(["snapshot", "restore", "base"]),
        /mounted at \/usr\/local\/data\/disk.*Nothing was erased/,
      );

      await onWorker("umount /usr/local/data/disk");
      await cluster.flotilla(["snapshot", "save", "unmounted"]);
      await cluster.flotilla(["snapshot", "rm", "unmounted"]);
      await cluster.fastKubectl("delete", "pv", "below-usr");
    });

    test("the next flotillad finishes a restore, which also brings back a removed node", async () => {
      await shell(cluster, "db", "echo discarded >/data/marker");
      await cluster.fastKubectl("delete", "pod", "writer");
      await cluster.apply(UNPINNED_VOLUME);
      await onWorker("mkdir /mnt/unpinned");
      await cluster.fastKubectl("wait", "--for=jsonpath={.status.phase}=Bound", "pv/unpinned");
      const { code, stderr } = await cluster.tryFlotilla(["up", "--workers", "0", "--discard"]);
      assert.equal(code, 0, stderr);
      assert.match(stderr, /the claim default\/unpinned stays Bound, but loses/);
      const readRestoredRevision = () =>
        JSON.parse(readFileSync(join(state, "cluster.json"), "utf8")).restoredRevision;
      const earlier = readRestoredRevision();
      const daemon = flotillad();
      const exited = once(background("snapshot", "restore", "base", "--discard"), "exit");
      await until(() => readRestoredRevision() !== earlier, undefined, 10);
      process.kill(daemon, "SIGKILL");
      await exited;
      await eventually("the volume is restored", async () => (await marker()) === "saved", 600_000);
      assert.ok(Number(await shell(cluster, "writer", "wc -l </data/lines")) > 0);
    });

    test("a clone runs next to the original, with its own volumes and keys", async () => {
      const file = join(cluster.home, "base.tar.zst");
      await cluster.flotilla(["snapshot", "export", "base", file]);

      const clone = cluster.sibling("clone");
      try {
        await clone.flotilla(["up", "--from", file]);
        assert.equal(
          await shell(
            clone,
            "db",
            "cat /data/marker; busybox stat -c %a /data/marker; busybox readlink /data/link",
          ),
          "saved\n640\n/etc/passwd",
        );
        assert.equal(await shell(clone, "writer", "cat /version; test -s /scratch/lines"), "first");
        assert.match(
          await shell(clone, "writer", "nslookup kubernetes.default.svc.cluster.local"),
          /Name:/,
        );

        await shell(clone, "db", "echo cloned >/data/marker");
        assert.equal(await marker(), "saved");
        const ca = (of: TestCluster) =>
          shell(of, "db", "cat /var/run/secrets/kubernetes.io/serviceaccount/ca.crt");
        assert.notEqual(await ca(clone), await ca(cluster));
        assert.match(
          (await cluster.tryFlotilla(["up", "--from", file])).stderr,
          /cluster "snap" exists/,
        );

        await clone.flotilla(["stop"]);
        assert.match(
          (await clone.tryFlotilla(["snapshot", "restore", "base"])).stderr,
          /can't be saved first.*Nothing was erased/,
        );
        await restore(clone);
        assert.equal(await marker(clone), "saved");
      } finally {
        await clone.tryFlotilla(["down"]);
      }
    });

    test("an edited manifest is only cloned from a trusted file, and gets the clone's addresses", async () => {
      const manifest = "etc/kubernetes/manifests/kube-apiserver.yaml";
      appendFileSync(onNode("cp1", manifest), "# edited\n");
      await cluster.flotilla(["snapshot", "save", "edited"]);
      const file = join(cluster.home, "edited.tar.zst");
      await cluster.flotilla(["snapshot", "export", "edited", file]);
      await cluster.flotilla(["snapshot", "rm", "edited"]);
      assert.deepEqual(await snapshots(), ["base"]);

      await cluster.flotilla(["stop"]);
      const clone = cluster.sibling("trusted");
      try {
        const refused = await clone.tryFlotilla(["up", "--from", file]);
        assert.match(
          refused.stderr,
          new RegExp(
            `access to this host:\n     nodes/cp1/${manifest}: a file outside of the volumes\nflotilla: nothing was changed. If you trust`,
          ),
        );

        await clone.flotilla(["up", "--from", file, "--allow-host-access"]);
        assert.match(
          readFileSync(join(cluster.stateDir, "trusted/nodes/cp1", manifest), "utf8"),
          /# edited\n$/,
        );
        assert.equal(await marker(clone), "saved");
      } finally {
        await clone.tryFlotilla(["down"]);
      }
    });
  });
}
