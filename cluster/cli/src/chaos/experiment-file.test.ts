import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { experimentFile } from "./experiment-file.ts";

test("an experiment is found by its path, and those of Flotilla by their name", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "flotilla-experiments-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const examples = join(folder, "examples");
  mkdirSync(join(examples, "dockercoins"), { recursive: true });
  for (const file of ["examples/some-leader.yaml", "examples/dockercoins/worker.yaml", "mine.yaml"]) writeFileSync(join(folder, file), "");

  assert.equal(experimentFile(join(folder, "mine.yaml"), examples), join(folder, "mine.yaml"));
  assert.equal(experimentFile(examples, examples), examples);
  const leader = join(examples, "some-leader.yaml");
  for (const name of ["some-leader", "some-leader.yaml", "examples/chaos/some-leader.yaml"]) {
    assert.equal(experimentFile(name, examples), leader);
  }
  assert.equal(experimentFile("worker", examples), join(examples, "dockercoins/worker.yaml"));
  assert.throws(() => experimentFile("./some-leader", examples), /some-leader: no such file/);
  assert.throws(() => experimentFile("leader", examples), /leader is neither a file nor a built-in experiment: some-leader, worker/);
});
