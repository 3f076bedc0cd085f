import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { test } from "node:test";
import { sleep } from "@flotilla/base";
import { commandLine, isAlive, listChildren, readStat, signal } from "./proc.ts";
import { systemClock } from "./system-clock.ts";

const skip =
  spawnSync("unshare", ["--pid", "--fork", "true"]).status === 0
    ? false
    : "needs root, for PID namespaces";

test("a killed init process of a PID namespace counts as exited, even if the other processes are never reaped", {
  skip,
  timeout: 120_000,
}, async (t) => {
  // Both children are in the new namespace. Their parent is outside of it, and never reaps them.
  const parent = spawn("unshare", ["--pid", "sh", "-c", "sleep 601 & sleep 602 & exec sleep 600"], {
    stdio: "ignore",
  });
  t.after(() => parent.kill("SIGKILL"));
  const until = async (condition: () => boolean) => {
    while (!condition() && !t.signal.aborted) await sleep(systemClock, 10);
  };
  const find = () =>
    listChildren(parent.pid!).find((pid) => commandLine(pid) === "sleep\u0000601\u0000");
  await until(() => commandLine(parent.pid!) === "sleep\u0000600\u0000" && find() !== undefined);
  const first = readStat(find()!)!;
  assert.ok(isAlive(first));
  signal(first, "SIGKILL");
  await until(() => !isAlive(first));
  assert.ok(!isAlive(first));
});
