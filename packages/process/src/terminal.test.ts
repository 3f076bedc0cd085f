import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { createTerminalLogger } from "./terminal.ts";

/** Runs a program with this body. */
function runProgram(t: TestContext, body: string) {
  const directory = mkdtempSync(join(tmpdir(), "flotilla-terminal-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const script = `
    import { exitOnUncaughtError } from ${JSON.stringify(import.meta.resolve("./terminal.ts"))};
    exitOnUncaughtError(3);
    ${body}`;
  const env = { TMPDIR: directory };
  return spawnSync(process.execPath, ["--input-type=module"], {
    input: script,
    env,
    encoding: "utf8",
  });
}

const BUGS = {
  "an exception": "null.field",
  "an uncaught exception": "setImmediate(() => null.field)",
  "an unhandled rejection": "Promise.resolve().then(() => null.field)",
  "a quoted exception":
    "try { null.field } catch (cause) { throw new Error('a.yaml: ' + cause.message, { cause }) }",
};

for (const [name, body] of Object.entries(BUGS)) {
  test(`${name} is called a bug, and its stack trace is in a file`, (t) => {
    const { status, stderr } = runProgram(t, body);

    const [, file = ""] =
      /^flotilla: this is a bug in Flotilla\. .* in (\S+)\n$/.exec(stderr) ?? assert.fail(stderr);
    assert.match(readFileSync(file, "utf8"), /TypeError: Cannot read .*\n +at /);
    assert.equal(status, 3);
  });
}

test("any other error is printed as its message", (t) => {
  const { status, stderr } = runProgram(t, "throw new Error('a.yaml is empty')");
  assert.deepEqual([status, stderr], [3, "flotilla: a.yaml is empty\n"]);
});

test("the logger prints warnings and errors as plain lines", () => {
  let output = "";
  const log = createTerminalLogger((text) => void (output += text)).with({ kind: "Pod" });

  log.info("watching");
  log.warn("the watch failed", { error: new Error("connection refused"), attempt: 2 });
  assert.equal(output, "Warning: the watch failed: connection refused\n");
});
