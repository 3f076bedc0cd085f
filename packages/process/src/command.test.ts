import assert from "node:assert/strict";
import { test } from "node:test";
import { capture, run } from "./command.ts";

const shell = (script: string) => ["/bin/sh", "-c", script];

test("run passes input and environment, and returns stdout", async () => {
  assert.equal(
    await run(shell('read line; echo "$line $NAME"; echo noise >&2'), {
      stdin: "hello\n",
      env: { NAME: "ü" },
    }),
    "hello ü\n",
  );
});

test("a failure reports the command, its exit code and its output", async () => {
  const message = "/bin/sh -c echo out; echo why >&2; exit 3 exited with 3: why";
  await assert.rejects(run(shell("echo out; echo why >&2; exit 3")), {
    name: "CommandError",
    message,
    printed: "why",
    code: undefined,
  });
  await assert.rejects(run(shell("echo out; exit 1"), { stdin: "x".repeat(1 << 20) }), {
    printed: "out",
  });
});

test("a missing binary is ENOENT, and its timeout doesn't keep the process alive", async () => {
  await assert.rejects(run(["/no/such/binary"], { timeoutMs: 3_600_000 }), {
    name: "CommandError",
    code: "ENOENT",
  });
});

test("a command is killed after its timeout", async () => {
  const { code, signal } = await capture(["sleep", "3600"], { timeoutMs: 1 });
  assert.deepEqual([code, signal], [null, "SIGKILL"]);
});

test("capture truncates long output, and run rejects it", async () => {
  const { stdout, truncated } = await capture(shell("echo 123456"), { maxOutputBytes: 4 });
  assert.deepEqual([stdout.toString(), truncated], ["1234", true]);
  await assert.rejects(
    run(shell("echo 123456"), { maxOutputBytes: 4 }),
    /printed more than 4 bytes/,
  );
});
