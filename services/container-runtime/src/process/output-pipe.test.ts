// Requires: linux
import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { systemClock } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import { eventually } from "@flotilla/testing";
import { followPipes, getPipePath } from "./output-pipe.ts";

test("when a container switches streams, its earlier output can be logged first", async (t) => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "flotilla-pipes-"));
  const paths = { stdout: join(directory.path, "stdout"), stderr: join(directory.path, "stderr") };
  await run(["mkfifo", ...Object.values(paths).map(getPipePath)]);
  await using stdout = await open(getPipePath(paths.stdout), "r+");
  await using stderr = await open(getPipePath(paths.stderr), "r+");

  const readFiles = () => Object.values(paths).map((path) => readFileSync(path, "utf8"));
  const atSwitches: string[][] = [];
  const pipes = followPipes(directory.path, systemClock, () => atSwitches.push(readFiles()));
  t.after(() => {
    for (const pipe of pipes) pipe.finish();
  });

  for (const [text, stream] of Object.entries({ a: stderr, b: stderr, c: stdout, d: stderr })) {
    await stream.write(text);
    await eventually(`${text} is stored`, () => readFiles().join().includes(text));
  }
  assert.deepEqual(atSwitches, [
    ["", "ab"],
    ["c", "ab"],
  ]);
});
