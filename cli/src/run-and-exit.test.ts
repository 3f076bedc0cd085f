import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import type { ExitPolicy } from "./run-and-exit.ts";

/** Runs a command with this body, in a process that would never exit by itself. */
function run(body: string, policy: ExitPolicy = { failureCode: 3 }) {
  const input = `
    import { once } from "node:events";
    import { runAndExit } from ${JSON.stringify(import.meta.resolve("./run-and-exit.ts"))};
    setInterval(() => {}, 1000);
    await runAndExit({ clock: globalThis }, ${JSON.stringify(policy)}, async ({ signal }) => { ${body} });`;
  return spawnSync(process.execPath, ["--input-type=module"], { input, encoding: "utf8" });
}

test("an interrupted command finishes, and all of its output is written", () => {
  const { status, stdout } = run(`
    process.kill(process.pid, "SIGINT");
    await once(signal, "abort");
    process.kill(process.pid, "SIGINT");
    process.stdout.write("x".repeat(900_000));
    return 2;`);
  assert.deepEqual([status, stdout.length], [2, 900_000]);
});

test("a command that ignores an interruption exits after the shutdown timeout", () => {
  const body = `process.kill(process.pid, "SIGTERM"); await new Promise(() => {});`;
  assert.equal(run(body, { failureCode: 3, shutdownTimeoutMs: 1 }).status, 3);
});

test("a crash doesn't get the exit code of a verdict", () => {
  const { status, stderr } = run(`Promise.reject(new Error("lost")); await new Promise(() => {});`);
  assert.deepEqual([status, stderr], [3, "flotilla: lost\n"]);
});
