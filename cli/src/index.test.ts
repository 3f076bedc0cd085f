import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import {
  check,
  createContext,
  createExperiment,
  readHostEnvironment,
  runExperiments,
  runLab,
} from "./index.ts";

const APPLICATION = join(import.meta.dirname, "../../examples/check");

function setUp(t: TestContext, signal?: AbortSignal) {
  const home = mkdtempSync(join(tmpdir(), "flotilla-library-"));
  t.after(() => rmSync(home, { recursive: true }));

  const output: string[] = [];
  const print = (text: string) => void output.push(text);
  const hostEnv = readHostEnvironment({ HOME: home });
  return { home, output, context: createContext({ hostEnv, print, printErr: print, signal }) };
}

test("a command prints to its context, and resolves to its exit code", async (t) => {
  const { context, output } = setUp(t);

  assert.equal(await runLab(context, { subcommand: "ls", output: "json" }), 0);
  assert.ok(JSON.parse(output.join("")).length > 0);
});

test("a command that can't begin throws", async (t) => {
  const { context } = setUp(t);

  const running = runExperiments(context, { name: "test", files: ["etcd-leader"] });
  await assert.rejects(running, { name: "NoClusterError" });
});

test("an interrupted check is aborted, and creates no cluster", async (t) => {
  const { context, output, home } = setUp(t, AbortSignal.abort());

  assert.equal(await check(context, { path: APPLICATION }), 3);
  assert.deepEqual(output, ["ABORTED: interrupted\n"]);
  assert.deepEqual(readdirSync(home), []);
});

test("a new experiment isn't named after the cluster", async (t) => {
  const { context, home } = setUp(t);
  const file = join(home, "new.yaml");
  const fault = {
    target: "etcd-leader",
    action: "pause",
    for: "7s",
    load: "etcd",
    recovery: "30s",
  };

  await createExperiment(context, { ...fault, file, name: "staging", experiment: "election" });
  assert.match(readFileSync(file, "utf8"), /name: election/);
});
