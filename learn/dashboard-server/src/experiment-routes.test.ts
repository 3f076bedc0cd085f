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
import { experimentAnswers } from "./experiment-routes.ts";
import type { HtmlPage } from "./http/handler.ts";

const NOTES = join(dirname(fileURLToPath(import.meta.url)), "../../../packages/process/src/running-notes.ts");
const LIMIT_MS = 60_000;
const folder = mkdtempSync(join(tmpdir(), "flotilla-experiments-"));
after(() => rmSync(folder, { recursive: true }));
const layout = clusterLayout(join(folder, "test"));
const notes = join(layout.run, "experiments");
for (const part of ["dist", "examples/chaos", ".reports"]) mkdirSync(join(folder, part), { recursive: true });
mkdirSync(notes, { recursive: true });
writeFileSync(join(folder, "examples/chaos/a.yaml"), "kind: Experiment\nmetadata: {name: a}\nspec: {description: Breaks a}\n");
writeFileSync(join(folder, ".reports/a-1.html"), "<h1>a</h1>");
/** In place of the command line: an experiment that runs until it is interrupted. */
writeFileSync(
  join(folder, "dist/cli.mjs"),
  `import { writeFileSync } from "node:fs";
   import { noteRunning } from ${JSON.stringify(NOTES)};
   const withdraw = noteRunning(${JSON.stringify(notes)}, { experiment: "a", since: "now" });
   const say = (text) => writeFileSync(${JSON.stringify(join(notes, "last.log"))}, text);
   const timer = setInterval(() => {}, 1000);
   process.on("SIGINT", () => { say("ABORTED"); withdraw(); clearInterval(timer); });
   say(process.argv.slice(2).join(" "));`,
);
const answers = experimentAnswers({
  clock: new FakeClock(),
  layout,
  install: { node: process.execPath, dist: join(folder, "dist"), path: "/usr/bin:/bin" },
  spell: (...words) => words.join(" "),
});
const ask = (what: string, body?: unknown, query = "") => answers[what]!(new URLSearchParams(query), body, "");
const look = async () => (await ask("GET experiment")) as ExperimentRun;

test("an experiment is run by the command line, one at a time, until somebody stops it", async () => {
  assert.deepEqual(await ask("GET experiments"), [{ file: "a.yaml", name: "a", description: "Breaks a" }]);
  assert.deepEqual(await look(), { text: "" });
  assert.deepEqual(await ask("POST experiment", { file: "a.yaml" }), { command: "chaos run examples/chaos/a.yaml", message: "started a" });
  assert.equal((await look()).running?.experiment, "a");
  await assert.rejects(ask("POST experiment", { file: "a.yaml" }), /a runs already/);
  const command = `--name test chaos run ${join(folder, "examples/chaos/a.yaml")}`;
  await eventually("it says something", async () => (await look()).text === command, LIMIT_MS);
  await ask("DELETE experiment");
  await eventually("it has ended", async () => (await look()).running === undefined, LIMIT_MS);
  assert.equal((await look()).text, "ABORTED");
});

test("only experiments and reports can be named", async () => {
  await assert.rejects(ask("POST experiment", { file: "../../secret" }), /there is no experiment/);
  await assert.rejects(ask("POST experiment", { text: "kind: Pod" }), /is no experiment/);
  await assert.rejects(ask("POST experiment", { text: "kind: Experiment\nmetadata: {name: ../a}" }), /needs a metadata.name/);
  assert.equal(
    ((await ask("GET report", undefined, "page=a-1.html")) as HtmlPage).html,
    readFileSync(join(folder, ".reports/a-1.html"), "utf8"),
  );
  await assert.rejects(ask("GET report", undefined, "page=../dist/cli.mjs"), /there is no report/);
});
