import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { writeOutputFile } from "./output-file.ts";

test("an output file replaces an empty file or earlier output, and nothing else", (t) => {
  const directory = mkdtempSync(join(tmpdir(), "output-file-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "out");
  writeOutputFile(path, "report 1", /^report/);
  writeOutputFile(path, "report 2", /^report/);
  assert.equal(readFileSync(path, "utf8"), "report 2");
  writeFileSync(path, "");
  writeOutputFile(path, "report 3", /^report/);
  assert.equal(readFileSync(path, "utf8"), "report 3");
  writeFileSync(path, "my notes");
  assert.throws(() => writeOutputFile(path, "report 4", /^report/), /already exists/);
  assert.equal(readFileSync(path, "utf8"), "my notes");
});
