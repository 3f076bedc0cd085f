import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { filesIn } from "./files.ts";

test("a folder stands for its experiments, and without any it is an error", () => {
  const folder = mkdtempSync(join(tmpdir(), "experiments-"));
  assert.throws(() => filesIn(folder), /contains no experiment files/);
  assert.throws(() => filesIn(join(folder, "a.yaml")), /a\.yaml: no such file/);
  for (const name of ["b.yaml", "a.yml", "README.md"]) writeFileSync(join(folder, name), "");
  assert.deepEqual(filesIn(folder), [join(folder, "a.yml"), join(folder, "b.yaml")]);
});
