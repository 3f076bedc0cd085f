import assert from "node:assert/strict";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { FAST_STARTUP_ENV, kubectl } from "@flotilla/testing/clients.ts";
import type { TestCluster } from "../../../support/cluster.ts";
import { ROOT } from "../../../support/run.ts";

const env = { ...FAST_STARTUP_ENV, PATH: `${dirname(kubectl())}:${process.env["PATH"]}` };

/** Runs lab solutions with `flotilla lab test`. */
const runLabTest = (cluster: TestCluster, ...args: string[]) =>
  cluster.tryFlotilla(["lab", "test", ...args], { env });

/**
 * Runs lab solutions: every step must be incomplete before its solution, and complete after it.
 * `npm test -- --labs` runs all labs.
 */
export function labSolutions(cluster: TestCluster, labs: string[]): void {
  for (const lab of labs) {
    test(`lab ${lab}: each step is completed by its solution, and not before`, async () => {
      const { code, stdout, stderr } = await runLabTest(cluster, lab, "--timeout", "300");
      assert.equal(code, 0, stdout + stderr);
    });
  }
}

/** Plays lab 1, which pauses the API servers, without a command that keeps running. */
export function labInOneTerminal(cluster: TestCluster): void {
  test("in one terminal, a lab measures between commands, and explains the steps that it has seen", async () => {
    const lab = async (...args: string[]) =>
      (await cluster.tryFlotilla(["lab", ...args, "--language", "en"], { env })).stdout;
    const servers = ["cp1", "cp2", "cp3"].map((node) => `kube-apiserver@${node}`);
    await lab("start", "components");
    try {
      const count = (await cluster.kubectl("get", "nodes", "-o", "name")).trim().split("\n").length;
      const { node } = await cluster.waitForLeader("kube-scheduler");
      await lab("answer", `count=${count}`, `leader=${node}`);
      assert.match(await lab("answer", "kubectl=no", "site=yes"), /Step 3 of 4/);

      // A second observer would run until the timeout, if it didn't yield to the first.
      await cluster.flotilla(["lab", "observe"], { env, timeoutMs: 60_000 });

      for (const server of servers) await cluster.flotilla(["pause", server]);
      let printed = await lab("answer", "page=yes");
      await eventually("the last step is shown", async () => {
        if (!printed.includes("Step 4 of 4")) printed = await lab("status");
        return printed.includes("Step 4 of 4");
      });
      assert.match(printed, /You\s+predicted\s+yes\.\s+In\s+your\s+run\s+it\s+was\s+yes/);
    } finally {
      await lab("stop");
    }
    // `lab stop` has resumed the API servers, which the last step asks of the learner.
    assert.match(await lab("ls"), /^01 +components .* 3\/4 /m);
  });
}

/** Tests the lab workflows of authors and learners. Nothing here kills a component. */
export function labsSuite(cluster: TestCluster): void {
  test("a solution that does nothing fails", async () => {
    const dir = mkdtempSync(join(tmpdir(), "flotilla-lab-"));
    try {
      mkdirSync(join(dir, "idle"));
      cpSync(join(ROOT, "learn/labs/03-labels"), join(dir, "idle"), { recursive: true });
      const file = join(dir, "idle/lab.yaml");
      const source = readFileSync(file, "utf8");
      // It needs no pods for that, which would take longer than the rest of this test.
      const changes: [RegExp, string][] = [
        [/blanks:\n.*/, 'solution: "true"'],
        [/^ {2}images: .*\n/m, ""],
        [/^ {2}setUp: \|\n( {4}.*\n)+/m, ""],
      ];
      const idle = changes.reduce((text, [pattern, replacement]) => {
        assert.match(text, pattern);
        return text.replace(pattern, replacement);
      }, source);
      writeFileSync(file, idle);
      const { code, stdout } = await runLabTest(cluster, join(dir, "idle"), "--timeout", "3");
      assert.equal(code, 1);
      assert.match(stdout, /✗ labels .*step "remove" was not done after its solution/);
    } finally {
      rmSync(dir, { recursive: true });
    }
  });

  test("a learner uses the CLI: start, answer, hint, status, results, stop", async () => {
    const lab = (...args: string[]) =>
      cluster.tryFlotilla(["lab", ...args, "--student", "ana", "--language", "es"], { env });
    const started = await lab("start", "leader-election");
    assert.equal(started.code, 0, started.stdout + started.stderr);
    assert.match(started.stdout, /Elección de líder en etcd[\s\S]*Paso 1 de 4: Encuentra al líder/);
    assert.match(started.stdout, /Atajos de failover: early-election, proposal-retry/);
    assert.match((await lab("hint")).stdout, /Pista 1 de 1/);
    assert.match((await lab("status")).stdout, /Queda una pregunta por responder/);
    assert.equal((await lab("answer", "leader=cp9")).code, 1);
    const leader = await cluster.waitForLeader("etcd");
    const answered = await lab("answer", `leader=${leader.node}`);
    assert.equal(answered.code, 0);
    assert.match(answered.stdout, /✓ Encuentra al líder[\s\S]*Paso 2 de 4: Predice/);
    assert.match((await lab("status")).stdout, /Paso 2 de 4: Predice/);
    const file = join(cluster.home, "ana.json");
    assert.equal((await lab("results", "--file", file)).code, 0);
    const verified = await lab("verify", file);
    assert.match(verified.stdout, /^ana +leader-election +1\/4 +0\/2 +1 .*correcto$/m);
    writeFileSync(file, readFileSync(file, "utf8").replace("cp9", "cp8"));
    assert.match((await lab("verify", file)).stdout, /MODIFICADO/);
    assert.match((await lab("stop")).stdout, /como antes/);
  });

  test("a lab doesn't start while kubectl uses another cluster", async () => {
    const other = join(cluster.home, "production");
    writeFileSync(other, "current-context: production\n");
    const { code, stderr } = await cluster.tryFlotilla(["lab", "start", "leader-election"], {
      env: { ...env, KUBECONFIG: `${other}:${cluster.kubeconfig}` },
    });
    assert.equal(code, 2);
    assert.match(stderr, /current context is "production".*kubectl config use-context flotilla-/);
  });

  test("after two labs are started concurrently, stop restores kubectl's original namespace", async () => {
    const namespace = () =>
      cluster.kubectl("config", "view", "--minify", "-o", "jsonpath={..namespace}");
    const before = await namespace();
    const lab = (...args: string[]) => cluster.tryFlotilla(["lab", ...args], { env });
    const started = await Promise.all([
      lab("start", "leader-election"),
      lab("start", "two-leaders"),
    ]);
    assert.deepEqual(
      started.map(({ code }) => code),
      [0, 0],
    );
    assert.match(await namespace(), /^lab-(leader-election|two-leaders)$/);
    await lab("stop");
    assert.equal(await namespace(), before);
  });
}
