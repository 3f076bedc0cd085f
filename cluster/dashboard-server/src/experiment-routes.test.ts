// Requires: linux
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { clusterLayout } from "@flotilla/cluster-spec";
import type { ExperimentRun } from "@flotilla/recording";
import { eventually } from "@flotilla/testing";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { experimentRoutes } from "./experiment-routes.ts";
import type { HtmlPage } from "./http/handler.ts";

const PROCESS_RECORDS = join(
  dirname(fileURLToPath(import.meta.url)),
  "../../../packages/process/src/process-records.ts",
);
const TIMEOUT_MS = 60_000;
const dir = mkdtempSync(join(tmpdir(), "flotilla-experiments-"));
after(() => rmSync(dir, { recursive: true }));
const layout = clusterLayout(join(dir, "test"));
const runningDir = join(layout.run, "experiments");
for (const part of ["dist", "examples/chaos", ".reports"]) {
  mkdirSync(join(dir, part), { recursive: true });
}
mkdirSync(runningDir, { recursive: true });
writeFileSync(
  join(dir, "examples/chaos/a.yaml"),
  "kind: Experiment\nmetadata: {name: a}\nspec: {description: Breaks a}\n",
);
writeFileSync(join(dir, ".reports/a-1.html"), "<h1>a</h1>");
/** A fake CLI whose experiment runs until it is interrupted. */
writeFileSync(
  join(dir, "dist/cli.mjs"),
  `import { writeFileSync } from "node:fs";
   import { publishProcessRecord } from ${JSON.stringify(PROCESS_RECORDS)};
   const withdraw = publishProcessRecord(${JSON.stringify(runningDir)}, { experiment: "a", since: "now" });
   const say = (text) => writeFileSync(${JSON.stringify(join(runningDir, "last.log"))}, text);
   const timer = setInterval(() => {}, 1000);
   process.on("SIGINT", () => { say("ABORTED"); withdraw(); clearInterval(timer); });
   say(process.argv.slice(2).join(" "));`,
);
const routes = experimentRoutes({
  clock: new FakeClock(),
  layout,
  install: { node: process.execPath, dist: join(dir, "dist"), path: "/usr/bin:/bin" },
  formatCommand: (...words) => words.join(" "),
});
const call = (what: string, body?: unknown, query = "") =>
  routes[what]!(new URLSearchParams(query), body, "");
const check = async () => (await call("GET experiment")) as ExperimentRun;

test("experiments run through the CLI, one at a time, until they are stopped", async () => {
  assert.deepEqual(await call("GET experiments"), [
    { file: "a.yaml", name: "a", description: "Breaks a" },
  ]);
  assert.deepEqual(await check(), { text: "" });
  assert.deepEqual(await call("POST experiment", { file: "a.yaml" }), {
    command: "chaos run examples/chaos/a.yaml",
    message: "started a",
  });
  assert.equal((await check()).running?.experiment, "a");
  await assert.rejects(call("POST experiment", { file: "a.yaml" }), /a is already running/);
  const command = `--name test chaos run ${join(dir, "examples/chaos/a.yaml")}`;
  await eventually("the log has output", async () => (await check()).text === command, TIMEOUT_MS);
  await call("DELETE experiment");
  await eventually("it has exited", async () => (await check()).running === undefined, TIMEOUT_MS);
  const view = { style: "p{}", html: "<p>aborted</p>" };
  writeFileSync(join(runningDir, "last.view"), JSON.stringify(view));
  assert.deepEqual(await check(), { text: "ABORTED", view });
});

test("requests can only name experiment and report files", async () => {
  await assert.rejects(call("POST experiment", { file: "../../secret" }), /there is no experiment/);
  await assert.rejects(call("POST experiment", { text: "kind: Pod" }), /is not an experiment/);
  await assert.rejects(
    call("POST experiment", { text: "kind: Experiment\nmetadata: {name: ../a}" }),
    /needs a metadata.name/,
  );
  assert.equal(
    ((await call("GET report", undefined, "page=a-1.html")) as HtmlPage).html,
    readFileSync(join(dir, ".reports/a-1.html"), "utf8"),
  );
  await assert.rejects(call("GET report", undefined, "page=../dist/cli.mjs"), /there is no report/);
});
