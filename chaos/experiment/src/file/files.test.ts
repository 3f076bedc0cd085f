import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { filesIn } from "./files.ts";

test("a directory expands to its experiment files, and an empty one is an error", () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), "experiments-"));
  const dir = temporary.path;
  assert.throws(() => filesIn(dir), /contains no experiment files/);
  assert.throws(() => filesIn(join(dir, "a.yaml")), /a\.yaml: no such file/);
  for (const name of ["b.yaml", "a.yml", "README.md"]) writeFileSync(join(dir, name), "");
  assert.deepEqual(filesIn(dir), [join(dir, "a.yml"), join(dir, "b.yaml")]);
});
