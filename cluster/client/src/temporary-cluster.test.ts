// Requires: linux
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { systemClock } from "@flotilla/process";
import { tryLock } from "@flotilla/process/file-lock.ts";
import { eventually } from "@flotilla/testing";
import type { Context } from "./context.ts";
import { readSettings } from "./settings.ts";
import { createTemporaryCluster, removeAbandonedClusters } from "./temporary-cluster.ts";

/** It can delete a cluster, but fails to start one. */
const FLOTILLAD = `
import { rmSync } from "node:fs";
if (!process.argv.includes("--remove")) process.exit(1);
rmSync(process.argv[2].replace("--state-dir=", ""), { recursive: true });
`;

function setUp(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), "flotilla-temporary-"));
  t.after(() => rmSync(home, { recursive: true }));
  writeFileSync(join(home, "flotillad.mjs"), FLOTILLAD);

  const output: string[] = [];
  const context = {
    hostEnv: { home, flotillaHome: home, dist: home, path: "", command: "flotilla", proxies: {} },
    clock: systemClock,
    printErr: (text: string) => void output.push(text),
  } as Context;
  const userSettings = readSettings({}, context.hostEnv);
  return { context, userSettings, output, directory: join(home, ".temporary") };
}

test("a cluster that fails to start is deleted, unless the user keeps it", async (t) => {
  const { context, userSettings, output, directory } = setUp(t);
  const create = (keep: boolean) =>
    createTemporaryCluster(context, { purpose: "check", userSettings, keep });

  await assert.rejects(create(false), /flotillad did not start/);
  assert.deepEqual(readdirSync(directory), []);

  await assert.rejects(create(true), /flotillad did not start/);
  await removeAbandonedClusters(context, userSettings);
  const [name] = readdirSync(directory);
  assert.match(
    output.join(""),
    new RegExp(`flotilla down --name ${name} --state-dir \\S+/.temporary`),
  );
});

test("the command that deletes a kept cluster is printed before the cluster starts", async (t) => {
  const { context, userSettings, directory } = setUp(t);
  const printedBeforeStart: string[] = [];
  context.printErr = (text) => {
    if (!existsSync(directory)) printedBeforeStart.push(text);
  };

  const creation = createTemporaryCluster(context, { purpose: "check", userSettings, keep: true });
  await assert.rejects(creation, /flotillad did not start/);
  const [name] = readdirSync(directory);
  assert.match(printedBeforeStart.join(""), new RegExp(`flotilla down --name ${name} `));
});

test("only a cluster whose owner has ended counts as abandoned", async (t) => {
  const { context, userSettings, directory } = setUp(t);
  for (const name of ["abandoned", "kept", "owned"]) {
    mkdirSync(join(directory, name), { recursive: true });
  }
  writeFileSync(join(directory, "abandoned/owner.lock"), "");
  const unlock = tryLock(join(directory, "owned/owner.lock"), "exclusive");

  await removeAbandonedClusters(context, userSettings);
  unlock?.();
  assert.deepEqual(readdirSync(directory), ["kept", "owned"]);
});

test("a cluster is deleted when its owner's process group is killed", async (t) => {
  const { context, userSettings } = setUp(t);
  mkdirSync(userSettings.stateDir);
  const script = `
    import { removeAfterExit } from ${JSON.stringify(import.meta.resolve("./daemon.ts"))};
    removeAfterExit(...${JSON.stringify([userSettings, context.hostEnv])});
    console.log("ready");
    process.stdin.resume();`;
  const owner = spawn(process.execPath, ["--input-type=module", "--eval", script], {
    detached: true,
  });
  t.after(() => owner.kill());

  await once(owner.stdout, "data");
  assert.ok(existsSync(userSettings.stateDir));
  process.kill(-owner.pid!, "SIGKILL");
  await eventually("the cluster is gone", () => !existsSync(userSettings.stateDir));
});
