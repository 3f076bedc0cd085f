// `flotilla chaos explore` works on a clone, and leaves the user's cluster as it was.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { getTemporaryDirectory } from "@flotilla/cluster-spec";
import { commandLine } from "@flotilla/process/proc.ts";
import { allPids } from "@flotilla/supervisor";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { ok, ROOT } from "../../support/run.ts";
import { addBusybox } from "../../support/single-node.ts";
import { USERS } from "../../support/users.ts";

const TIMEOUT_MS = 900_000;
/** Users without root may be unable to read the cache that has the real kubectl. */
const KUBECTL = [process.execPath, join(ROOT, "dist/kubectl.mjs")];

const application = (image: string) => `
apiVersion: v1
kind: Service
metadata: {name: db}
spec: {selector: {app: db}, ports: [{port: 80}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: canary}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: db
          image: ${image}
          command: [sh, -c, "touch /data/index.html; exec httpd -f -h /data"]
          readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
          volumeMounts: [{name: data, mountPath: /data}, {name: cache, mountPath: /cache}]
      volumes: [{name: cache, emptyDir: {}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 16Mi}}}
`;

const SPEC = {
  steadyState: [{ name: "db", ready: { kind: "StatefulSet", name: "db" } }],
  load: [{ name: "db", perSecond: 2, timeout: "10s", http: { service: { name: "db" } } }],
  explore: { targets: [{ labelSelector: "app=db" }], actions: ["pod-kill"], maxFaults: 1 },
};

