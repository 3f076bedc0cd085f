// Requires: linux
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { PassThrough } from "node:stream";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { execSession } from "./streams.ts";

test("an abandoned exec doesn't kill a local process that has the pid which a remote daemon reports", async () => {
  const bystander = spawn("sleep", ["600"], { stdio: "ignore" });
  const exec = {
    start: async () => new PassThrough(),
    inspect: async () => ({ Running: true, Pid: bystander.pid, ContainerID: "c".repeat(64) }),
  };
  const context = {
    docker: { getContainer: () => ({ exec: async () => exec }) },
    log: silentLogger,
  };
  const session = await execSession(context as never, "c", {
    command: ["sh"],
    stdin: false,
    stdout: true,
    stderr: true,
    tty: false,
  });
  session.abandon();
  await session.done;
  await new Promise(setImmediate);
  bystander.kill("SIGTERM");
  assert.deepEqual(await once(bystander, "exit"), [null, "SIGTERM"]);
});
