// Runs `flotilla check` on the applications in examples/check. FLOTILLA_TEST_RUNS repeats each
// flaw, and FLOTILLA_TEST_UPSTREAM names a directory for `flotilla check --upstream`.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { helm, kubectl } from "@flotilla/testing/clients.ts";
import { parseAllDocuments, stringify } from "yaml";
import { TestCluster } from "../../support/cluster.ts";
import { saveNodeImage } from "../../support/images.ts";
import { ok, ROOT } from "../../support/run.ts";

const RUNS = Number(process.env["FLOTILLA_TEST_RUNS"] ?? 1);
const UPSTREAM = process.env["FLOTILLA_TEST_UPSTREAM"];
const EXAMPLES = join(ROOT, "examples/check");
const REPAIRED = join(EXAMPLES, "repaired");
const TIMEOUT_MS = 900_000;

/** A scenario that shows each flaw, and whether the manifests can fix it. */
const FLAWS: Record<string, [scenario: string, hasPatch: boolean]> = {
  "no-prestop": ["rollout-web", true],
  "sigterm-ignored": ["scale-down-web", false],
  "requests-cut-off": ["rollout-web", false],
  "grace-period-too-short": ["rollout-web", true],
  "no-readiness-probe": ["rollout-web", true],
  "single-replica": ["crash-web", true],
  "replicas-on-one-node": ["power-failure", true],
  "replicas-in-one-zone": ["zone-failure", true],
  "no-budget": ["drain", true],
  "budget-blocks-drain": ["drain", true],
  "liveness-checks-dependency": ["dependency-down", true],
  "no-client-timeout": ["dependency-slow", false],
  "no-reconnection": ["dependency-down", false],
};