for (const { who, uid, skip } of USERS) {
  describe(`explore as ${who}`, { skip }, () => {
    const cluster = new TestCluster("original", uid);
    const temporaryDirectory = getTemporaryDirectory(cluster.stateDir);
    const shell = (script: string) => cluster.fastKubectl("exec", "db-0", "--", "sh", "-c", script);
    const listClones = () =>
      existsSync(temporaryDirectory) ? readdirSync(temporaryDirectory) : [];
    let canaries = {};

    const readCanaries = async () => ({
      files: await shell("cat /data/file /cache/file"),
      objects: await cluster.fastKubectl(
        "get",
        "namespaces,configmaps,persistentvolumes,pods",
        "-A",
        "-o=jsonpath={.items[*].metadata.uid} {.items[*].status.containerStatuses[*].restartCount}",
      ),
      snapshots: readdirSync(join(cluster.stateDir, cluster.name, "snapshots")),
      kubeconfig: readFileSync(cluster.kubeconfig, "utf8"),
    });

    /** Writes an experiment, and returns the arguments that explore it. */
    function prepare(name: string, fields: object): string[] {
      const file = join(cluster.home, `${name}.yaml`);
      const header = { apiVersion: "flotilla.dev/v1alpha1", kind: "Experiment" };
      const spec = { ...SPEC, ...fields };
      writeFileSync(file, JSON.stringify({ ...header, metadata: { name }, spec }));
      return [
        "chaos",
        "explore",
        file,
        "--seed=1",
        `--save=${join(cluster.home, `${name}-found.yaml`)}`,
      ];
    }

    async function flotilla(exitCode: number, args: string[]): Promise<string> {
      const { code, stdout, stderr } = await cluster.tryFlotilla(args, { timeoutMs: TIMEOUT_MS });
      assert.equal(code, exitCode, stdout + stderr);
      return stdout + stderr;
    }

    /** Kills only the CLI, as soon as it has printed something, and waits until nothing is left. */
    async function killAt(expected: RegExp, args: string[]): Promise<void> {
      const cli = spawn(...cluster.command(args), {
        env: { ...process.env, ...cluster.environment },
      });
      let output = "";
      for (const stream of [cli.stdout, cli.stderr]) {
        stream.on("data", (text) => {
          output += text;
          if (expected.test(output)) cli.kill("SIGKILL");
        });
      }
      assert.deepEqual(await once(cli, "close"), [null, "SIGKILL"], output);

      await eventually("the clone is deleted", () => listClones().length === 0);
      await eventually("its processes are gone", () =>
        allPids().every((pid) => !String(commandLine(pid)).includes(temporaryDirectory)),
      );
    }

    before(async () => {
      await cluster.flotilla(["up", "--runtime=process", "--control-planes=1", "--workers=1"]);
      await cluster.apply(application(await addBusybox(cluster)));
      await cluster.fastKubectl("rollout", "status", "statefulset/db", "--timeout=5m");
      await shell("echo seeded | tee /data/file /cache/file");
      await cluster.flotilla(["snapshot", "save", "seeded"]);
      await shell("echo precious | tee /data/file /cache/file");
      canaries = await readCanaries();
    });
    after(() => cluster.destroy());

    test("kill -9 leaves nothing, while the cluster is copied or while copies run", async () => {
      await killAt(/Pausing the nodes/, prepare("early", {}));
      await killAt(/on copy \d:/, [...prepare("late", {}), "--parallel=2"]);
      assert.deepEqual(await readCanaries(), canaries);
    });

    test("--keep leaves the clone, which has the data of the file's snapshot", async (t) => {
      const args = [...prepare("kept", { snapshot: "seeded" }), "--keep", "--for=1ms"];
      // The verdict doesn't matter here.
      const { stdout, stderr } = await cluster.tryFlotilla(args, { timeoutMs: TIMEOUT_MS });
      const [name = assert.fail(stdout + stderr)] = listClones();
      const down = cluster.command(["down", `--name=${name}`, `--state-dir=${temporaryDirectory}`]);
      t.after(() => ok(...down, { env: cluster.environment }));

      const kubeconfig = `--kubeconfig=${join(temporaryDirectory, name, "admin.conf")}`;
      const data = await cluster.kubectl(kubeconfig, "exec", "db-0", "--", "cat", "/data/file");
      assert.equal(data, "seeded\n");
      assert.deepEqual(await readCanaries(), canaries);
    });

    test("a search destroys only the clone's data, and what it finds fails on the cluster too", async () => {
      const inPod = (script: string) => [...KUBECTL, "exec", "db-0", "--", "sh", "-c", script];
      const { nodes } = await cluster.status();
      const original = `${nodes[0]?.address}:6443`;
      const args = prepare("destructive", {
        beforeFaults: [
          { name: "erase", command: inPod("grep precious /data/file && rm /data/file") },
          { name: "delete", command: [...KUBECTL, "delete", "configmap", "canary"] },
          { name: "call", command: inPod(`timeout 2 wget -O- http://${original}/; true`) },
        ],
        checks: [{ name: "cache", command: inPod("cat /cache/file") }],
      });

      const output = await flotilla(1, [...args, "--runs=1", "--allow-host-commands"]);
      assert.match(output, /^FAILED: .*cache.*Reproduced in 1 of 1 run/ms);
      const report = readFileSync(/^Report: (.*)/m.exec(output)?.[1] ?? "", "utf8");
      for (const text of [output, report]) assert.ok(text.includes(`${original} (TCP)`), output);
      assert.deepEqual([await readCanaries(), listClones()], [canaries, []]);

      const found = join(cluster.home, "destructive-found.yaml");
      assert.match(
        await flotilla(1, ["chaos", "run", found, "--allow-host-commands"]),
        /^FAILED.*cache/ms,
      );
    });

    test("a claim on a file system that the user has mounted is refused, not cloned empty", async () => {
      const mount = "mkdir /mnt/disk && mount -t tmpfs tmpfs /mnt/disk";
      const ssh = cluster.command(["ssh", `--name=${cluster.name}`, "worker1", mount]);
      await ok(...ssh, { env: cluster.environment });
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
        cluster.flotilla([...prepare("mounted", {}), "--for=1ms"]),
        /a PersistentVolume is on the file system that is mounted at \/mnt\/disk/,
      );

      await cluster.flotilla(["snapshot", "save", "partial", "--skip-external-volumes"]);
      await assert.rejects(
        cluster.flotilla([...prepare("partial", { snapshot: "partial" }), "--for=1ms"]),
        /snapshot "partial" can't be cloned/,
      );
      assert.deepEqual(listClones(), []);
    });
  });
}
