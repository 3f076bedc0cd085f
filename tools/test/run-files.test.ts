import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { cpuBreakdown, readResults } from "./results.ts";

const directory = mkdtempSync(join(tmpdir(), "flotilla-runner-"));
after(() => rmSync(directory, { recursive: true }));

/** How long a test file may take, in seconds. */
let timeoutSeconds = 60;

/**
 * Runs test files as `npm test` does. Returns the outcome of each test, with the error of those
 * that failed.
 */
async function outcomes(...sources: string[]): Promise<string[]> {
  const results = join(directory, "results.jsonl");
  rmSync(results, { force: true });
  const files = sources.map((source, index) => {
    const file = join(directory, `some${index || ""}.test.mjs`);
    writeFileSync(file, `import { beforeEach, describe, test } from "node:test";\n${source}`);
    return file;
  });
  const child = spawn(
    process.execPath,
    [
      join(import.meta.dirname, "run-files.ts"),
      "--results",
      results,
      "--timeout",
      String(timeoutSeconds),
      "--fail-fast",
      "--",
      ...files,
    ],
    { stdio: "ignore" },
  );
  const [code] = await once(child, "exit");
  const found = readResults(results, files, code === 0);
  const finished = found.filter(({ outcome }) => outcome !== undefined);
  return finished.map(
    ({ outcome, reason, error = "" }) =>
      `${outcome}: ${reason}${error && ` (${error.replace(directory, "")})`}`,
  );
}

test("unhandled rejections and uncaught exceptions fail the test that caused them", async () => {
  const waits = `new Promise((resolve) => setTimeout(resolve, 200))`;
  const source = `
    test("good", () => {});
    test("nobody waits for its promise", async () => { await null; Promise.reject(new Error("lost")); await ${waits}; });
    test("its timer throws", async () => { await null; setTimeout(() => { throw new Error("late"); }); await ${waits}; });
    test("good again", () => ${waits});`;
  assert.deepEqual(await outcomes(source), [
    "passed: good",
    "failed: nobody waits for its promise (lost)",
    "failed: its timer throws (late)",
    "passed: good again",
  ]);
});

test("an error that a test causes after it has finished still fails the run", async () => {
  const source = `
    const { promise, resolve } = Promise.withResolvers();
    test("leaks", () => void promise.then(() => setTimeout(() => { throw new Error("late"); })));
    test("next", async () => { resolve(); await new Promise((done) => setTimeout(done, 200)); });`;
  assert.ok((await outcomes(source)).some((outcome) => outcome.startsWith("failed: ")));
});

test("the error of a suite's failed hook is reported", async () => {
  const source = `
    import { before } from "node:test";
    describe("group", () => { before(() => { throw new Error("no cluster"); }); test("never runs", () => {}); });`;
  assert.ok((await outcomes(source)).includes("failed: group (no cluster)"));
});

test("files share a process, but not their hooks, and one that can't be loaded counts as failed", async () => {
  const hook = "let calls = 0;\nbeforeEach(() => calls++);\n";
  const [lost, ...others] = await outcomes(
    'import "./nowhere.mjs";',
    `${hook}test("one call", () => { if (calls !== 1) throw new Error(calls); });`,
    `${hook}test("one, too", () => { if (calls !== 1) throw new Error(calls); });`,
  );
  assert.match(lost ?? "", /^failed: .*some.test.mjs \(Cannot find module .*nowhere.mjs/);
  assert.deepEqual(others, ["passed: one call", "passed: one, too"]);
});

test("a test that hangs times out with its file, and the next file runs", async () => {
  const hangs = `test("hangs", ({ signal }) => new Promise(() => {
    const timer = setInterval(() => {}, 1000);
    signal.addEventListener("abort", () => clearInterval(timer));
  }));`;
  timeoutSeconds = 5;
  const [hung, file, ...others] = await outcomes(hangs, 'test("good", () => {});');
  timeoutSeconds = 60;
  assert.match(hung ?? "", /^failed: hangs/);
  assert.match(file ?? "", /^failed: .*some.test.mjs .*timed out after 5000ms/);
  assert.deepEqual(others, ["passed: good"]);
});

test("a test that exits its process counts as failed, and its file is named", async () => {
  const wait = "await new Promise((resolve) => setTimeout(resolve, 100));";
  assert.deepEqual(
    await outcomes(
      `test("good", () => {});\ntest("exits", async () => { ${wait} process.exit(0); });`,
    ),
    [
      "passed: good",
      'failed: the process exited during "exits", before all tests had run (it ran /some.test.mjs)',
    ],
  );
});

test("a failed test that leaves a server open doesn't keep its process waiting", async () => {
  const source = `
    import { createServer } from "node:net";
    test("leaks", () => { createServer().listen(0, "127.0.0.1"); throw new Error("wrong"); });`;
  assert.deepEqual(await outcomes(source), ["failed: leaks (wrong)"]);
});

test("a poll gives up after seconds, unless its file has started a process", async () => {
  // The pauses between 100 attempts add up to 23 seconds, but take no time here.
  const polling = (name: string, first: string) => `
    import { spawn } from "node:child_process";
    import { until } from "${import.meta.resolve("@flotilla/testing")}";
    test("${name}", (t) => {
      ${first};
      t.mock.method(globalThis, "setTimeout", (resume) => setImmediate(resume));
      let attempts = 0;
      return until(() => { if (++attempts < 100) throw new Error("not yet"); });
    });`;
  assert.deepEqual(await outcomes(polling("spawns", 'spawn("true")'), polling("pure", "")), [
    "passed: spawns",
    "failed: pure (not yet)",
  ]);
});

test("CPU time is summed by category, and the remainder is attributed to clusters", () => {
  const used = (file: string, loadCpuSeconds: number, cpuSeconds: number) => [
    { file: join(process.cwd(), file), loadCpuSeconds },
    { file: join(process.cwd(), file), cpuSeconds },
  ];
  const results = [
    ...used("services/etcd/src/simulation/bugs.test.ts", 1, 20),
    ...used("services/etcd/src/integration/etcdctl.test.ts", 1, 7),
    ...used("tests/e2e/cluster/transcripts.test.ts", 2, 80),
    ...used("packages/api/src/quantity.test.ts", 1, 3),
  ];
  const lines = cpuBreakdown(results, 200).split("\n");
  const sums = lines.map((line) => Number.parseInt(line, 10));
  assert.deepEqual(sums, [5, 20, 7, 80, 3, 85]);
});
