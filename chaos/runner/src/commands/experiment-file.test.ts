import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { experimentFile } from "./experiment-file.ts";

test("finds an experiment by path, and built-in ones by name", (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-experiments-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const examples = join(dir, "examples");
  mkdirSync(join(examples, "dockercoins"), { recursive: true });
  for (const file of [
    "examples/some-leader.yaml",
    "examples/dockercoins/worker.yaml",
    "mine.yaml",
  ]) {
    writeFileSync(join(dir, file), "");
  }

  assert.equal(experimentFile(join(dir, "mine.yaml"), examples), join(dir, "mine.yaml"));
  assert.equal(experimentFile(examples, examples), examples);
  const leader = join(examples, "some-leader.yaml");
  for (const name of ["some-leader", "some-leader.yaml", "examples/chaos/some-leader.yaml"]) {
    assert.equal(experimentFile(name, examples), leader);
  }
  assert.equal(experimentFile("worker", examples), join(examples, "dockercoins/worker.yaml"));
  assert.throws(() => experimentFile("./some-leader", examples), /some-leader: no such file/);
  assert.throws(
    () => experimentFile("leader", examples),
    /leader is neither a file nor a built-in experiment: some-leader, worker/,
  );
});
