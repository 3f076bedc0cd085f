// Requires: linux
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { systemClock } from "@flotilla/process";
import { readStat } from "@flotilla/process/proc.ts";
import { ProcessFault_State } from "@flotilla/rpc/control";
import { ProcessesFault } from "./process-fault.ts";

test("a kill counts even if the process exits only after the wait for it", async (t) => {
  const child = spawn("sleep", ["600"]);
  t.after(() => child.kill("SIGKILL"));
  const id = readStat(child.pid ?? 0) ?? assert.fail();
  let nowMs = 0;
  const hurried = { ...systemClock, monotonic: () => (nowMs += 60_000) };
  const fault = new ProcessesFault(
    async () => [{ name: "db", id }],
    ProcessFault_State.DOWN,
    hurried,
  );
  const exited = once(child, "exit");
  await fault.apply();
  assert.deepEqual(await exited, [null, "SIGKILL"]);
  assert.deepEqual(await fault.effect(), { hits: 1, text: `killed db (pid ${id.pid})` });
});
