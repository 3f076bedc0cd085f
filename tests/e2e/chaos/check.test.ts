// Runs `flotilla check` on the applications in examples/check. FLOTILLA_TEST_RUNS repeats each
// flaw, and FLOTILLA_TEST_UPSTREAM names a directory for `flotilla up --upstream`.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { parseAllDocuments, stringify } from "yaml";
import { TestCluster } from "../../support/cluster.ts";
import { saveNodeImage } from "../../support/images.ts";
import { ROOT } from "../../support/run.ts";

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

describe("flotilla check", () => {
  const cluster = new TestCluster("check");

  before(async () => {
    const flags = [
      "--runtime=process",
      "--control-planes=1",
      "--workers=3",
      "--proxy-mode=nftables",
    ];
    const upstream = UPSTREAM ? [`--upstream=${UPSTREAM}`] : [];
    await cluster.flotilla(["up", ...flags, ...upstream], { timeoutMs: TIMEOUT_MS });
    await cluster.flotilla(["image", "load", await saveNodeImage(cluster.home)]);
  });

  after(() => cluster.destroy());

  async function check(...args: string[]) {
    const reports = mkdtempSync(join(cluster.home, "reports-"));
    const { code, stdout, stderr } = await cluster.tryFlotilla(
      ["check", ...args, `--report=${reports}`, "--output=json"],
      { timeoutMs: TIMEOUT_MS },
    );
    const report = stdout ? JSON.parse(stdout) : undefined;
    const ids: string[] = report?.findings.map(({ id }: { id: string }) => id);
    return { code, report, ids, stderr, directory: join(reports, readdirSync(reports)[0] ?? "") };
  }

  /** What a check must leave as it is. */
  const readState = async () => [
    await cluster.fastKubectl("get", "namespaces", "-o", "name"),
    await cluster.fastKubectl("get", "nodes", "-o", "jsonpath={..unschedulable}"),
    await cluster.fastKubectl("get", "pods", "-o", "jsonpath={..metadata.uid} {..restartCount}"),
    await cluster.flotilla(["image", "ls"]),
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
        const { proof } = report.findings[0];
        if (i === 1) assert.equal(proof?.after.verdict, hasPatch ? "passed" : undefined, stderr);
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
    assert.equal(report.findings[0].proof.after.verdict, "passed", stderr);
  });

  test("an interruption during a drain leaves the cluster as it was", async () => {
    const before = await readState();
    const [command, args] = cluster.command(["check", REPAIRED, "--scenario=drain"]);
    const env = { ...process.env, ...cluster.environment };
    const child = spawn(command, args, { env, stdio: ["ignore", "pipe", "ignore"] });
    const finished = Promise.all([text(child.stdout), once(child, "exit")]);

    await eventually(
      "a node is cordoned",
      async () => (await readState())[1] !== before[1],
    ).finally(() => child.kill("SIGINT"));
    const [stdout, [code]] = await finished;
    assert.equal(code, 3);
    assert.match(stdout, /ABORTED: .* before the check was interrupted/);
    assert.deepEqual(await readState(), before);
  });

  test("an application that doesn't start is diagnosed", async () => {
    const file = join(cluster.home, "typo.yaml");
    const flags = ["--image=node:24-alpine", "--dry-run=client", "-o", "yaml", "--", "nod"];
    writeFileSync(file, await cluster.fastKubectl("create", "deployment", "typo", ...flags));

    const { code, stderr } = await check(file, "--timeout=8");
    assert.equal(code, 3);
    assert.match(stderr, /doesn't start: .*typo-.*✗ .*nod/s);
  });
});
