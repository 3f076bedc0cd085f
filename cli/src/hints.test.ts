import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { type HostEnvironment, readSettings } from "@flotilla/cluster-client/settings.ts";
import { addComposeProject, rewriteHints } from "./hints.ts";

test("a hint can be copied, since it invokes the CLI as the user did and names the cluster", () => {
  for (const [text, cluster, expected] of [
    ["stopped; go on with: flotilla start", "flotilla", "stopped; go on with: npx flotilla start"],
    ["go on with: flotilla start\n", "b", "go on with: npx flotilla start --name b\n"],
    [
      "killed w1; bring it back with: flotilla start w1",
      "b",
      "killed w1; bring it back with: npx flotilla start w1 --name b",
    ],
    [
      "there is no x; `flotilla status` lists them",
      "b",
      "there is no x; `npx flotilla status --name b` lists them",
    ],
    ["make it with: flotilla up --name c", "c", "make it with: npx flotilla up --name c"],
    [
      'Cluster "flotilla" is gone; context flotilla-flotilla',
      "b",
      'Cluster "flotilla" is gone; context flotilla-flotilla',
    ],
  ] as const) {
    const flags = cluster === "flotilla" ? [] : [`--name ${cluster}`];
    assert.equal(rewriteHints(text, "npx flotilla", flags), expected);
  }
});

test("a hint for a cluster in another directory doesn't lead to the user's usual one", () => {
  const hostEnv = { home: "/nonexistent" } as HostEnvironment;
  const { selectionFlags } = readSettings({ stateDir: "/nonexistent/my scratch" }, hostEnv);
  assert.equal(
    rewriteHints("Remove it with: flotilla down --name flotilla", "flotilla", selectionFlags),
    "Remove it with: flotilla down --name flotilla --state-dir '/nonexistent/my scratch'",
  );
});

test("a hint names FLOTILLA_HOME if it would select another cluster without that variable", (t) => {
  const home = mkdtempSync(join(tmpdir(), "flotilla-hints-"));
  t.after(() => rmSync(home, { recursive: true }));
  const hostEnv = { home, flotillaHome: "/nonexistent" } as HostEnvironment;
  const getFlags = (name: string) => readSettings({ name }, hostEnv).selectionFlags.join(" ");
  assert.equal(getFlags("flotilla"), "");

  mkdirSync(join(home, ".flotilla/work"), { recursive: true });
  writeFileSync(join(home, ".flotilla/work/cluster.json"), "{}");
  writeFileSync(join(home, ".flotilla/work/.flotilla-cluster"), "");

  assert.equal(getFlags("flotilla"), "--state-dir '/nonexistent'");
  assert.equal(getFlags("work"), "--name work --state-dir '/nonexistent'");
  assert.equal(getFlags("other"), "--name other");
});

test("a hint for Compose names the project", () => {
  const removal = "docker compose -p shop down -v";
  assert.equal(
    addComposeProject("run: docker compose down && docker compose up", removal),
    "run: docker compose -p shop down && docker compose -p shop up",
  );
  assert.equal(addComposeProject(`run: ${removal}`, removal), `run: ${removal}`);
  assert.equal(addComposeProject("run: docker compose up", undefined), "run: docker compose up");
});