const GATEWAY = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: shop}
spec: {gatewayClassName: flotilla, listeners: [{name: http, protocol: HTTP, port: 80}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec: {parentRefs: [{name: shop}], rules: [{backendRefs: [{name: web, port: 80}]}]}
`;

const PRODUCTION = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: gp3, accessModes: [ReadWriteOnce], resources: {requests: {storage: 500Gi}}}
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: env}
spec: {data: [{secretKey: TOKEN, remoteRef: {key: shop}}]}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: web}
spec: {hosts: [shop.test], gateways: [edge], http: [{route: [{destination: {host: web}}]}]}
`;

describe("flotilla check", () => {
  const cluster = new TestCluster("check");

  before(async () => {
    const flags = ["--runtime=process", "--control-planes=1", "--workers=2"];
    await cluster.flotilla(["up", ...flags], { timeoutMs: TIMEOUT_MS });
    await cluster.flotilla(["image", "load", await saveNodeImage(cluster.home)]);
  });

  after(() => cluster.destroy());

  async function check(...args: string[]) {
    const reports = mkdtempSync(join(cluster.home, "reports-"));
    const upstream = UPSTREAM ? [`--upstream=${UPSTREAM}`] : [];
    const { code, stdout, stderr } = await cluster.tryFlotilla(
      ["check", ...args, ...upstream, `--report=${reports}`, "--output=json"],
      { timeoutMs: TIMEOUT_MS, env: { PATH: `${dirname(helm())}:${process.env["PATH"]}` } },
    );
    const report = stdout ? JSON.parse(stdout) : undefined;
    const ids: string[] = report?.findings.map(({ id }: { id: string }) => id);
    return { code, report, ids, stderr, directory: join(reports, readdirSync(reports)[0] ?? "") };
  }

  const temporary = join(cluster.stateDir, ".temporary");

  /** What a check must leave as it is. */
  const readState = async () => [
    await cluster.fastKubectl("get", "namespaces", "-o", "name"),
    await cluster.fastKubectl("get", "nodes", "-o", "jsonpath={..unschedulable}"),
    await cluster.fastKubectl("get", "pods", "-o", "jsonpath={..metadata.uid} {..restartCount}"),
    await cluster.flotilla(["image", "ls"]),
    readFileSync(cluster.kubeconfig, "utf8"),
  ];

  test("there is a test for each example", () => {
    assert.deepEqual(readdirSync(join(EXAMPLES, "flaws")), Object.keys(FLAWS).sort());
  });

  for (let i = 1; i <= RUNS; i++) {
    for (const [flaw, [scenario, hasPatch]] of Object.entries(FLAWS)) {
      test(`${flaw} is the only finding in ${scenario} (run ${i})`, async () => {
        const flags = [`--scenario=${scenario}`, ...(i > 1 ? ["--no-proof"] : [])];
        const { code, report, ids, stderr } = await check(join(EXAMPLES, "flaws", flaw), ...flags);

        assert.deepEqual([code, ids], [1, [`${flaw}-web`]], stderr);
        const helpful = report.findings[0].trials.find(({ outcome }: any) => outcome === "helped");
        if (i === 1) assert.equal(helpful?.after.verdict, hasPatch ? "passed" : undefined, stderr);
      });
    }
  }

  test("the repaired application has no finding in any scenario", async () => {
    const before = await readState();
    const { code, ids, report, stderr } = await check(REPAIRED);

    assert.deepEqual([code, ids, report.scenarios.length], [0, [], 14], stderr);
    assert.deepEqual(await readState(), before);
  });

  test("a running application is copied, and its experiment and patch work on the original", async () => {
    await cluster.fastKubectl("apply", "-k", join(EXAMPLES, "flaws/no-readiness-probe"));
    await cluster.fastKubectl("create", "ingress", "web", "--rule=shop.test/*=web:80");
    await cluster.fastKubectl(
      "wait",
      "--for=condition=Available",
      "deployments",
      "--all",
      "--timeout=5m",
    );
    const before = await readState();

    const { ids, report, directory, stderr } = await check(
      "-n",
      "default",
      "--scenario=rollout-web",
    );
    assert.deepEqual(ids, ["no-readiness-probe-web"], stderr);
    assert.match(report.plan.Requests, /through the Ingress/);
    assert.deepEqual(await readState(), before);

    const experiment = join(directory, "experiments/rollout-web.yaml");
    const runExperiment = () =>
      cluster.tryFlotilla(["chaos", "run", experiment], { timeoutMs: TIMEOUT_MS });
    assert.equal((await runExperiment()).code, 1);

    const patch = join(directory, report.findings[0].patches[0]);
    await cluster.kubectl("patch", "deployment", "web", `--patch-file=${patch}`);
    await cluster.kubectl("rollout", "status", "deployment/web");
    const { code, stdout } = await runExperiment();
    assert.equal(code, 0, stdout);
  });

  test("a StatefulSet behind a Gateway and a DaemonSet are checked", async () => {
    const manifests = await cluster.kubectl(
      "kustomize",
      join(EXAMPLES, "flaws/no-readiness-probe"),
    );
    const objects = parseAllDocuments(manifests).map((each) => each.toJS());
    for (const object of objects.filter(({ kind }) => kind === "Deployment")) {
      const { spec } = object;
      object.kind = object.metadata.name === "web" ? "StatefulSet" : "DaemonSet";
      delete spec.template.spec.topologySpreadConstraints;
      if (object.kind === "DaemonSet") delete spec.replicas;
    }
    const file = join(cluster.home, "kinds.yaml");
    writeFileSync(file, [...objects.map((each) => stringify(each)), GATEWAY].join("\n---\n"));

    const { ids, report, stderr } = await check(file, "--scenario=rollout");
    assert.match(report.plan.Requests, /through the Gateway/, stderr);
    assert.deepEqual([ids, report.scenarios.length], [["no-readiness-probe-web"], 2], stderr);
    assert.equal(report.findings[0].certainty, "proved", stderr);
  });

  test("production's manifests are adapted, and their volume blocks a rollout", async () => {
    const manifests = await cluster.kubectl("kustomize", REPAIRED);
    const objects = parseAllDocuments(manifests).map((each) => each.toJS());
    const { spec } = objects.find(
      ({ kind, metadata }) => kind === "Deployment" && metadata.name === "web",
    );
    const pod = spec.template.spec;
    Object.assign(pod, {
      nodeSelector: { pool: "apps" },
      priorityClassName: "high",
      serviceAccountName: "web",
    });
    Object.assign(pod.containers[0], {
      envFrom: [{ secretRef: { name: "env" } }],
      resources: { requests: { cpu: "30" } },
    });
    spec.replicas = 1;
    delete pod.topologySpreadConstraints;
    pod.volumes.push({ name: "data", persistentVolumeClaim: { claimName: "data" } });
    pod.containers[0].volumeMounts.push({ name: "data", mountPath: "/data" });

    const file = join(cluster.home, "production.yaml");
    writeFileSync(file, [...objects.map((each) => stringify(each)), PRODUCTION].join("\n---\n"));
    const config = `--config=${join(cluster.home, "check.yaml")}`;
    await cluster.flotilla(["check", file, config, "--init"]);
    assert.match(
      (await cluster.tryFlotilla(["check", file, config, "--init"])).stderr,
      /already exists/,
    );
    assert.match(
      await cluster.flotilla(["check", file, config, "--dry-run"], { timeoutMs: TIMEOUT_MS }),
      /3 pods started/,
    );

    const { ids, report, stderr } = await check(
      file,
      config,
      "--scenario=rollout-web",
      "--no-proof",
    );
    assert.deepEqual(ids, ["volume-attached-elsewhere-web"], stderr);
    assert.match(report.plan.Requests, /shop.test\/ through the Ingress/);
  });

  test("an upgrade from a Git revision finds a migration, and passes once it is repaired", async () => {
    const chart = join(cluster.home, "chart");
    cpSync(join(EXAMPLES, "upgrade"), chart, { recursive: true });
    const git = (...args: string[]) =>
      ok("git", ["-C", chart, "-c", "user.name=a", "-c", "user.email=a@a.test", ...args]);
    writeFileSync(join(chart, "production.yaml"), "version: 1");
    await git("init", "--initial-branch=main");
    await git("add", ".");
    await git("commit", "--message=Version 1");
    writeFileSync(join(chart, "production.yaml"), "version: 2");
    const flags = [`--values=${chart}/production.yaml`, "--from=main", "--request=web/"];

    const { ids, report, stderr } = await check(chart, ...flags, "--scenario=rollback");
    assert.deepEqual(ids, ["rollback-fails", "migration-breaks-old-pods-migrate"], stderr);
    assert.match(report.findings[1].text, /column \\"name\\" does not exist/);
    assert.deepEqual([report.findings[1].certainty, report.findings[1].age], ["observed", "new"]);

    const repaired = await check(
      chart,
      ...flags,
      "--scenario=rollback",
      "--set=keepOldColumn=true",
    );
    assert.deepEqual([repaired.code, repaired.report?.scenarios.length], [0, 2], repaired.stderr);
    assert.match(
      repaired.report.conditions["Values from"],
      /production.yaml, --set keepOldColumn$/,
    );
  });

  /** Writes the manifests of an example with a change, and returns their path. */
  async function writeVersion(example: string, name: string, change = (text: string) => text) {
    const file = join(cluster.home, `${name}.yaml`);
    writeFileSync(file, change(await cluster.kubectl("kustomize", join(EXAMPLES, example))));
    return file;
  }

  test("an upgrade that changes a selector is rejected", async () => {
    const old = await writeVersion("repaired", "old");
    const file = await writeVersion("repaired", "new", (text) =>
      text.replaceAll("app: web", "app: shop"),
    );
    const { ids, stderr } = await check(file, `--from=${old}`, "--scenario=upgrade");
    assert.equal(ids?.[0], "changed-selector-web", stderr);
  });

  test("a flaw that the old version has too isn't new", async () => {
    const old = await writeVersion("flaws/no-prestop", "old");
    const file = await writeVersion("flaws/no-prestop", "new", (text) =>
      text.replace("http://api/", "http://api/v2"),
    );
    const { ids, report, stderr } = await check(file, `--from=${old}`, "--scenario=upgrade");
    const [{ age, certainty } = {}] = report?.findings ?? [];
    assert.deepEqual([ids, age, certainty], [["no-prestop-web"], "old", "proved"], stderr);
  });

  /** Starts a check in a process group of its own, and resolves once that drains a node. */
  async function startDrain() {
    const [command, args] = cluster.command(["check", REPAIRED, "--scenario=drain"]);
    const env = { ...process.env, ...cluster.environment };
    const child = spawn(command, args, {
      env,
      stdio: ["ignore", "pipe", "ignore"],
      detached: true,
    });
    const finished = Promise.all([text(child.stdout), once(child, "exit")]);

    await eventually("a node is cordoned", async () => {
      const kubeconfig = join(temporary, readdirSync(temporary)[0] ?? "", "admin.conf");
      const nodes = await ok(kubectl(), [`--kubeconfig=${kubeconfig}`, "get", "nodes"]);
      return nodes.includes("SchedulingDisabled");
    }).catch((error) => {
      child.kill();
      throw error;
    });
    return { finished, kill: (signal: NodeJS.Signals) => process.kill(-child.pid!, signal) };
  }

  test("an interruption during a drain yields a report, and deletes the cluster", async () => {
    const before = await readState();
    const { finished, kill } = await startDrain();
    kill("SIGINT");

    const [stdout, [code]] = await finished;
    assert.equal(code, 3);
    assert.match(stdout, /ABORTED: .* before the check was interrupted/);
    assert.deepEqual([await readState(), readdirSync(temporary)], [before, []]);
  });

  test("the temporary cluster is deleted after SIGKILL too", async () => {
    const before = await readState();
    (await startDrain()).kill("SIGKILL");

    await eventually("it is gone", () => readdirSync(temporary).length === 0);
    assert.deepEqual(await readState(), before);
  });

  test("a copy can neither write the user's files nor call the user's cluster", async () => {
    const canary = join(cluster.home, "canary");
    writeFileSync(canary, "precious");
    const address = await cluster.fastKubectl(
      "get",
      "service",
      "kubernetes",
      "-o",
      "jsonpath={.spec.clusterIP}",
    );
    const script = `
      fs.writeFileSync("/host/canary", "lost");
      net.connect(443, "${address}", () => process.exit(0)).on("error", () => process.exit(1));
      setTimeout(() => process.exit(1), 1000);`;
    const labels = { app: "rogue" };
    const init = {
      name: "init",
      image: "node:26-alpine",
      command: ["node", "--eval", script],
      securityContext: { privileged: true },
      volumeMounts: [{ name: "host", mountPath: "/host" }],
    };
    const pod = {
      initContainers: [init],
      containers: [{ name: "main", image: "node:26-alpine", command: ["node", "--eval", ""] }],
      volumes: [{ name: "host", hostPath: { path: cluster.home, type: "DirectoryOrCreate" } }],
    };
    const spec = {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: pod },
    };
    const file = join(cluster.home, "rogue.yaml");
    writeFileSync(
      file,
      stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "rogue" }, spec }),
    );

    const { code, stderr } = await check(file, "--timeout=10");
    assert.equal(code, 3);
    assert.ok(stderr.includes(`--allow-egress ${address}:443`), stderr);
    assert.equal(readFileSync(canary, "utf8"), "precious");
  });

  test("an application that doesn't start is diagnosed", async () => {
    const file = join(cluster.home, "typo.yaml");
    const flags = ["--image=node:26-alpine", "--dry-run=client", "-o", "yaml", "--", "nod"];
    writeFileSync(file, await cluster.fastKubectl("create", "deployment", "typo", ...flags));

    const { code, stderr } = await check(file, "--timeout=8");
    assert.equal(code, 3);
    assert.match(stderr, /doesn't start: .*typo-.*✗ .*nod/s);
  });
});
