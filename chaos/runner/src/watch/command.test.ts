// Requires: linux
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { commandAttempt } from "./command.ts";
import { MAX_OUTPUT_LENGTH } from "./output.ts";
import { tryOnce } from "./repeat.ts";

const check = (script: string, clock = new FakeClock()) =>
  tryOnce(clock, commandAttempt(["sh", "-c", script], { PATH: "/usr/bin:/bin" }), 1000);

test("a failed command reports the tail of its stdout and stderr", async () => {
  assert.deepEqual(await check("echo fine"), { error: undefined });
  assert.deepEqual(await check("echo scanning; echo lost 443 writes; exit 1"), {
    error: "exit code 1: lost 443 writes",
    output: "scanning\nlost 443 writes",
  });
  assert.equal((await check("echo refused >&2; exit 2")).error, "exit code 2: refused");
  assert.equal((await check("kill -9 $$")).error, "killed by SIGKILL");
  const { output = "" } = await check("seq 100000; exit 1");
  assert.match(output, /^\[truncated\] .*\n100000$/s);
  assert.ok(output.length <= MAX_OUTPUT_LENGTH + "[truncated] ".length);
});

test("a timeout kills the command and its children", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "chaos-command-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "pid");
  const clock = new FakeClock();
  const result = check(`sleep 600 & echo $! > ${file}.new; mv ${file}.new ${file}; wait`, clock);
  await eventually("it has started a child", async () => existsSync(file));
  clock.advance(1000);
  assert.equal((await result).error, "no response within 1000 ms");
  const stat = `/proc/${readFileSync(file, "utf8").trim()}/stat`;
  await eventually(
    "the child is dead",
    async () => !existsSync(stat) || readFileSync(stat, "utf8").includes(") Z "),
  );
});
